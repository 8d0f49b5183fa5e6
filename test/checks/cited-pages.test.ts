// Tests scripts/cited-pages.mjs, which reports broken references in comments and documentation.

import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

interface Known {
  readonly pages: ReadonlyMap<string, string>;
  readonly files: ReadonlySet<string>;
}

type Check = (path: string, text: string, known: Known) => string[];

const { problemsOfSource, problemsOfPage } = (await import(resolve('scripts/cited-pages.mjs'))) as {
  readonly problemsOfSource: Check;
  readonly problemsOfPage: Check;
};

const known: Known = {
  pages: new Map([
    ['docs/ARCHITECTURE.md', '# Architecture\n\n| G4 | nothing is lost |\n\n## Placement\n'],
    ['docs/decisions/0007-sessions.md', '# Sessions\n'],
    ['src/raft/DESIGN.md', '# Raft\n\n| P8 | a write is tried again |\n'],
  ]),
  files: new Set(['src/raft/node.ts']),
};

const inSource = (comment: string): string[] => problemsOfSource('src/raft/node.ts', comment, known);
const inPage = (text: string): string[] => problemsOfPage('docs/HACKING.md', text, known);

test('a comment may cite pages, headings, rows, decisions and rules that exist', () => {
  assert.equal(
    inSource('// See docs/ARCHITECTURE.md, "Placement", and src/raft/DESIGN.md, P8 (G4; docs/decisions/0007).'),
    [],
  );
  assert.equal(inSource("const file = 'notes.md'; // a name in a string cites nothing"), []);
});

test('a broken reference in a comment is reported with its line number', () => {
  const brokenReferences = {
    '// docs/raft.md': 'src/raft/node.ts:1: cites docs/raft.md, which does not exist',
    '\n/** See docs/ARCHITECTURE.md,\n * "Removal". */':
      'src/raft/node.ts:2: cites "Removal", which is not a heading in docs/ARCHITECTURE.md',
    '// docs/ARCHITECTURE.md 5': 'cites 5 of docs/ARCHITECTURE.md: write the heading',
    '// src/raft/DESIGN.md, P9': 'cites P9, which is not defined in src/raft/DESIGN.md',
    '// That is fenced (G5).': 'cites G5, which is not defined in docs/ARCHITECTURE.md',
    '// docs/decisions/0008': 'cites decision 0008, which does not exist',
  };
  for (const [comment, problem] of Object.entries(brokenReferences)) {
    assert.is(inSource(comment).length, 1, comment);
    assert.ok(inSource(comment)[0]?.includes(problem), `${comment}: ${inSource(comment)[0]}`);
  }
});

test('a page may link to other pages, their headings, and source files', () => {
  assert.equal(
    inPage(
      '[where](ARCHITECTURE.md#placement), `ARCHITECTURE.md`, [code](../src/raft/node.ts), `src/raft`, `raft/node.ts`',
    ),
    [],
  );
});

test('a link to a missing page, heading or file is reported', () => {
  for (const text of ['[x](RAFT.md)', '[x](ARCHITECTURE.md#removal)', '`RAFT.md`', '`src/raft/core`', '`raft/old.ts`'])
    assert.is(inPage(text).length, 1, text);
});

test.run();

// Finds unused code: modules that are unreachable from src/main.ts, and exports that are never referenced.
// Types are checked too. Code that only tests use belongs in test/, except for the names listed here.

import { dirname, join, normalize } from 'node:path';
import { codeOf, filesBelow, read } from './source-files.mjs';

/** Exports that only tests use, and that live beside the code that they must match. */
const namesForTests = [
  'src/observe/log.ts silentLog',
  'src/observe/metrics.ts noMetrics',
  'src/raft/core/describe.ts describeEntries',
  'src/raft/core/describe.ts describeProgress',
  'src/raft/core/describe.ts describeReady',
  'src/raft/core/types.ts noLimit',
];
/** Entry points: the program, its Kubernetes commands, the library, the modules that the build injects, and the web console. */
const roots = [
  'src/main.ts',
  'src/kubernetes/run.ts',
  'src/platform/thumbnails/worker.ts',
  'src/library/connect.ts',
  'src/library/abort-controller.ts',
  'src/platform/bundled-file.ts',
  'src/console/page/main.tsx',
];
const rootNames = ['src/platform/bundled-file.ts loadLevelAddon'];

/** Problems, one line each. */
export function checkUnused() {
  const sources = filesBelow('src', ['.ts', '.tsx']).filter(
    (path) => !path.endsWith('.test.ts') && !path.endsWith('.d.ts'),
  );
  return unusedIn(new Map(sources.map((path) => [path, read(path)])), {
    roots,
    allowlist: [...namesForTests, ...rootNames],
  });
}

/** `texts` holds the sources by path. `allowlist` holds the paths and `path name` pairs that may be unused. */
export function unusedIn(texts, { roots, allowlist }) {
  const imports = new Map([...texts].map(([path, text]) => [path, importedNames(path, text)]));
  const reached = new Set(roots);
  for (const path of reached) for (const { from } of imports.get(path) ?? []) reached.add(from);
  const used = new Set(
    [...imports.values()].flat().flatMap(({ from, names }) => names.map((name) => `${from} ${name}`)),
  );
  const problems = [];
  for (const [path, text] of texts) {
    if (allowlist.includes(path)) continue;
    if (!reached.has(path)) {
      problems.push(`${path}: the program does not use this module; remove it with its tests, or move it to test/`);
      continue;
    }
    for (const name of exportedNames(text)) {
      const isUsed =
        used.has(`${path} ${name}`) || used.has(`${path} *`) || text.match(new RegExp(`\\b${name}\\b`, 'g')).length > 1;
      if (!isUsed && !allowlist.includes(`${path} ${name}`))
        problems.push(`${path}: the program does not use ${name}; remove it with its tests`);
    }
  }
  return problems;
}

function exportedNames(text) {
  return [
    ...codeOf(text).matchAll(
      /^export\s+(?:abstract\s+)?(?:async\s+)?(?:const|let|function\*?|class|type|interface)\s+(\w+)/gm,
    ),
  ].map(([, name]) => name);
}

/** What a module imports: `{ from: path, names }`; `*` stands for all exports. */
function importedNames(path, text) {
  const code = codeOf(text);
  const found = [];
  const add = (match, names) => {
    const start = match.index + match[0].length;
    const specifier = text.slice(start, text.indexOf(match.at(-1), start));
    if (specifier.startsWith('.')) found.push({ from: normalize(join(dirname(path), specifier)), names });
  };
  for (const match of code.matchAll(/^[ \t]*(?:import|export)\s+(?:type\s+)?([\w\s{},*$]*?)\s*\bfrom\s*(['"])/gm)) {
    const [, listed] = /\{([^}]*)\}/.exec(match[1]) ?? [undefined, '*'];
    add(
      match,
      listed.split(',').map(
        (each) =>
          each
            .trim()
            .replace(/^type\s+/, '')
            .split(/\s+as\s+/)[0],
      ),
    );
  }
  for (const match of code.matchAll(/\bimport\(\s*(['"])/g)) add(match, ['*']);
  return found;
}

// Property tests that compare patches with the same steps applied to a plain buffer.

import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { flatten, patchBetween, type PatchStep } from '../../src/model/patch.ts';
import { patchedEntries } from '../../src/roles/tracker/journal/patched-entries.ts';
import type { FileBody } from '../../src/storage/meta/query-types.ts';

const bytes = fc.uint8Array({ maxLength: 600, max: 1, size: 'max' });
const step: fc.Arbitrary<PatchStep> = fc.oneof(
  fc.record({ kind: fc.constant('write'), offset: fc.nat(900), bytes }),
  fc.record({ kind: fc.constant('resize'), bytes: fc.nat(900) }),
);

function applySteps(old: Uint8Array, steps: readonly PatchStep[]): string {
  let file = Buffer.from(old);
  for (const each of steps) {
    const length = each.kind === 'resize' ? each.bytes : Math.max(file.length, each.offset + each.bytes.length);
    file = Buffer.concat([file], length);
    if (each.kind === 'write') file.set(each.bytes, each.offset);
  }
  return file.toString('hex');
}

/** In these tests, a chunk's id is its content in hex. */
const entryOf = (part: Uint8Array) =>
  ({ kind: 'chunk', chunk: Buffer.from(part).toString('hex') as ChunkId, bytes: part.length }) as const;

function representationsOf(old: Uint8Array): FileBody[] {
  const parts = Array.from({ length: Math.ceil(old.length / 64) }, (_, at) => old.subarray(64 * at, 64 * (at + 1)));
  const otherFile = Buffer.from('another file');
  return [
    { kind: 'inline', bytes: old },
    { kind: 'chunked', chunkBytes: 64, pageCount: 1, pages: [parts.map(entryOf)] },
    {
      kind: 'bundled',
      chunkBytes: 4096,
      bundle: entryOf(Buffer.concat([otherFile, old, otherFile])),
      offset: otherFile.length,
    },
  ];
}

test('the patch between two versions turns one into the other', () => {
  fc.assert(
    fc.property(bytes, fc.array(step), (before, steps) => {
      const after = Buffer.from(applySteps(before, steps), 'hex');
      assert.is(applySteps(before, patchBetween({ before, after })), after.toString('hex'));
    }),
  );
});

test('a patch for one changed byte writes only the block that contains it, at any offset', () => {
  const block = limits.journalBlockBytes;
  // An unaligned view into a larger buffer.
  const ones = () => new Uint8Array(3 * block).fill(1).subarray(1, 2 * block + 8);
  for (let at = 0; at < ones().length; at += 1) {
    const after = ones().fill(2, at, at + 1);
    const offset = at - (at % block);
    assert.equal(patchBetween({ before: ones(), after }), [
      { kind: 'resize', bytes: after.length },
      { kind: 'write', offset, bytes: after.subarray(offset, offset + block) },
    ]);
  }
});

test('replay produces the same content for inline, chunked and bundled files', async () => {
  const chunks = {
    read: async ({ chunk }: { chunk: string }) => Buffer.from(chunk, 'hex'),
    store: async (part: Uint8Array) => entryOf(part),
  };
  await fc.assert(
    fc.asyncProperty(bytes, fc.array(step), async (old, steps) => {
      for (const body of representationsOf(old)) {
        const { entries } = await patchedEntries(
          body,
          flatten(steps, old.length),
          chunks,
          new AbortController().signal,
        );
        const hex = entries.map((entry) => (entry.kind === 'hole' ? '00'.repeat(entry.bytes) : entry.chunk));
        assert.is(hex.join(''), applySteps(old, steps));
      }
    }),
  );
});

test.run();

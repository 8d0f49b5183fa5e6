import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Key, keyHead } from './core/records/key.ts';
import { UnwrittenRows } from './unwritten-rows.ts';

/** Steps: `+` sets the row, `-` removes it, and `w` flushes. Returns the writes of each flush. */
async function writesOf(steps: string, exists: boolean) {
  const rows = new UnwrittenRows();
  const key = `${keyHead(1, 7)}k` as Key;
  const value = Uint8Array.of(1);
  const written: string[] = [];
  let isPresent = exists;
  for (const step of steps) {
    if (step === 'w') {
      await rows.writeWith(async (writes) => void written.push(writes.map(({ kind }) => kind).join()));
      continue;
    }
    rows.set({ key, before: isPresent ? value : undefined, after: step === '+' ? value : undefined });
    isPresent = step === '+';
  }
  return written;
}

test('a row that is created and removed between two flushes is never written', async () => {
  assert.equal(await writesOf('+-w', false), ['']);
  assert.equal(await writesOf('++-+w', false), ['put']);
});

test('removing a row that is in the store, or has been flushed to it, writes a delete', async () => {
  assert.equal(await writesOf('-+-w', true), ['delete']);
  assert.equal(await writesOf('+w-w', false), ['put', 'delete']);
});

test.run();

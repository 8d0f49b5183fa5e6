import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Key, keyHead } from './core/records/key.ts';
import { PackedRows } from './packed-rows.ts';

const keyOf = (table: number, name: string) => (keyHead(1, table) + name) as Key;

test('a value that was read is unaffected by changes to its source, an overwrite of its row, or buffer growth', () => {
  const rows = new PackedRows();
  const source = Uint8Array.of(1, 2, 3);
  rows.set(keyOf(7, 'a'), source);
  const read = rows.get(keyOf(7, 'a'));
  rows.set(keyOf(8, 'a'), source.fill(4));
  rows.set(keyOf(7, 'a'), Uint8Array.of(5, 6, 7));
  rows.set(keyOf(7, 'large'), new Uint8Array(100_000).fill(9));
  assert.equal(read, Uint8Array.of(1, 2, 3));
  assert.equal(rows.get(keyOf(7, 'a')), Uint8Array.of(5, 6, 7));
  assert.equal(rows.get(keyOf(8, 'a')), Uint8Array.of(4, 4, 4));
  assert.is(rows.count, 3);
});

test('an empty value, a removed row and an unknown row differ', () => {
  const rows = new PackedRows();
  const keys = ['empty', 'removed', 'forgotten'].map((name) => keyOf(7, name)) as [Key, Key, Key];
  rows.set(keys[0], new Uint8Array(0));
  rows.set(keys[1], null);
  rows.set(keys[2], null);
  rows.delete(keys[2]);
  assert.equal(
    keys.map((key) => rows.get(key)),
    [new Uint8Array(0), null, undefined],
  );
  assert.is(rows.count, 2);
});

test.run();

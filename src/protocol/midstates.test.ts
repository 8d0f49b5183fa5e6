import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { headerNames } from './headers.ts';
import { packMidstatesHeader, parsePackMidstates } from './midstates.ts';

const filled = (byte: number) => new Uint8Array(limits.midstatesBytes).fill(byte);

test('the midstates header of a pack maps each midstate to its chunk, up to the limit', () => {
  const chunks = Array.from({ length: 100 }, (_, position) => ({ chunk: String(position) as ChunkId }));
  const midstatesOf = (chunk: string) => (Number(chunk) % 2 === 1 ? filled(Number(chunk)) : undefined);
  const parsed = parsePackMidstates(packMidstatesHeader(chunks, { midstatesOf })[headerNames.midstates]);

  assert.is(parsed.size, limits.packMidstatesMax);
  for (const [position, midstates] of parsed) assert.equal([...(midstates ?? [])], [...filled(position)]);
  assert.equal(packMidstatesHeader(chunks, {}), {});
});

test('a malformed midstates header is ignored', () => {
  for (const text of [undefined, '', '0', '0:', '0:AAAA', ':::,,,', 'x'.repeat(10_000)])
    assert.is(parsePackMidstates(text).get(0), undefined);
});

test.run();

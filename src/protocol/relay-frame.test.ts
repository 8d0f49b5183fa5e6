// The encoding of relay frame headers and responses: valid input round-trips, and invalid input is rejected.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../test/support/properties.ts';
import { concatBytes } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import type { ChunkId, LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { classCode } from '../model/storage-class.ts';
import {
  decodeRelayResponse,
  decodeRelayHead,
  encodeRelayResponse,
  encodeRelayHead,
  type RelayHead,
  relayHeadBytes,
  relayHeadLength,
} from './relay-frame.ts';

const heads: fc.Arbitrary<RelayHead> = fc
  .record({
    request: fc.integer({ min: 1, max: 0xffff_ffff }),
    bodyBytes: fc.integer({ min: 1, max: limits.chunkBytesMax }),
    known: fc.maxSafeNat(),
    stamp: fc.maxSafeNat(),
    everywhere: fc.boolean(),
    shard: fc.integer({ min: 0, max: 5 }),
    id: fc.uint8Array({ minLength: 32, maxLength: 32 }),
    crc: fc.integer({ min: 0, max: 0xffff_ffff }),
  })
  .map(({ request, bodyBytes, known, stamp, everywhere, shard, id, crc }) => ({
    request,
    bodyBytes,
    known: known as LogIndex,
    stamp: stamp as LogIndex,
    key: {
      classCode: classCode({ kind: 'ec', data: 4, parity: 2 }),
      chunk: Buffer.from(id).toString('hex') as ChunkId,
      shard,
    },
    blockCrcs: new Uint32Array(Math.ceil(bodyBytes / limits.blockBytes)).fill(crc),
    ...(everywhere ? { reach: 'everywhere' as const } : {}),
  }));

function tryDecode(bytes: Uint8Array): RelayHead | 'refused' {
  try {
    return decodeRelayHead(bytes);
  } catch (error) {
    if (error instanceof DecodeError) return 'refused';
    throw error;
  }
}

test('a header round-trips', () => {
  fc.assert(
    fc.property(heads, (head) => {
      const bytes = encodeRelayHead(head);
      assert.is(bytes.length, relayHeadBytes);
      assert.equal(decodeRelayHead(bytes), head);
    }),
    runs(200),
  );
});

test('midstates follow the header, and its first bytes give the total length', () => {
  const states = fc.uint8Array({ minLength: limits.midstatesBytes, maxLength: limits.midstatesBytes });
  fc.assert(
    fc.property(heads, states, (head, midstates) => {
      const bytes = encodeRelayHead({ ...head, midstates });
      assert.equal([relayHeadLength(bytes.subarray(0, 6)), bytes.subarray(relayHeadBytes)], [bytes.length, midstates]);
      assert.equal(decodeRelayHead(bytes), { ...head, midstates });
    }),
    runs(50),
  );
});

test('a header with a flipped bit or a missing tail is rejected', () => {
  fc.assert(
    fc.property(heads, fc.nat(relayHeadBytes - 1), fc.integer({ min: 0, max: 7 }), (head, at, bit) => {
      const bytes = encodeRelayHead(head);
      assert.is(tryDecode(bytes.subarray(0, at)), 'refused');
      bytes[at] = (bytes[at] as number) ^ (1 << bit);
      assert.is(tryDecode(bytes), 'refused');
    }),
    runs(300),
  );
});

test('a header with a valid checksum but an out-of-range field is rejected', () => {
  const [head] = fc.sample(heads, 1);
  assert.ok(head !== undefined);
  const wrong: readonly Partial<RelayHead>[] = [
    { bodyBytes: 0 },
    { bodyBytes: limits.chunkBytesMax + 1 },
    { request: 0 },
    { key: { ...head.key, shard: 6 } },
    { key: { ...head.key, classCode: 0 as RelayHead['key']['classCode'] } },
    { key: { ...head.key, classCode: 0xffff as RelayHead['key']['classCode'] } },
  ];
  for (const change of wrong) assert.is(tryDecode(encodeRelayHead({ ...head, ...change })), 'refused');
});

test('responses are decoded one at a time, and only when they are complete', () => {
  const responses = [
    { request: 7, status: 201, body: new Uint8Array(0) },
    { request: 8, status: 409, body: Uint8Array.of(1, 2, 3) },
  ];
  const bytes = concatBytes(responses.map(encodeRelayResponse));
  const first = decodeRelayResponse(bytes);
  assert.equal(first?.response, responses[0]);
  const rest = bytes.subarray(first?.end);
  assert.equal(decodeRelayResponse(rest)?.response, responses[1]);
  for (let cut = 0; cut < rest.length; cut += 1) assert.is(decodeRelayResponse(rest.subarray(0, cut)), undefined);
});

test('a response with an excessive length is rejected', () => {
  const bytes = encodeRelayResponse({ request: 1, status: 400, body: new Uint8Array(8) });
  bytes.fill(255, 8, 12);
  assert.throws(
    () => decodeRelayResponse(bytes),
    (error: unknown) => error instanceof DecodeError,
  );
});

test.run();

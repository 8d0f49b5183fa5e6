import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../test/support/properties.ts';
import { equalBytes } from '../base/bytes.ts';
import type { ErasureCode } from '../model/storage-class.ts';
import { combineBySimd } from './combine.ts';
import { combinePlain } from './core/combine-plain.ts';
import { cutChunk, cutShard, joinShards } from './shards.ts';

/** Looks random, costs nothing. */
function noise(bytes: number, seed = 1): Uint8Array {
  let state = seed;
  return new Uint8Array(bytes).map(() => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return state >>> 16;
  });
}

function without(shards: readonly Uint8Array[], lost: readonly number[]): ReadonlyMap<number, Uint8Array> {
  return new Map([...shards.entries()].filter(([shard]) => !lost.includes(shard)));
}

/** Every choice of `count` numbers below `below`. */
function choices(below: number, count: number): number[][] {
  if (count === 0) return [[]];
  return Array.from({ length: below }, (_, last) => choices(last, count - 1).map((rest) => [...rest, last])).flat();
}

test('any K shards give the chunk: every loss of every code up to 6+4', () => {
  for (let data = 2; data <= 6; data += 1) {
    for (let parity = 1; parity <= 4; parity += 1) {
      const code: ErasureCode = { kind: 'ec', data, parity };
      const chunk = noise(103, data * parity);
      const shards = cutChunk(chunk, code);
      for (const lost of choices(data + parity, parity)) assert.ok(equalBytes(joinShards(without(shards, lost), code, chunk.length), chunk), `${data}+${parity} without ${lost.join()}`);
    }
  }
});

const largeCode = fc.record({ data: fc.integer({ min: 7, max: 16 }), parity: fc.integer({ min: 1, max: 4 }) });

test('any K shards give the chunk: random losses of large codes', () => {
  const loss = largeCode.chain(({ data, parity }) => fc.record({
    code: fc.constant({ kind: 'ec', data, parity } as const), bytes: fc.integer({ min: 1000, max: 20_000 }),
    lost: fc.uniqueArray(fc.nat(data + parity - 1), { minLength: parity, maxLength: parity }),
  }));
  fc.assert(fc.property(loss, ({ code, bytes, lost }) => {
    const chunk = noise(bytes, bytes);
    return equalBytes(joinShards(without(cutChunk(chunk, code), lost), code, bytes), chunk);
  }), runs(60));
});

test('a single shard equals the one that cutting makes', () => {
  const code: ErasureCode = { kind: 'ec', data: 4, parity: 3 };
  const chunk = noise(40_001);
  cutChunk(chunk, code).forEach((shard, i) => assert.ok(equalBytes(cutShard(chunk, code, i), shard), `shard ${i}`));
});

test('the kernel and the plain code give equal bytes, at any length and wherever their arrays begin', () => {
  const simd = combineBySimd();
  assert.ok(simd !== undefined, 'this machine runs the kernel');
  const byte = fc.nat(255);
  const sums = fc.record({ sources: fc.integer({ min: 1, max: 16 }), targets: fc.integer({ min: 1, max: 4 }), bytes: fc.integer({ min: 1, max: 20_000 }), offset: fc.nat(17) })
    .chain((shape) => fc.record({ shape: fc.constant(shape), rows: fc.array(fc.array(byte, { minLength: shape.sources, maxLength: shape.sources }), { minLength: shape.targets, maxLength: shape.targets }) }));
  fc.assert(fc.property(sums, ({ shape, rows }) => {
    const sources = Array.from({ length: shape.sources }, (_, i) => noise(shape.bytes + shape.offset, i + 7).subarray(shape.offset));
    const [left, right] = [1, 2].map(() => rows.map((_, i) => noise(shape.bytes, i))) as [Uint8Array[], Uint8Array[]];
    simd(rows, sources, left);
    combinePlain(rows, sources, right);
    return left.every((target, i) => equalBytes(target, right[i] as Uint8Array));
  }), runs(30));
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf, nameBytes, plainHasher, toStore } from '../../../test/support/seeder-world.ts';
import { concatBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { openShard, sealBytes } from '../../erasure/shard-seal.ts';
import { joinShards } from '../../erasure/shards.ts';
import { classCode, type ErasureCode } from '../../model/storage-class.ts';
import { bodiesOf, bodyFor, mustBeBody } from './stored-body.ts';

const code: ErasureCode = { kind: 'ec', data: 2, parity: 1 };

function chunkOf(bytes: number): ReturnType<typeof nameBytes> {
  return nameBytes(new Uint8Array(bytes).map((_, i) => (i * 31) % 253));
}

function bodies(chunk: ReturnType<typeof nameBytes>): ReturnType<typeof bodiesOf> {
  const whole = toStore(chunk, 5);
  return bodiesOf({ ...whole, key: { ...whole.key, classCode: classCode(code) } }, 3, plainHasher);
}

test('block checksums of a shard are those of its body, wherever the seal falls', async () => {
  const block = limits.blockBytes;
  for (const data of [block, block + 1, 2 * block - 1, 2 * block - sealBytes, 2 * block - 20]) {
    for (const { key, parts, blockCrcs } of await bodies(chunkOf(2 * data))) {
      const body = concatBytes(parts);
      assert.equal(blockCrcs, nameBytes(body).blockCrcs, `${data} bytes`);
      assert.equal(await mustBeBody(body, key, plainHasher), { blockCrcs, provedBy: 'seal' });
    }
  }
});

test('any K bodies of a large chunk give it back; a small one is whole in the first M + 1 places', async () => {
  const large = chunkOf(limits.shardedBytesMin);
  const shards = (await bodies(large)).map(({ parts }) => openShard(concatBytes(parts), code)?.data ?? new Uint8Array(0));
  assert.equal(joinShards(new Map([[1, shards[1] ?? large.bytes], [2, shards[2] ?? large.bytes]]), code, large.bytes.length), large.bytes);
  const small = chunkOf(limits.shardedBytesMin - 1);
  assert.equal((await bodies(small)).map(({ key, parts }) => [key.shard, parts]), [[0, [small.bytes]], [1, [small.bytes]]]);
});

test('a rebuilt body equals the one that was stored first', async () => {
  const chunk = chunkOf(100_001);
  for (const { key, parts, blockCrcs } of await bodies(chunk)) {
    const rebuilt = await bodyFor(key, chunk, plainHasher);
    assert.equal([concatBytes(rebuilt.parts), rebuilt.blockCrcs], [concatBytes(parts), blockCrcs]);
  }
});

test('a shard with a wrong byte, or of another place, is refused', async () => {
  const [first, second] = await bodies(chunkOf(100_000));
  assert.ok(first !== undefined && second !== undefined);
  const wrong = concatBytes(first.parts).slice();
  wrong[7] = (wrong[7] as number) ^ 1;
  assert.is(await codeOf(mustBeBody(wrong, first.key, plainHasher)), 'chunk-mismatch');
  assert.is(await codeOf(mustBeBody(concatBytes(first.parts), second.key, plainHasher)), 'chunk-mismatch');
});

test('a small file that looks like a damaged shard is still a file', async () => {
  const [shard] = await bodies(chunkOf(100_000));
  assert.ok(shard !== undefined);
  const file = concatBytes(shard.parts).slice();
  file[0] = (file[0] as number) ^ 1;
  const named = nameBytes(file);
  assert.equal(await mustBeBody(file, { ...shard.key, chunk: named.chunk }, plainHasher), { blockCrcs: named.blockCrcs, provedBy: 'name' });
});

test.run();

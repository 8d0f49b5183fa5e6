// A client that knows a chunk id and imitates a relaying seeder must not be able to replace the chunk with wrong bytes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../../test/contract/chunk-store-disk.ts';
import {
  type Body,
  bodyOf,
  keyOf,
  layoutOf,
  nameBytes,
  never,
  plainHasher,
  SeederWorld,
  toStore,
} from '../../../../test/support/seeder-world.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { hour, limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { classCode } from '../../../model/storage-class.ts';
import { formatCrcs, headerNames } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { fromProblemAnswer } from '../../../protocol/problem.ts';
import { encodePack } from '../../../protocol/seeder-api.ts';
import { bodyFor } from '../stored-body.ts';

const good = bodyOf('the bytes of the chunk');
const wrong = bodyOf('what another program sends');
const ec = classCode({ kind: 'ec', data: 2, parity: 1 });

/** Relays `bytes` to a seeder with valid block checksums. Returns `stored` or the error code. */
async function relay(world: SeederWorld, path: string, bytes: Uint8Array, to = 'http://s1'): Promise<string> {
  const crcs = formatCrcs(nameBytes(bytes).blockCrcs);
  const headers = { [headerNames.layout]: '10', [headerNames.stamp]: '12', [headerNames.relay]: 'none' };
  const message = { to, method: 'PUT', path, headers: { ...headers, [headerNames.crcs]: crcs } } as const;
  const response = await world.network.send({ ...message, body: [bytes] }, never);
  return response.status === 201 ? 'stored' : fromProblemAnswer(response, 's1').code;
}

const path = `/v1/chunks/copies%3D3/${good.chunk}`;

test('bytes with valid checksums are rejected if they do not match the chunk id', async () => {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1] }));
  const { store } = world.seeder(1);

  assert.is(await relay(world, path, wrong.bytes), 'chunk-mismatch');
  assert.is(store.lookup(keyOf(good)), undefined);
  assert.is(await relay(world, path, good.bytes), 'stored');
});

test('a copy that is overdue for verification is not replaced by different bytes', async () => {
  const disk = new StoreDisk();
  const world = new SeederWorld(layoutOf({ version: 10, now: [1] }));
  const { store } = world.seeder(1, { store: await disk.open() });
  await store.put([toStore(good, 5)]);
  await disk.clock.advance(limits.chunkVerifyAgeMs + hour);

  const response = await relay(world, path, wrong.bytes);

  assert.equal(new Uint8Array(await store.read(keyOf(good))), good.bytes);
  assert.is(response, 'chunk-mismatch');
});

test('a shard with a valid seal replaces a stored shard only if the stored shard is corrupt', async () => {
  const disk = new StoreDisk();
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2, 3], classCode: ec }));
  const { store } = world.seeder(1, { store: await disk.open({ segmentBytes: 1024 * 1024 }) });
  const chunkOf = (seed: number): Body => nameBytes(new Uint8Array(limits.shardedBytesMin).fill(seed));
  const chunk = chunkOf(1);
  const key = keyOf(chunk, ec);
  const shardOf = async (whole: Body): Promise<Uint8Array> =>
    concatBytes((await bodyFor(key, whole, plainHasher)).parts);
  const [own, other] = [await shardOf(chunk), await shardOf(chunkOf(2))];
  const shardPath = `/v1/chunks/ec%3D2%2B1/${chunk.chunk}?shard=0`;

  assert.is(await relay(world, shardPath, own), 'stored');
  await disk.clock.advance(limits.chunkVerifyAgeMs + hour);
  assert.is(await relay(world, shardPath, other), 'chunk-mismatch');
  assert.is(await relay(world, shardPath, own), 'stored', 'the same once more');
  assert.equal(new Uint8Array(await store.read(key)), own);
  await disk.damage({ key, body: own });
  assert.is(await relay(world, shardPath, own), 'stored', 'a damaged one');
  assert.equal(new Uint8Array(await store.read(key)), own);
});

test('an upload does not deduplicate against forged shards, and replaces them', async () => {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2, 3], classCode: ec }));
  const stores = [1, 2, 3].map((id) => world.seeder(id).store);
  const [chunk, other] = [1, 2].map((seed) => nameBytes(new Uint8Array(2 * limits.shardedBytesMin).fill(seed)));
  assert.ok(chunk !== undefined && other !== undefined);
  const keys = [0, 1, 2].map((shard) => ({ ...keyOf(chunk, ec), shard }));
  const shardsOf = (whole: Body): Promise<Uint8Array[]> =>
    Promise.all(keys.map(async (key) => concatBytes((await bodyFor(key, whole, plainHasher)).parts)));
  const heldShards = (): Promise<Uint8Array[]> =>
    Promise.all(keys.map(async (key, i) => new Uint8Array((await stores[i]?.read(key)) ?? [])));
  const request = async (to: string, method: 'POST', path: string, bytes: Uint8Array): Promise<string> => {
    const headers = { [headerNames.layout]: '10', [headerNames.stamp]: '12' };
    const response = await world.network.send({ to, method, path, headers, body: [bytes] }, never);
    return `${response.status} ${decodeUtf8(concatBytes(response.body))}`;
  };
  for (const [i, shard] of (await shardsOf(other)).entries()) {
    const planted = `/v1/chunks/ec%3D2%2B1/${chunk.chunk}?shard=${i}`;
    assert.is(await relay(world, planted, shard, `http://s${i + 1}`), 'stored');
  }

  const touch = encodeJson({ storageClass: 'ec=2+1', stamp: 12, chunks: [chunk.chunk], counts: 'proved' });
  for (const id of [1, 2, 3])
    assert.is(await request(`http://s${id}`, 'POST', '/v1/chunks/touch', touch), '200 {"held":[false]}');
  // Include a second chunk, so that each seeder receives a pack.
  const pack = concatBytes(encodePack([chunk, other]));
  assert.match(await request('http://s1', 'POST', '/v1/chunks/pack?class=ec%3D2%2B1', pack), /^200 /);
  await world.settle();

  assert.equal(await heldShards(), await shardsOf(chunk));
});

test.run();

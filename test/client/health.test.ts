// fsck, explain and what-if against a cluster whose seeders lose copies, die and come back: what they find, name and count.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { ExplainedChunk } from '../../src/client/health/explain.ts';
import type { CheckEvent, CheckResult } from '../../src/client/health/fsck.ts';
import type { VerifiedFile } from '../../src/client/health/verify.ts';
import type { LossEvent, LossResult } from '../../src/client/health/what-if.ts';
import { fakeWorld, fileOf, patternBytes, type FakeWorld } from '../support/fake-client.ts';

async function all<T>(events: AsyncIterable<T>): Promise<readonly T[]> {
  const found: T[] = [];
  for await (const event of events) found.push(event);
  return found;
}

async function fsck({ files, drive, signal }: FakeWorld, path?: string): Promise<{ readonly result: CheckResult; readonly named: readonly string[] }> {
  const events: readonly CheckEvent[] = await drive(all(files.checks.check({ verify: 'nothing', signal, ...(path === undefined ? {} : { path }) })));
  const [last] = events.slice(-1);
  if (last?.kind !== 'result') throw new Error('the result comes last');
  return { result: last.result, named: events.flatMap((event) => (event.kind === 'file' ? [`${event.path} ${event.state} ${event.losses}`] : [])) };
}

async function whatIf({ files, drive, signal }: FakeWorld, ...lose: readonly string[]): Promise<{ readonly result: LossResult; readonly named: readonly string[] }> {
  const events: readonly LossEvent[] = await drive(all(files.checks.whatIf(lose, signal)));
  const [last] = events.slice(-1);
  if (last?.kind !== 'result') throw new Error('the result comes last');
  return { result: last.result, named: events.flatMap((event) => (event.kind === 'file' ? [`${event.path} ${event.outlook} ${event.losses}`] : [])) };
}

/** /big of 40 chunks, /small of one, /inline without any; five seeders, three copies. */
async function filled(): Promise<FakeWorld> {
  const world = fakeWorld({ cluster: { seeders: 5 } });
  const { files, drive, signal } = world;
  await drive(files.run([{ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' }], { signal }));
  await drive(files.upload(fileOf(patternBytes(40 * 2048)), '/d/big', { signal }));
  await drive(files.upload(fileOf(patternBytes(2000).reverse()), '/small', { signal }));
  await drive(files.upload(fileOf(patternBytes(10)), '/inline', { signal }));
  return world;
}

async function chunksOf({ files, drive, signal }: FakeWorld, path: string): Promise<readonly ExplainedChunk[]> {
  return (await drive(all(files.checks.explain(path, signal)))).flatMap((event) => (event.kind === 'chunk' ? [event] : []));
}

async function dropCopies(world: FakeWorld, chunk: ChunkId, copies: number): Promise<void> {
  for (const seeder of world.cluster.seeders.values()) {
    if (copies === 0) return;
    if (!seeder.holds('copies=3', chunk)) continue;
    seeder.drop(chunk);
    copies -= 1;
  }
}

test('fsck finds everything in order, each chunk once, and names nothing', async () => {
  const world = await filled();
  const { result, named } = await fsck(world);
  assert.equal(result.looked, { chunks: 41, bytes: 40 * 2048 + 2000 });
  assert.equal(result.troubles, { short: { chunks: 0, bytes: 0 }, unreadable: { chunks: 0, bytes: 0 }, lost: { chunks: 0, bytes: 0 } });
  assert.equal(result.strays, { fresh: 0, condemned: 0, unlisted: 0 });
  assert.equal(named, []);
  assert.equal((await fsck(world, '/small')).result.looked, { chunks: 1, bytes: 2000 });
});

test('fsck tells lost from short, and names the files by their worst chunk', async () => {
  const world = await filled();
  const [first, second] = await chunksOf(world, '/d/big');
  const [small] = await chunksOf(world, '/small');
  assert.ok(first && second && small);
  await dropCopies(world, first.chunk, 1);
  await dropCopies(world, second.chunk, 3);
  await dropCopies(world, small.chunk, 2);
  const { result, named } = await fsck(world);
  assert.equal(result.troubles, { short: { chunks: 2, bytes: 2048 + 2000 }, unreadable: { chunks: 0, bytes: 0 }, lost: { chunks: 1, bytes: 2048 } });
  assert.equal(named, ['/small short 0', '/d/big lost 0']);
  assert.equal((await fsck(world, '/small')).named, ['/small short 0']);
});

test('a copy that comes while fsck runs was on its way, not missing', async () => {
  const world = await filled();
  const [first] = await chunksOf(world, '/small');
  assert.ok(first);
  const [holder] = first.parts;
  const seeder = world.cluster.seeder(holder?.seeder ?? '');
  seeder.drop(first.chunk);
  world.clock.schedule(limits.relayGraceMs, () => seeder.store('copies=3', { chunk: first.chunk, bytes: patternBytes(2000).reverse() }, 1 as never));
  const { result, named } = await fsck(world);
  assert.is(result.troubles.short.chunks, 0);
  assert.equal(named, []);
});

test('chunks whose seeders do not answer are unreadable, not lost; copies nobody needs are counted', async () => {
  const world = await filled();
  const [small] = await chunksOf(world, '/small');
  for (const { seeder } of small?.parts ?? []) world.cluster.kill(seeder);
  world.cluster.seeder('seeder-1').store('copies=3', { chunk: 'ab'.repeat(32) as ChunkId, bytes: new Uint8Array(5) }, 1 as never);
  world.cluster.seeder('seeder-5').store('copies=3', { chunk: 'ab'.repeat(32) as ChunkId, bytes: new Uint8Array(5) }, 1 as never);
  const { result, named } = await fsck(world);
  assert.is(result.away.length, 3);
  assert.is(result.troubles.lost.chunks, 0);
  assert.ok(result.troubles.unreadable.chunks > 0);
  assert.ok(named.includes('/small unreadable 0'));
  assert.ok((result.strays?.fresh ?? 0) > 0);
});

test('explain says where each chunk is, and why a copy is missing', async () => {
  const world = await filled();
  const [before] = await chunksOf(world, '/small');
  assert.ok(before);
  assert.is(before.state, 'full');
  assert.equal(before.parts.map(({ zone }) => zone), before.parts.map(({ seeder }) => `zone-${seeder}`));
  const [gone, stays] = before.parts;
  assert.ok(gone && stays);
  world.cluster.kill(gone.seeder);
  world.cluster.seeder(stays.seeder).drop(before.chunk);
  const [after] = await chunksOf(world, '/small');
  assert.equal([after?.state, after?.losses, after?.parts.length], ['short', 0, 1]);
  assert.equal([...(after?.lacking ?? [])].sort((one, other) => (one.why < other.why ? -1 : 1)), [{ seeder: stays.seeder, why: 'here' }, { seeder: gone.seeder, why: 'silent' }]);
  assert.equal(await chunksOf(world, '/inline'), []);
});

test('shards count by their places, small chunks of the same file as whole copies', async () => {
  const world = fakeWorld({ cluster: { seeders: 5 }, chunkBytes: limits.shardedBytesMin });
  const { files, cluster, drive, signal } = world;
  await drive(files.run([{ kind: 'set-policy', path: '/', storageClass: 'ec=3+2' }], { signal }));
  await drive(files.upload(fileOf(patternBytes(limits.shardedBytesMin + 5000)), '/f', { signal }));
  const [cut, whole] = await chunksOf(world, '/f');
  assert.equal([cut, whole].map((each) => [each?.state, each?.losses, each?.parts.length]), [['full', 2, 5], ['full', 2, 3]]);
  assert.is((await fsck(world)).result.troubles.short.chunks, 0);
  const lost = (cut?.parts ?? []).slice(0, 3).map(({ seeder }) => seeder);
  assert.ok((await whatIf(world, ...lost)).named.includes('/f lost -1'));
  assert.ok((await whatIf(world, lost[0] ?? '')).named.some((name) => name.startsWith('/f degraded')));
  for (const name of lost.slice(0, 2)) cluster.seeder(name).drop(cut?.chunk as ChunkId);
  assert.equal((await chunksOf(world, '/f')).map(({ state, losses }) => [state, losses])[0], ['short', 0]);
  cluster.seeder(lost[2] ?? '').drop(cut?.chunk as ChunkId);
  assert.equal((await fsck(world)).named, ['/f lost 0']);
});

test('what-if counts and names what would be lost or degraded, from inventory alone while it is whole', async () => {
  const world = await filled();
  const asked = world.cluster.count('POST /v1/chunks/find');
  const [small] = await chunksOf(world, '/small');
  const holders = (small?.parts ?? []).map(({ seeder }) => seeder);
  const one = await whatIf(world, holders[0] ?? '');
  assert.equal(one.result.files?.lost, { files: 0, bytes: 0 });
  assert.ok(one.named.includes('/small degraded 1'));
  assert.equal(one.result.files?.fine, { files: 1, bytes: 10 });
  const three = await whatIf(world, ...holders);
  assert.ok(three.named.includes('/small lost -1'));
  assert.is(three.result.repair.seedersNeeded, 1);
  assert.is(world.cluster.count('POST /v1/chunks/find'), asked + holders.length, 'only explain asked');
});

test('what-if asks the seeders that are left about partitions that are not proved', async () => {
  const world = await filled();
  const [small] = await chunksOf(world, '/small');
  const [first, second, third] = (small?.parts ?? []).map(({ seeder }) => seeder);
  assert.ok(small && first && second && third);
  world.cluster.seeder(first).drop(small.chunk);
  assert.ok((await whatIf(world, second)).named.includes('/small degraded 0'));
  assert.ok((await whatIf(world, second, third)).named.includes('/small lost -1'));
});

test('what-if: a zone means its seeders; trackers are judged by their majority; an unknown name is refused', async () => {
  const world = await filled();
  assert.equal((await whatIf(world, 'zone=zone-seeder-2')).result.seeders, ['seeder-2']);
  const trackers = await whatIf(world, 'tracker-1', 'tracker-2');
  assert.equal(trackers.result.voters, { left: 1, of: 3, lossesSurvived: -1 });
  assert.is(trackers.result.files, undefined, 'no file is touched by that');
  assert.is(await whatIf(world, 'seeder-9').then(() => 'ok', (error: Error) => error.message), 'Node seeder-9 does not exist');
});

test('verify has every copy read, and tells of each whether it is right', async () => {
  const world = await filled();
  const { cluster, files, drive, signal } = world;
  const verify = async (): Promise<readonly VerifiedFile[]> => drive(all(files.checks.verify('/', signal)));
  const good = await verify();
  assert.equal(good.map(({ path, chunks, state }) => [path, chunks, state]), [['/inline', 0, 'full'], ['/small', 1, 'full'], ['/d/big', 40, 'full']]);
  assert.is(good[2]?.copies.reduce((sum, { right }) => sum + right, 0), 120);

  const [first, second] = await chunksOf(world, '/d/big');
  const holder = [...cluster.seeders.values()].find((seeder) => seeder.holds('copies=3', first?.chunk as ChunkId));
  holder?.damaged.add(first?.chunk as ChunkId);
  await dropCopies(world, second?.chunk as ChunkId, 1);
  const found = (await verify()).find(({ path }) => path === '/d/big');
  assert.is(found?.state, 'short');
  assert.is(found?.copies.reduce((sum, { damaged }) => sum + damaged, 0), 1);
  assert.is(found?.copies.find(({ seeder }) => seeder === holder?.name)?.damaged, 1);
  assert.is(found?.copies.reduce((sum, { missing }) => sum + missing, 0), 1);
});

test.run();

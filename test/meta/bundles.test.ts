// Small files share a bundle chunk, each at its own offset. They are reference-counted, relocated and freed
// individually, without affecting versions or history.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex, SeederId } from '../../src/base/ids.ts';
import { day, limits } from '../../src/base/limits.ts';
import type { RelocatedFile } from '../../src/storage/meta/core/command.ts';
import type { SmallFile } from '../../src/storage/meta/query-bundles.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import {
  bundled,
  bundledFile,
  bundledFileBytes as fileBytes,
  chunkedFile,
  chunkNamed,
  copies3,
  entriesOf,
  StateWorld,
} from './state-world.ts';

/** Ten files, /0 to /9, in one bundle. */
async function worldWithBundle(): Promise<StateWorld> {
  const world = await StateWorld.ready(1);
  const stamp = world.index;
  const outcomes = await world.run(Array.from({ length: 10 }, (_, i) => bundledFile(`/${i}`, bundled('b', i, stamp))));
  assert.ok(
    outcomes.every(({ ok }) => ok),
    JSON.stringify(outcomes),
  );
  return world;
}

async function mustBeConsistent(world: StateWorld): Promise<void> {
  assert.equal(audit(await StateRows.of(world.machine)), []);
}

async function locationOf(
  world: StateWorld,
  path: string,
  at?: LogIndex,
): Promise<readonly [string, number] | undefined> {
  const { body } = await world.machine.queries.manifest({ kind: 'path', path }, { fromPage: 0, pages: 1 }, at);
  return body.kind === 'bundled' ? [body.bundle.chunk, body.offset] : undefined;
}

/** Removes the files and empties the history, so that they cannot be restored. */
async function deletePermanently(world: StateWorld, ...paths: readonly string[]): Promise<void> {
  for (const path of paths) await world.must({ kind: 'remove', path, what: 'file' });
  await world.command({ kind: 'collect-now', what: 'history' });
  for (;;) {
    const { changes, age } = await world.machine.queries.prunable(100);
    const trees = await world.machine.queries.reapable(100);
    if (changes.length === 0 && trees.length === 0) return;
    await world.entry([
      { kind: 'prune', changes, age },
      { kind: 'reap', trees },
    ]);
  }
}

function movesOf(files: readonly SmallFile[]): readonly RelocatedFile[] {
  return files.map(({ content, page }, i) => ({ content, from: page, offset: i * fileBytes }));
}

async function filesIn(world: StateWorld): Promise<readonly SmallFile[]> {
  const bundles = await world.machine.queries.bundlesDue(10, Number.MAX_SAFE_INTEGER as never);
  assert.is(bundles.length, 1);
  return world.machine.queries.filesOfBundle(bundles[0] as never);
}

test('the files of a bundle share one chunk and use six rows each', async () => {
  const world = await StateWorld.ready(1);
  const stamp = world.index;
  const before = (await StateRows.of(world.machine)).entries.length;
  await world.run(Array.from({ length: 10 }, (_, i) => bundledFile(`/${i}`, bundled('b', i, stamp))));
  const rows = (await StateRows.of(world.machine)).entries.filter(({ key }) => (key[3] ?? 0) > 2).length;
  const { classes, tree } = await world.machine.queries.totals();
  assert.equal([classes[0]?.chunks, tree.bytes], [1, 1000]);
  assert.equal(await locationOf(world, '/3'), [chunkNamed('b'), 300]);
  assert.ok(rows - before < 6 * 10 + 10, `${rows - before} rows`);
  await mustBeConsistent(world);
});

test('a bundle stays live until its last file is deleted, including copies', async () => {
  const world = await worldWithBundle();
  await world.must({ kind: 'copy', from: '/1', to: '/copy', replace: 'never' });
  await deletePermanently(world, ...Array.from({ length: 10 }, (_, i) => `/${i}`));
  assert.equal(await world.machine.queries.condemnable(10, 'skipped'), []);
  assert.is((await filesIn(world)).length, 1);
  await mustBeConsistent(world);
  await deletePermanently(world, '/copy');
  assert.equal(
    (await world.machine.queries.condemnable(10, 'skipped')).map(({ chunk }) => chunk),
    [chunkNamed('b')],
  );
  await mustBeConsistent(world);
});

test('relocating files to another bundle keeps their identity, and includes files in history', async () => {
  const world = await worldWithBundle();
  const earlierIndex = world.index;
  const before = await world.machine.queries.stat('/4', 'never');
  await world.must(bundledFile('/4', bundled('other', 0, earlierIndex)));
  await deletePermanently(world, '/0', '/1');
  await world.must({ kind: 'remove', path: '/5', what: 'file' });
  const files = await filesIn(world);
  const moves = movesOf(files);
  const command = {
    kind: 'relocate',
    classCode: copies3,
    bundle: { chunk: chunkNamed('new'), bytes: 1000 },
    stamp: world.index,
    files: moves,
  } as const;
  assert.equal(await world.command(command), { kind: 'counted', accepted: files.length, skipped: 0 });
  assert.equal(await locationOf(world, '/7'), [
    chunkNamed('new'),
    fileBytes * files.findIndex(({ offset }) => offset === 700),
  ]);
  assert.is((await world.machine.queries.stat('/4', 'never')).ino, before.ino);
  await mustBeConsistent(world);
  assert.equal(
    await world.command(command),
    { kind: 'counted', accepted: 0, skipped: files.length },
    'a repeated relocation must skip every file',
  );
  const [removed] = (await world.machine.queries.removed({ limit: 1 })).nodes;
  await world.must({ kind: 'attach', ino: removed?.ino as never, path: '/5', replace: 'never' });
  assert.is((await locationOf(world, '/5'))?.[0], chunkNamed('new'));
  assert.equal(
    (await world.machine.queries.condemnable(10, 'skipped')).map(({ chunk }) => chunk),
    [chunkNamed('b')],
  );
  await mustBeConsistent(world);
});

test('a relocation is rejected if the stamp of the new bundle is stale', async () => {
  const world = await worldWithBundle();
  const stamp = world.index;
  await deletePermanently(world, '/0');
  const files = movesOf(await filesIn(world));
  const bundle = { chunk: chunkNamed('new'), bytes: 1000 };
  await world.command({ kind: 'condemn', grace: 'kept', chunks: [{ classCode: copies3, ...bundle }] });
  const relocate = async (since: LogIndex): Promise<string> => {
    const result = await world.command({
      kind: 'relocate',
      classCode: copies3,
      bundle,
      stamp: since,
      files,
    });
    return result.kind === 'refused' ? result.code : result.kind;
  };
  assert.is(await relocate(stamp), 'reupload', 'the chunk was condemned after the stamp');
  const later = world.index;
  await world.registerSeeder('s4');
  await world.command({
    kind: 'set-layout',
    classCode: copies3,
    partitions: 1,
    basedOn: world.index,
    moves: [{ partition: 0, now: [1, 2, 4] as SeederId[] }],
  });
  assert.is(await relocate(later), 'reupload', 'the partition changed after the stamp');
  assert.is((await locationOf(world, '/3'))?.[0], chunkNamed('b'));
  assert.is(await relocate(world.index), 'counted');
  await mustBeConsistent(world);
});

test('a permanent delete makes its bundle due after the grace period or on request, and the rewrite condemns it', async () => {
  const world = await worldWithBundle();
  const { queries } = world.machine;
  await deletePermanently(world, '/0');
  assert.equal(await queries.bundlesDue(10), []);
  assert.is((await queries.bundlesDue(10, (world.age + limits.collectGraceMs) as never)).length, 1);
  await world.command({ kind: 'collect-now', what: 'chunks' });
  assert.ok((await queries.collection()).due.chunks);
  assert.is((await queries.bundlesDue(10)).length, 1);
  const bundle = { chunk: chunkNamed('new'), bytes: 900 };
  await world.command({
    kind: 'relocate',
    classCode: copies3,
    bundle,
    stamp: world.index,
    files: movesOf(await filesIn(world)),
  });
  assert.equal(
    (await queries.verdicts(copies3, [chunkNamed('b'), chunkNamed('new')])).map(({ kind }) => kind),
    ['condemned', 'live'],
  );
  const { purgeThrough, due } = await queries.collection();
  assert.equal([purgeThrough, due.chunks], [world.index, false]);
  await mustBeConsistent(world);
});

test('permanently deleting a file during its relocation makes the new bundle due for a rewrite', async () => {
  const world = await worldWithBundle();
  const { queries } = world.machine;
  await deletePermanently(world, '/0');
  const files = await filesIn(world);
  await deletePermanently(world, '/1', '/2');
  await world.command({ kind: 'collect-now', what: 'chunks' });
  const bundle = { chunk: chunkNamed('new'), bytes: 900 };
  const command = { kind: 'relocate', classCode: copies3, bundle, stamp: world.index, files: movesOf(files) } as const;
  assert.equal(await world.command(command), { kind: 'counted', accepted: 7, skipped: 2 });
  const verdicts = await queries.verdicts(copies3, [chunkNamed('b')]);
  assert.is(verdicts[0]?.kind, 'condemned', 'the old bundle was marked after the leader read its files');
  assert.is((await queries.collection()).purgeThrough, world.index);
  assert.is((await queries.bundlesDue(10)).length, 1);
  assert.equal(new Set((await filesIn(world)).map(({ chunk }) => chunk.chunk)), new Set([chunkNamed('new')]));
  await mustBeConsistent(world);
});

test('a bundle whose bytes are all still referenced is kept, and is no longer due', async () => {
  const world = await worldWithBundle();
  await world.must(bundledFile('/twin', bundled('b', 0, world.index)));
  await deletePermanently(world, '/0');
  const files = (await filesIn(world)).map(({ content, page, offset }) => ({ content, from: page, offset }));
  const bundle = { chunk: chunkNamed('b'), bytes: 1000 };
  const command = { kind: 'relocate', classCode: copies3, bundle, stamp: world.index, files } as const;
  assert.equal(await world.command(command), { kind: 'counted', accepted: 10, skipped: 0 });
  assert.equal(await world.machine.queries.bundlesDue(10, Number.MAX_SAFE_INTEGER as never), []);
  assert.equal(await locationOf(world, '/twin'), [chunkNamed('b'), 0]);
  await mustBeConsistent(world);
});

test('files that expire from history trigger a rewrite only when most of the bundle is garbage', async () => {
  const world = await worldWithBundle();
  const { queries } = world.machine;
  const removeAndExpire = async (...paths: readonly string[]): Promise<void> => {
    for (const path of paths) await world.must({ kind: 'remove', path, what: 'file' });
    world.age += limits.historyAgeMsDefault;
    await world.entry([]);
    const { changes, age } = await queries.prunable(100);
    await world.command({ kind: 'prune', changes, age });
    await world.command({ kind: 'reap', trees: await queries.reapable(100) });
  };
  await removeAndExpire('/0', '/1', '/2');
  assert.equal(await queries.bundlesDue(10, (world.age + 100 * day) as never), []);
  assert.equal((await queries.emptyingBundles(undefined, 0.5)).bundles, []);
  await removeAndExpire('/3', '/4', '/5');
  assert.is((await queries.emptyingBundles(undefined, 0.5)).bundles.length, 1);
  await mustBeConsistent(world);
});

test('pruning history to free space does not count as a permanent delete', async () => {
  const world = await worldWithBundle();
  const { queries } = world.machine;
  await world.must(bundledFile('/0', bundled('other', 0, world.index)));
  const { changes } = await queries.yieldable(undefined, 100);
  await world.command({ kind: 'prune', changes: changes.map(({ change }) => change), age: 'skipped' });
  assert.equal(await queries.bundlesDue(10, (world.age + 100 * day) as never), []);
  await world.command({ kind: 'collect-now', what: 'chunks' });
  assert.is((await queries.bundlesDue(10)).length, 1, 'the unused range must still be recorded');
  await mustBeConsistent(world);
});

test('small files with their own chunk are bundled, but deduplicated, larger and inline files are not', async () => {
  const world = await StateWorld.ready(1);
  for (const name of ['a', 'b', 'c']) await world.must(chunkedFile(`/${name}`, entriesOf(name), world.index));
  await world.must(chunkedFile('/c2', entriesOf('c'), world.index));
  await world.must(chunkedFile('/long', entriesOf('x', 'y'), world.index));
  await world.put('/inline', 'text');
  const unbundled = await world.machine.queries.lonelyFiles(0);
  assert.equal(
    unbundled.map(({ chunk }) => chunk.chunk),
    [chunkNamed('a'), chunkNamed('b')],
  );
  const bundle = { chunk: chunkNamed('new'), bytes: 200 };
  await world.command({
    kind: 'relocate',
    classCode: copies3,
    bundle,
    stamp: world.index,
    files: movesOf(unbundled),
  });
  assert.equal([await locationOf(world, '/b'), await locationOf(world, '/c')], [[chunkNamed('new'), 100], undefined]);
  assert.equal(await world.machine.queries.lonelyFiles(0), []);
  await mustBeConsistent(world);
});

test('a bundled file is rejected if it is out of bounds or too large, or if the layout or format level is missing', async () => {
  const world = await StateWorld.ready(1);
  const valid = bundled('b', 0, world.index);
  assert.is(await world.code(bundledFile('/a', { ...valid, offset: 950 })), 'bad-request');
  assert.is(
    await world.code(
      bundledFile('/a', {
        ...valid,
        bytes: limits.bundledBytesMax + 1,
        bundle: { ...valid.bundle, bytes: limits.chunkBytesMax },
      }),
    ),
    'bad-request',
  );
  assert.is(await world.code(bundledFile('/a', { ...valid, storageClass: 'copies=2' })), 'reupload', 'no layout');
  const older = await StateWorld.ready(1, 1);
  assert.is(await older.code(bundledFile('/a', bundled('b', 0, older.index))), 'version-unsupported');
});

test('a valid file does not vouch for a later file that claims another stamp, length or class for its bundle', async () => {
  const world = await StateWorld.ready(1);
  const valid = bundled('b', 0, world.index);
  const claims = [
    bundled('b', 1, world.index + 100),
    { ...valid, bundle: { ...valid.bundle, bytes: valid.bundle.bytes + 1 } },
    { ...valid, storageClass: 'copies=2' },
  ];
  const outcomes = await world.run([valid, ...claims, valid].map((content, i) => bundledFile(`/${i}`, content)));
  assert.equal(
    outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.code)),
    ['ok', 'reupload', 'bad-request', 'reupload', 'ok'],
  );
  await mustBeConsistent(world);
});

test('a bundle is referenced again after its first file was rolled back', async () => {
  const world = await StateWorld.ready(1);
  const file = (path: string, position: number) => bundledFile(path, bundled('b', position, world.index));
  const outcomes = await world.run([
    { kind: 'together', operations: [file('/a', 0), file('/missing/b', 1)] },
    file('/c', 2),
  ]);
  assert.equal(
    outcomes.map(({ ok }) => ok),
    [false, true],
  );
  await mustBeConsistent(world);
});

test.run();

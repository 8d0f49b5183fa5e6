// A small body waits in the state until it is relocated into a bundle. Nothing else about its file changes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import type { Operation } from '../../src/model/operation.ts';
import { fromLog, loggedFact, loggedOf } from '../../src/storage/meta/core/content/logged-bodies.ts';
import { levelOf } from '../../src/storage/meta/core/levels.ts';
import { nextContent } from '../../src/storage/meta/query-bundles.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkNamed, copies3, operationId, StateWorld } from './state-world.ts';

const logged = (path: string, bytes = 5000, storageClass = 'copies=3'): Operation => ({
  kind: 'publish',
  path,
  attributes: {},
  parents: 'must-exist',
  content: { kind: 'inline', bytes: new Uint8Array(bytes).fill(1), storageClass },
});
const fileOf = (world: StateWorld, path: string) =>
  world.machine.queries.manifest({ kind: 'path', path }, { fromPage: 0, pages: 1 });

/** Two files, and the command that moves them. */
async function twoFiles() {
  const world = await StateWorld.ready(1);
  const first = await world.machine.queries.pinned(async (view) => nextContent(view));
  for (const path of ['/a', '/b']) await world.must(logged(path));
  const files = [0, 1].map((at) => ({ content: first + at, from: fromLog, offset: at * 5000 }));
  const bundle = { chunk: chunkNamed('bundle'), bytes: 10_000 };
  return { world, move: { kind: 'relocate', classCode: copies3, bundle, stamp: world.index, files } as const };
}

test('a move changes where the bytes are, and neither the version nor the content id', async () => {
  const { world, move } = await twoFiles();
  const before = await fileOf(world, '/b');
  assert.equal(
    [before.body.kind, before.node.storageClass, loggedOf(world.machine.rows).bytes],
    ['inline', 'copies=3', 10_000],
  );
  assert.equal(await world.command(move), { kind: 'counted', accepted: 2, skipped: 0 });
  assert.equal(await world.command(move), { kind: 'counted', accepted: 0, skipped: 2 });
  const body = { kind: 'bundled', chunkBytes: limits.chunkBytesDefault, bundle: move.bundle, offset: 5000 };
  assert.equal([await fileOf(world, '/b'), loggedOf(world.machine.rows).bytes], [{ node: before.node, body }, 0]);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('a move with a stamp that proves nothing leaves the bodies where they are', async () => {
  const { world, move } = await twoFiles();
  await world.command({ kind: 'condemn', grace: 'skipped', chunks: [{ classCode: copies3, ...move.bundle }] });
  assert.is((await world.command(move)).kind, 'refused');
  assert.equal([(await fileOf(world, '/a')).body.kind, loggedOf(world.machine.rows).bytes], ['inline', 10_000]);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('gc run --now has the trackers erase, but only if a body has left the state since', async () => {
  const { world, move } = await twoFiles();
  const collect = async () => {
    await world.command({ kind: 'collect-now', what: 'chunks' });
    return loggedOf(world.machine.rows).eraseThrough;
  };
  assert.is(await collect(), 0);
  await world.command(move);
  const moved = world.index;
  assert.equal([loggedOf(world.machine.rows).eraseThrough, await collect()], [moved, moved]);
});

test('bodies that the trackers cannot take are refused', async () => {
  const world = await StateWorld.ready(1);
  const codes = [];
  for (const operation of [
    logged('/a', 0),
    logged('/a', 5000, 'ec=4+2'),
    logged('/a', limits.loggedBodyBytesMax + 1),
    logged('/a', 5000, 'x'),
  ])
    codes.push(await world.code(operation));
  assert.equal(codes, ['reupload', 'reupload', 'bad-request', 'bad-request']);
  const { progress, clusterAge } = { progress: world.machine.progress(), clusterAge: world.machine.clusterAge() };
  await world.machine.rewrite(progress, { clusterAge, wallMs: 0 as never }, ({ draft }) =>
    draft.put(loggedFact, 'only', { bytes: limits.loggedBytesMax - 4999, removed: 0, eraseThrough: 0 }),
  );
  assert.is(await world.code(logged('/a')), 'reupload');
});

test('neither a body nor its move enters the log below level 6', async () => {
  const { move } = await twoFiles();
  const batchOf = (operation: Operation) =>
    ({ kind: 'batch', operation: operationId, user: 'anna', operations: [operation] }) as const;
  const together = { kind: 'together', operations: [logged('/a')] } as Operation;
  assert.equal([batchOf(logged('/a')), batchOf(together), move].map(levelOf), [6, 6, 6]);
});

test.run();

// Versions that were written in quick succession are thinned as they age.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { minute, second } from '../../src/base/limits.ts';
import { parseThinning } from '../../src/model/thinning.ts';
import type { ThinningCursors } from '../../src/storage/meta/query-thinning.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkedFile, entriesOf, StateWorld } from './state-world.ts';

/** Runs thinning to completion, as the leader does, and counts the discarded versions. */
async function thin(world: StateWorld, from?: ThinningCursors): Promise<{ count: number; cursors: ThinningCursors }> {
  let count = 0;
  let cursors = from;
  for (;;) {
    const { versions, files, next, rest } = await world.machine.queries.thinnable(cursors, world.age as never);
    cursors = next;
    if (versions.length + files.length > 0) {
      const result = await world.command({ kind: 'thin', versions, files });
      assert.equal(result, { kind: 'counted', accepted: versions.length + files.length, skipped: 0 });
      count += versions.length + files.length;
    }
    if (rest === 'none') return { count, cursors };
  }
}

async function writeVersions(world: StateWorld, path: string, count: number): Promise<number[]> {
  const indexes: number[] = [];
  for (let i = 0; i < count; i += 1) {
    indexes.push((await world.must(chunkedFile(path, entriesOf(`${path} ${i}`), world.index))).index);
    world.age += second;
  }
  return indexes;
}

async function isReadable(world: StateWorld, path: string, at: number): Promise<boolean> {
  const range = { fromPage: 0, pages: 1 };
  return world.machine.queries.manifest({ kind: 'path', path }, range, at as never).then(
    () => true,
    () => false,
  );
}

test('after ten minutes, one version per minute is kept and the chunks of the others are condemned', async () => {
  const world = await StateWorld.ready();
  await writeVersions(world, '/db', 150);
  assert.is((await thin(world)).count, 0);
  world.age += 10 * minute;
  const { count, cursors } = await thin(world);
  // The versions at 60 s and 120 s are kept, as is the current version.
  assert.is(count, 150 - 3);
  assert.is((await thin(world, cursors)).count, 0);
  assert.equal(audit(await StateRows.of(world.machine)), []);
  const { events } = await world.machine.queries.feed(0 as never, 1000, 1 as never);
  assert.is(events.filter(({ liveness }) => liveness === 'condemned').length, 147);
});

test('versions beyond the version limit are thinned to one per minute, and their chunks are condemned immediately', async () => {
  const world = await StateWorld.ready();
  const setting = { name: 'history-versions', value: '1000' } as const;
  await world.command({ kind: 'set-config', setting });
  const indexes = await writeVersions(world, '/db', 1100);
  const { versions } = await world.machine.queries.outOfTurn({}, world.age as never);
  // The oldest hundred versions, except the versions that were current at 0 s and 60 s.
  const result = await world.command({ kind: 'give-up', versions });
  assert.equal(result, { kind: 'counted', accepted: versions.length, skipped: 0 });
  assert.ok(versions.length >= 90 && versions.length < 100);
  assert.ok(await isReadable(world, '/db', indexes[59] ?? 0));
  assert.not(await isReadable(world, '/db', indexes[30] ?? 0));
  assert.equal(audit(await StateRows.of(world.machine)), []);
  const { events } = await world.machine.queries.feed(0 as never, 5000, 1 as never);
  assert.is(events.filter(({ liveness }) => liveness === 'condemned').length, versions.length);
});

test('short-lived journal files are discarded, but the last file with each name is kept', async () => {
  const world = await StateWorld.ready();
  for (let i = 0; i < 5; i += 1) {
    await world.must(chunkedFile('/db-journal', entriesOf(`journal ${i}`), world.index));
    await world.must({ kind: 'remove', path: '/db-journal', what: 'file' });
    world.age += second;
  }
  await world.put('/mistake', 'removed within a second');
  await world.must({ kind: 'remove', path: '/mistake', what: 'file' });
  world.age += 10 * minute;
  assert.is((await thin(world)).count, 4);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('files that are saved by rename are also thinned', async () => {
  const world = await StateWorld.ready();
  for (let i = 0; i < 5; i += 1) {
    await world.must(chunkedFile('/doc.new', entriesOf(`doc ${i}`), world.index));
    await world.must({ kind: 'rename', from: '/doc.new', to: '/doc', replace: 'allowed' });
    world.age += second;
  }
  world.age += 10 * minute;
  assert.is((await thin(world)).count, 4);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('thinning respects snapshots and the retention settings of directories', async () => {
  const world = await StateWorld.ready();
  await world.mkdir('/kept');
  await world.must({ kind: 'set-retention', path: '/kept', retention: { versions: 500 } });
  await writeVersions(world, '/kept/db', 20);
  const [, , third = 0] = await writeVersions(world, '/db', 20);
  await world.must({ kind: 'make-snapshot', name: 'now-and-then', at: third as never });
  world.age += 10 * minute;
  assert.is((await thin(world)).count, 20 - 2);
  assert.ok(await isReadable(world, '/db', third));
});

test('nothing is thinned at level 1, or when thinning is off', async () => {
  const old = await StateWorld.ready(4, 1);
  await writeVersions(old, '/db', 20);
  old.age += 10 * minute;
  assert.is((await thin(old)).count, 0);
  const setting = { name: 'history-thinning', value: 'off' } as const;
  assert.is((await old.command({ kind: 'set-config', setting })).kind, 'refused');
  await old.command({ kind: 'raise-level', level: 2 });
  assert.is((await old.command({ kind: 'set-config', setting })).kind, 'done');
  assert.is((await thin(old)).count, 0);
});

test('a thinning rule must have increasing ages and intervals', () => {
  assert.equal(parseThinning('off'), []);
  assert.equal(parseThinning('10m/1m,1h/1h'), [
    { afterMs: 600_000, everyMs: 60_000 },
    { afterMs: 3_600_000, everyMs: 3_600_000 },
  ]);
  assert.equal(parseThinning('2s/1s'), [{ afterMs: 2000, everyMs: 1000 }]);
  for (const text of ['', '1m', '1m/2m', '1h/1h,10m/1m', '10m/1m,1h/1m', '10m/0s', '1/1/1', 'on'])
    assert.is(parseThinning(text), undefined, text);
});

test.run();

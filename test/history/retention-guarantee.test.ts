// Only root can shorten history. However a user moves, links, copies or overwrites a file, its old content must stay
// readable for the full retention period.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import { day, limits, minute } from '../../src/base/limits.ts';
import type { Operation } from '../../src/model/operation.ts';
import { silentLog } from '../../src/observe/log.ts';
import { SpaceReclaimer } from '../../src/roles/tracker/duties/reclaim-space.ts';
import { holdsTable } from '../../src/storage/meta/core/retention/holds.ts';
import { forget } from '../meta/forget.ts';
import { chmod, type KeyedClient, KeyedWorld, mkdir, mv, put, rm } from '../meta/keyed-world.ts';
import { chunkedFile, entriesOf } from '../meta/state-world.ts';
import { never } from '../support/seeder-world.ts';

const docs = '/home/ann/docs';
const file = `${docs}/f`;
const uploads = '/.offshore/uploads';

const ln = (from: string, to: string): Operation => ({ kind: 'link', from, to, replace: 'never' });
const setRetention = (path: string, ageMs: number): Operation => ({
  kind: 'set-retention',
  path,
  retention: { ageMs },
});

/** Creates a one-day-old file, and world-writable directories with zero retention. */
async function setUp(level?: number) {
  const { world, ann, bob } = await KeyedWorld.ready(level);
  const { state, root } = world;
  await root.must(mkdir(uploads), chmod(uploads, 0o1777), setRetention('/.offshore', 0));
  await root.must(mkdir('/scratch'), chmod('/scratch', 0o777), setRetention('/scratch', 0));
  const index = await ann.must(mkdir(docs), put(file, 'precious'));
  state.age += day;
  const read = async (path: string, at: number): Promise<string> => {
    try {
      const range = { fromPage: 0, pages: 1 };
      const { body } = await state.machine.queries.manifest({ kind: 'path', path }, range, at as LogIndex);
      return body.kind === 'inline' ? Buffer.from(body.bytes).toString() : body.kind;
    } catch (error) {
      if (isOffshoreError(error)) return error.code;
      throw error;
    }
  };
  /** Advances the cluster age by `ms`, prunes all expired history, then reads `path` at index `at`. */
  const readAfter = async (ms: number, path = file, at = index): Promise<string> => {
    state.age += ms;
    await root.must(mkdir('/'));
    const { versions, files } = await state.machine.queries.thinnable(undefined);
    await state.command({ kind: 'thin', versions, files });
    await forget(state);
    return read(path, at);
  };
  return { world, state, root, ann, bob, readAfter, read };
}

type Fixture = Awaited<ReturnType<typeof setUp>>;

async function inoOf({ state }: Fixture, path: string): Promise<Ino> {
  return (await state.machine.queries.stat(path, 'never')).ino;
}

const attempts: Record<string, (fixture: Fixture) => Promise<unknown>> = {
  'moving a tree to the upload staging directory and removing it': ({ ann }) =>
    ann.must(mv(docs, `${uploads}/x`), rm(`${uploads}/x`)),
  'moving a file and overwriting it': ({ ann }) => ann.must(mv(file, '/scratch/f'), put('/scratch/f', 'x'), rm(docs)),
  'removing the directory that it was moved into': ({ ann }) =>
    ann.must(mkdir('/scratch/a/b'), mv(docs, '/scratch/a/b/x'), rm('/scratch/a')),
  'moving it again, out of the moved tree': ({ ann }) =>
    ann.must(mv(docs, '/scratch/x'), mkdir('/scratch/y'), mv('/scratch/x/f', '/scratch/y/f'), rm('/scratch/y')),
  'moving the directory that it was moved into': ({ ann }) =>
    ann.must(
      mkdir('/scratch/a'),
      mkdir('/scratch/b'),
      mv(docs, '/scratch/a/x'),
      mv('/scratch/a', '/scratch/b/a'),
      rm('/scratch/b'),
    ),
  'setting a rule on the moved tree': ({ ann }) =>
    ann.must(mv(docs, '/scratch/x'), setRetention('/scratch/x', 0), rm('/scratch/x/f')),
  'an exchange': ({ ann }) =>
    ann.must(
      put('/scratch/g', 'x'),
      { kind: 'rename', from: '/scratch/g', to: file, replace: 'exchange' },
      rm('/scratch/g'),
    ),
  'several moves in one batch': ({ ann }) =>
    ann.run([mv(docs, '/home/ann/y'), mv('/home/ann/y', '/scratch/x')]).then(() => ann.must(rm('/scratch/x'))),
  'a hard link that outlives the first name': ({ ann }) =>
    ann.must(ln(file, '/scratch/f'), rm(file), put('/scratch/f', 'x'), rm('/scratch/f')),
  'a hard link out of a removed tree': ({ ann }) =>
    ann.must(ln(file, '/scratch/f'), rm(docs), put('/scratch/f', 'x'), rm('/scratch/f')),
  'moving the first of two hard links': ({ ann }) =>
    ann.must(ln(file, `${docs}/g`), mv(file, '/scratch/f'), mv(`${docs}/g`, '/scratch/g'), put('/scratch/f', 'x')),
  'restoring it from the trash to another place': async (fixture) => {
    const ino = await inoOf(fixture, docs);
    await fixture.ann.must(rm(docs), { kind: 'attach', ino, path: '/scratch/x', replace: 'never' }, rm('/scratch/x'));
  },
  'renaming it and reusing the new name, as journals do': ({ ann }) =>
    ann.must(mv(file, `${docs}/g`), rm(`${docs}/g`), put(`${docs}/g`, 'x')),
};

for (const [name, attempt] of Object.entries(attempts)) {
  test(`history survives ${name}, and expires on schedule`, async () => {
    const fixture = await setUp();
    await attempt(fixture);
    assert.is(await fixture.readAfter(7 * day - minute), 'precious');
    assert.is(await fixture.readAfter(2 * minute), 'pruned');
  });
}

test('below format level 5 a move does not preserve retention, for compatibility with older trackers', async () => {
  const { ann, readAfter } = await setUp(4);
  await ann.must(mv(docs, '/scratch/x'), rm('/scratch/x'));
  assert.is(await readAfter(minute), 'pruned');
});

test('history survives undoing a move out of a directory with zero retention', async () => {
  const { ann, readAfter } = await setUp();
  const index = (await ann.must(put('/scratch/g', 'mine'), mv('/scratch/g', `${docs}/g`))) as LogIndex;
  await ann.must({ kind: 'take-back', change: { index, position: 0 }, conflicts: 'refuse' }, rm('/scratch/g'));
  assert.is(await readAfter(day, `${docs}/g`, index), 'mine');
});

test('a longer retention still applies after the file is moved or an ancestor is removed', async () => {
  for (const steps of [[mv(file, '/home/ann/f'), rm('/home/ann/f')], [rm('/home/ann')]]) {
    const { root, readAfter } = await setUp();
    await root.must(setRetention(docs, 90 * day), ...steps);
    assert.is(await readAfter(89 * day), 'precious');
    assert.is(await readAfter(2 * day), 'pruned');
  }
});

test('zero retention applies to files created under it, and to a moved tree once its old retention expires', async () => {
  const { state, ann, readAfter } = await setUp();
  const partIndex = await ann.must(mkdir(`${uploads}/~1`), put(`${uploads}/~1/0`, 'piece'));
  await ann.must(mv(docs, '/scratch/x'), rm(`${uploads}/~1`));
  assert.is(await readAfter(minute, `${uploads}/~1/0`, partIndex), 'pruned');
  await readAfter(7 * day);
  const later = await ann.must(put('/scratch/x/new', 'new'));
  await ann.must(rm('/scratch/x'));
  assert.is(await readAfter(minute, '/scratch/x/new', later), 'pruned');
  await readAfter(8 * day);
  const rows = await state.machine.queries.pinned((view) => view.count(holdsTable, 10));
  assert.ok(rows <= 1, 'only the parent directory may still have a row');
});

test('root can shorten the history of a moved tree with a retention rule or the cluster setting', async () => {
  for (const method of ['rule', 'setting']) {
    const { state, root, ann, readAfter } = await setUp();
    await ann.must(mv(docs, '/scratch/x'), put('/scratch/x/f', 'x'));
    if (method === 'rule') await root.must(setRetention('/scratch/x', 0));
    else await state.command({ kind: 'set-config', setting: { name: 'history-age-ms', value: String(minute) } });
    assert.is(await readAfter(2 * minute), 'pruned');
  }
});

test('a user cannot obtain a zero-retention rule through the system directory', async () => {
  const fixture = await setUp();
  await fixture.ann.must(mkdir(`${uploads}/mine`));
  assert.is(await fixture.ann.code(setRetention(`${uploads}/mine`, 0)), 'permission-denied');
  const { ino, version } = await fixture.state.machine.queries.stat('/.offshore', 'never');
  const copyAs = async (client: KeyedClient, path: string): Promise<unknown> => {
    const [copy] = await client.run([{ kind: 'copy-node', source: { ino, version }, times: 'kept' }]);
    await client.must({ kind: 'attach', ino: (copy?.ok ? copy.ino : 0) as Ino, path, replace: 'never' });
    return (await fixture.state.machine.queries.stat(path, 'never')).retention;
  };
  assert.equal(
    [await copyAs(fixture.ann, '/home/ann/copy'), await copyAs(fixture.root, '/copy')],
    [undefined, { ageMs: 0 }],
  );
});

const floods: Record<string, readonly Operation[]> = {
  overwriting: [put(file, 'x')],
  'renaming over': [put(`${docs}/new`, 'x'), mv(`${docs}/new`, file)],
};

for (const [name, steps] of Object.entries(floods)) {
  test(`${name} a file beyond the version limit prunes only the new versions`, async () => {
    const { root, ann, readAfter, read } = await setUp();
    await ann.must(setRetention(docs, 7 * day));
    const first = await ann.must(...steps);
    for (let round = 0; round <= limits.historyVersionsDefault; round += 1) await ann.run(steps);
    assert.is(await readAfter(minute), 'precious');
    assert.is(await read(file, first), 'pruned');
    await root.must({ kind: 'set-retention', path: docs, retention: { versions: 5 } });
    assert.is(await readAfter(minute), 'pruned', 'root can lower the version limit');
  });
}

test('when disks are full, history is pruned from the user who has the most, and not from others', async () => {
  const { world, state, ann, bob, read } = await setUp();
  const before = state.index;
  await ann.must(rm(docs));
  const junk = Array.from({ length: 20 }, (_, at) => `/home/bob/${at}`);
  for (const path of junk) await bob.must(chunkedFile(path, entriesOf(path), state.index), rm(path));
  const { tracker } = world;
  const duty = new SpaceReclaimer({ ...tracker, log: silentLog });
  for (let round = 0; round < 3; round += 1) {
    await tracker.clock.advance(limits.yieldWaitMsMax);
    for (const seeder of [1, 2, 3]) tracker.beat(seeder, { totalBytes: 20_000, freeBytes: 0 });
    await duty.round(tracker.mustLead(), never);
  }
  const { nodes } = await state.machine.queries.removed({ limit: 100 });
  // 5% of 20,000 bytes, divided between two users, leaves room for five files.
  assert.equal(nodes.map(({ path }) => path).reverse(), [docs, ...junk.slice(-5)]);
  assert.is(await read(file, before), 'precious');
  assert.is(duty.pressure, 'history-gone');
});

test.run();

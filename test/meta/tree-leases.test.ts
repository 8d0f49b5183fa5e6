// Tree leases in the state machine: when they are granted, when they expire, and which changes a holder may flush.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterAge, Ino, LogIndex, WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { GroupedOperation, Operation } from '../../src/model/operation.ts';
import { leasedInos } from '../../src/model/tree-lease.ts';
import { applyEntry } from '../../src/storage/meta/core/apply.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import { Draft } from '../../src/storage/meta/core/draft.ts';
import { fromBytes } from '../../src/storage/meta/core/records/key.ts';
import { allocatorsFact } from '../../src/storage/meta/core/records/records-facts.ts';
import type { TreeLease } from '../../src/storage/meta/core/records/records-leases.ts';
import { isLeased, leasedWorld, mkdir, mustBeConsistent, renewal, flushOf } from './lease-holder.ts';
import { StateRows } from './state-rows.ts';
import { inlineFile, sha256, StateWorld } from './state-world.ts';

const quota = { inodes: 100 };

test('a lease reserves an exclusive range of inode numbers, and a renewal can reserve more', async () => {
  const { world, ann } = await leasedWorld();
  const first = await ann.must({ kind: 'take-lease', path: '/a/t' });
  assert.is(first.version, world.index);
  const other = await world.put('/b/f', 'x');
  assert.is(other.ino, Number(first.ino) + leasedInos);

  const renewed = await ann.must(renewal(world, ann));
  assert.equal([renewed.version, renewed.ino], [first.version, undefined]);
  for (const message of ['a renewal reserves a new range', 'a retry returns the same range']) {
    const more = await ann.must(renewal(world, ann, Number(other.ino) - 1));
    assert.equal([more.version, more.ino], [first.version, Number(other.ino) + 1], message);
  }
  assert.is(world.machine.treeLeases().length, 1);
  await mustBeConsistent(world);
});

test('a holder can reserve only a limited number of unused inode ranges', async () => {
  const { world, ann } = await leasedWorld();
  let { ino } = await ann.must({ kind: 'take-lease', path: '/a/t' });
  for (let ranges = 1; ranges <= limits.leaseInoRangesMax; ranges += 1) {
    assert.type(ino, 'number');
    ({ ino } = await ann.must(renewal(world, ann, Number(ino) + leasedInos - 1)));
  }
  assert.is(ino, undefined);
  assert.is(world.machine.treeLeases()[0]?.numbers.length, limits.leaseInoRangesMax);
  await mustBeConsistent(world);
});

test("a lease is denied if it overlaps another client's lease or is subject to a quota", async () => {
  const { world, ann, bob } = await leasedWorld();
  await ann.take('/a/t');
  for (const path of ['/', '/a', '/a/t', '/a/t/d'])
    assert.is(await bob.code({ kind: 'take-lease', path }), 'locked', path);
  await ann.take('/a/t/d');
  await bob.take('/b');
  await ann.must({ kind: 'drop-lease', top: (await world.machine.queries.stat('/b', 'never')).ino });
  assert.is(world.machine.treeLeases().length, 3, 'only the holder can release a lease');

  await world.mkdir('/q/below');
  await world.must({ kind: 'set-quota', path: '/q', quota });
  for (const path of ['/q', '/q/below']) assert.is(await bob.code({ kind: 'take-lease', path }), 'locked', path);
  await mustBeConsistent(world);
});

test('a lease requires a directory, a path without symbolic links, and a holder id', async () => {
  const { world, ann } = await leasedWorld();
  await world.put('/b/f', 'x');
  await world.must({ kind: 'symlink', path: '/link', target: '/a' });
  const codes = {
    '/b/f': 'not-a-directory',
    '/link': 'not-a-directory',
    '/link/t': 'symlink-in-path',
    '/nothing': 'not-found',
  };
  for (const [path, code] of Object.entries(codes)) assert.is(await ann.code({ kind: 'take-lease', path }), code, path);
  assert.is(await world.code({ kind: 'take-lease', path: '/a' }), 'bad-request');
  assert.is(await world.code({ kind: 'drop-lease', top: 1 as Ino }), 'bad-request');
});

test('the number of leases is limited, and expired leases are evicted at the limit', async () => {
  const { world, ann, bob } = await leasedWorld();
  const paths = Array.from({ length: limits.treeLeasesMax + 1 }, (_, at) => `/b/${at}`);
  for (const path of paths) await world.mkdir(path);
  const results = await ann.send(paths.map((path) => ({ kind: 'take-lease', path })));
  const codes = results.kind === 'batch' ? results.outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.code)) : [];
  assert.equal(codes, [...paths.slice(1).map(() => 'ok'), 'locked']);
  assert.is(await bob.code({ kind: 'take-lease', path: '/a' }), 'locked');
  world.age += 1;
  const [first] = world.machine.treeLeases();
  for (const { top, granted } of world.machine.treeLeases().slice(1))
    await ann.must({ kind: 'renew-lease', top, granted });
  world.age += limits.treeLeaseMs - 1;
  await bob.take('/a');
  const remaining = world.machine.treeLeases();
  assert.equal([remaining.length, remaining.includes(first as TreeLease)], [limits.treeLeasesMax, false]);
  assert.is(remaining.at(-1)?.holder, bob.holder);
  await mustBeConsistent(world);
});

test('flushed changes keep the inode numbers and timestamps that the holder assigned', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const grantedMs = world.wallMs;
  world.wallMs += 5000;
  const flush = {
    ...flushOf(world, [
      [mkdir('/a/t/new'), ino],
      [inlineFile('/a/t/new/f', 'text'), ino + 5],
      [{ kind: 'rename', from: '/a/t/new/f', to: '/a/t/g', replace: 'never' }],
    ]),
  } as Operation & { kind: 'together' };
  const times = [grantedMs + 1000, grantedMs - 1000, grantedMs + 99_000] as WallMillis[];
  const outcome = await ann.must({
    ...flush,
    done: (flush.done ?? []).map((each, at) => ({ ...each, wallMs: times[at] ?? each.wallMs })),
  });
  const { queries } = world.machine;
  const [directory, file] = [await queries.stat('/a/t/new', 'never'), await queries.stat('/a/t/g', 'never')];
  assert.equal([directory.ino, file.ino, file.version], [ino, ino + 5, outcome.index]);
  assert.equal(
    [directory.ctimeMs, file.ctimeMs, directory.mtimeMs],
    [grantedMs + 1000, grantedMs, world.wallMs],
    'timestamps must be clamped between the grant and the current time',
  );
  assert.ok(
    (await queries.log({ limit: 3, each: 'change' })).changes.every(({ wallMs }) => wallMs === world.wallMs),
    'the log must record the commit time',
  );
  await mustBeConsistent(world);
});

test('a whole flush is rejected if an operation reaches outside the tree or removes its root', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  await ann.must(flushOf(world, [[{ kind: 'symlink', path: '/a/t/out', target: '/b' }, ino]]));
  const outside: readonly GroupedOperation[] = [
    mkdir('/b/x'),
    inlineFile('/a/t/out/x', 'x'),
    { kind: 'rename', from: '/a/t/d', to: '/b/d', replace: 'never' },
    { kind: 'remove', path: '/a/t', what: 'tree' },
    { kind: 'set-attributes', path: '/a', change: { mode: 0o700 }, follow: 'never' },
  ];
  for (const operation of outside)
    assert.is(
      await ann.code(flushOf(world, [[mkdir('/a/t/x'), world.index + ino], [operation]])),
      'lease-lost',
      JSON.stringify(operation),
    );
  await world.machine.queries.stat('/a/t/x', 'never').then(
    () => assert.unreachable(),
    () => undefined,
  );
  assert.is(
    await ann.code(
      flushOf(world, [[{ kind: 'set-attributes', path: '/a/t', change: { mode: 0o700 }, follow: 'never' }]]),
    ),
    'ok',
    'a lease covers its root directory',
  );
  await mustBeConsistent(world);
});

test('a failed flush identifies the rejected operation and changes nothing', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const outcome = await ann.run(
    flushOf(world, [[mkdir('/a/t/x'), ino], [{ kind: 'remove', path: '/a/t/none', what: 'file' }]]),
  );
  assert.equal(outcome, { ok: false, code: 'not-found', details: { path: '/a/t/none', refused: 1 } });
  assert.is((await ann.must(flushOf(world, [[mkdir('/a/t/x'), ino]]))).ino, ino, 'the inode is still unused');
});

test('each reserved inode number can be used once, in increasing order, and only by its holder', async () => {
  const { world, ann, bob } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const foreign = await bob.take('/b');
  await ann.must(flushOf(world, [[mkdir('/a/t/1'), ino + 3]]));
  const invalid: readonly (readonly [GroupedOperation, number])[] = [
    [mkdir('/a/t/2'), ino + 3],
    [mkdir('/a/t/2'), ino],
    [mkdir('/a/t/2'), foreign],
    [mkdir('/a/t/2'), 1],
    [mkdir('/a/t/2'), ino + leasedInos],
    // These operations create no inode, or more than one.
    [{ kind: 'remove', path: '/a/t/1', what: 'tree' }, ino + 4],
    [{ kind: 'make-directory', path: '/a/t/2/3', mode: 0o755, parents: 'make' }, ino + 4],
  ];
  for (const each of invalid) assert.is(await ann.code(flushOf(world, [each])), 'bad-request', JSON.stringify(each));
  assert.is(
    (await ann.must(flushOf(world, [[mkdir('/a/t/2')]]))).ino,
    foreign + leasedInos,
    'the trackers allocate an inode number if the holder supplies none',
  );
  await ann.must(flushOf(world, [[mkdir('/a/t/3'), ino + leasedInos - 1]]));
  assert.equal(world.machine.treeLeases().find(({ holder }) => holder === ann.holder)?.numbers, []);
  await mustBeConsistent(world);
});

test('a flush requires a session, and cannot contain an undo, an attach or a quota change', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const { session: _session, ...sessionless } = ann.batch([flushOf(world, [[mkdir('/a/t/x'), ino]])]);
  assert.match(JSON.stringify(await world.command(sessionless)), 'bad-request');
  const forbidden: readonly GroupedOperation[] = [
    { kind: 'take-back', change: { index: 2 as LogIndex, position: 0 }, conflicts: 'refuse' },
    { kind: 'attach', ino: 9 as Ino, path: '/a/t/x', replace: 'never' },
    { kind: 'set-quota', path: '/a/t/d', quota },
  ];
  for (const operation of forbidden)
    assert.is(await ann.code(flushOf(world, [[operation]])), 'bad-request', operation.kind);
});

test('a holder can resume an expired lease if no other client has entered the tree', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const [{ granted } = { granted: 0 }] = world.machine.treeLeases();
  world.age += 5 * limits.treeLeaseMs;
  await world.put('/b/f', 'elsewhere');
  await ann.must(flushOf(world, [[mkdir('/a/t/1'), ino]]));
  world.age += 5 * limits.treeLeaseMs;
  assert.is((await ann.must(renewal(world, ann))).version, granted);
  await ann.must(flushOf(world, [[mkdir('/a/t/2'), ino + 1]]));
  await mustBeConsistent(world);
});

test('other clients are blocked until the expiry of a lease is committed, which is final', async () => {
  const { world, ann, bob } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const renew = renewal(world, ann);
  const expire: Command = { kind: 'expire-leases', tops: world.machine.treeLeases().map(({ top }) => top) };
  const otherWrite = inlineFile('/a/t/theirs', 'x');
  world.age += limits.treeLeaseMs - 1;
  assert.equal(await world.command(expire), { kind: 'counted', accepted: 0, skipped: 1 });
  world.age += 1;
  assert.ok(isLeased(await bob.send([otherWrite])), 'the expiry is not committed yet');
  assert.equal(await world.command(expire), { kind: 'counted', accepted: 1, skipped: 0 });
  await bob.must(otherWrite);
  assert.is(await ann.code(renew), 'lease-lost');
  assert.is(await ann.code(flushOf(world, [[mkdir('/a/t/late'), ino]])), 'lease-lost');
  await ann.take('/a/t');
  assert.is(await ann.code(renew), 'lease-lost', 'a stale renewal must not match the new lease');
  assert.is(await ann.code(flushOf(world, [[mkdir('/a/t/late'), ino]])), 'bad-request', 'stale inode number');
  await mustBeConsistent(world);
});

test('a new lease immediately replaces an expired lease that it overlaps', async () => {
  const { world, ann, bob } = await leasedWorld();
  const ino = await ann.take('/a/t');
  world.age += limits.treeLeaseMs;
  await bob.take('/a');
  assert.is(await ann.code(flushOf(world, [[mkdir('/a/t/late'), ino]])), 'lease-lost');
  assert.equal(
    world.machine.treeLeases().map(({ holder }) => holder),
    [bob.holder],
  );
  await mustBeConsistent(world);
});

test('leases cannot exhaust the inode numbers', async () => {
  const { world, ann } = await leasedWorld();
  const first = await ann.take('/a/t');
  const rows = new Map((await StateRows.of(world.machine)).entries.map(({ key, value }) => [fromBytes(key), value]));
  const draft = new Draft({ get: (key) => rows.get(key) }, 1);
  draft.update(allocatorsFact, 'only', (next) => ({ ...next, ino: limits.leasedInoMax + 1 }));
  const commands = [
    ann.batch([{ kind: 'take-lease', path: '/b' }, renewal(world, ann, first + leasedInos), mkdir('/a/x')]),
  ];
  const entry = { wallMs: world.wallMs as WallMillis, clusterAge: world.age as ClusterAge, commands };
  const steps = applyEntry(draft, { index: (world.index + 1) as LogIndex, entry }, sha256);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const [result] = step.value;
  assert.equal(
    result?.kind === 'batch' && result.outcomes.map((outcome) => (outcome.ok ? outcome.ino : outcome.code)),
    ['locked', undefined, limits.leasedInoMax + 1],
  );
});

test('a delayed flush that its client has abandoned is not applied under the next lease', async () => {
  const { world, ann } = await leasedWorld();
  await ann.take('/a/t');
  const late = ann.batch([flushOf(world, [[{ kind: 'remove', path: '/a/t/d', what: 'tree' }]])]);
  ann.sequence += 1;
  world.age += limits.treeLeaseMs;
  await ann.take('/a/t');
  assert.match(JSON.stringify(await world.command(late)), 'outcome-unknown');
  assert.is((await world.machine.queries.stat('/a/t/d', 'never')).kind, 'directory');
});

test('a recalled lease expires after a fixed time, however often it is renewed', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const tops = world.machine.treeLeases().map(({ top }) => top);
  const recall: Command = { kind: 'recall-leases', tops };
  assert.equal(await world.command(recall), { kind: 'counted', accepted: 1, skipped: 0 });
  const recalledAge = world.age;
  world.age += 1000;
  assert.equal(await world.command(recall), { kind: 'counted', accepted: 0, skipped: 1 }, 'already recalled');
  const expire: Command = { kind: 'expire-leases', tops };
  for (let at = 0; world.age < recalledAge + limits.treeRecallMs - 5000; at += 1) {
    world.age += 5000;
    await ann.must(at % 2 === 0 ? renewal(world, ann) : flushOf(world, [[mkdir(`/a/t/${at}`), ino + at]]));
    assert.equal(await world.command(expire), { kind: 'counted', accepted: 0, skipped: 1 });
  }
  world.age = recalledAge + limits.treeRecallMs;
  await ann.must(renewal(world, ann));
  assert.equal(await world.command(expire), { kind: 'counted', accepted: 1, skipped: 0 });
  assert.equal(world.machine.treeLeases(), []);
  await mustBeConsistent(world);
});

test('a holder cannot take an overlapping lease until its recalled lease is released or has expired', async () => {
  const { world, ann } = await leasedWorld();
  await ann.take('/a/t');
  const [{ top } = { top: 0 as Ino }] = world.machine.treeLeases();
  await world.command({ kind: 'recall-leases', tops: [top] });
  const recalled = world.machine.treeLeases();
  for (const path of ['/a', '/a/t', '/a/t/d'])
    assert.is(await ann.code({ kind: 'take-lease', path }), 'locked', `must not reset the recall: ${path}`);
  assert.equal(world.machine.treeLeases(), recalled);
  await ann.take('/b');
  await ann.must({ kind: 'drop-lease', top });
  await ann.take('/a/t');
  await world.command({ kind: 'recall-leases', tops: [top] });
  world.age += limits.treeLeaseMs;
  await ann.take('/a/t');
  assert.is(world.machine.treeLeases().at(-1)?.recalled, undefined, 'an expired lease must be replaced');
  await mustBeConsistent(world);
});

test('a state that is restored from a backup has no leases', async () => {
  const { world, ann } = await leasedWorld();
  const ino = await ann.take('/a/t');
  await world.command({ kind: 'restored', from: (world.index - 1) as LogIndex });
  assert.is(await ann.code(flushOf(world, [[mkdir('/a/t/x'), ino]])), 'lease-lost');
  assert.equal(world.machine.treeLeases(), []);
});

test('leases are rejected below format level 3', async () => {
  const world = await StateWorld.ready(1, 2);
  const refused = await world.do({ kind: 'take-lease', path: '/' });
  assert.equal(refused, { ok: false, code: 'version-unsupported', details: { level: 2, needed: 3 } });
  assert.match(JSON.stringify(await world.command({ kind: 'recall-leases', tops: [] })), 'version-unsupported');
});

test('leases survive a restart of the tracker', async () => {
  const { world, ann } = await leasedWorld();
  await ann.take('/a/t');
  const before = world.machine.treeLeases();
  await world.restart();
  assert.equal(world.machine.treeLeases(), before);
});

test.run();

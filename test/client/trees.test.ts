// The client side of tree leases: renewal, recall, inode allocation and exactly-once flushes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { TreeLeaseHandle } from '../../src/client/tree-leases.ts';
import type { GroupedOperation } from '../../src/model/operation.ts';
import { leasedInos } from '../../src/model/tree-lease.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { type FakeWorld, fakeWorld, patternBytes, readAll } from '../support/fake-client.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';

const trackers = ['tracker-1', 'tracker-2', 'tracker-3'];
const { signal } = new AbortController();

async function worldWithTree(options: Parameters<typeof fakeWorld>[0] = {}): Promise<FakeWorld> {
  const world = fakeWorld(options);
  world.cluster.tracker.level = 3;
  const operations = ['/t', '/u'].map((path) => makeDirectory(path));
  await world.drive(world.files.run(operations, { signal }));
  return world;
}

async function takeLease(world: FakeWorld, path = '/t'): Promise<TreeLeaseHandle> {
  const tree = await world.drive(world.files.trees.take(path, signal));
  if (tree === undefined) throw new Error(`no lease on ${path}`);
  return tree;
}

/** Advances the clock in small steps, so that requests make progress in between. */
async function advance(world: FakeWorld, ms: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 50) await world.clock.advance(50);
}

function makeDirectory(path: string): GroupedOperation {
  return { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' };
}

function transactionCount(world: FakeWorld): number {
  return world.cluster.tracker.ran.filter(({ kind }) => kind === 'together').length;
}

test('a client sends its holder id from its first lease on, and takes no lease below format level 3', async () => {
  const world = await worldWithTree();
  const holderIds = new Set<string | undefined>();
  world.cluster.intercept(({ headers }) => {
    holderIds.add(headers[headerNames.holder]);
    return undefined;
  });
  await world.drive(world.files.stat('/t', 'never', signal));
  assert.equal([...holderIds], [undefined]);
  const tree = await takeLease(world);
  assert.is(tree.top, (await world.drive(world.files.stat('/t', 'never', signal))).ino);
  await takeLease(world, '/u');
  assert.is(holderIds.size, 2);
  assert.match([...holderIds][1] ?? '', /^[0-9a-f]{32}$/);
  await world.drive(world.files.close());

  const older = fakeWorld();
  assert.is(await older.drive(older.files.trees.take('/', signal)), undefined);
  assert.is(older.cluster.count('POST /v1/batch'), 0);
});

test('a disconnected holder pauses before its lease can expire, and resumes if it still has the lease', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  await advance(world, 3 * limits.treeLeaseMs);
  assert.is(tree.isSilent, false);
  for (const name of trackers) world.cluster.hang(name);
  await advance(world, limits.treeLeaseMs - limits.treeRenewMs - 2 * limits.treeLeaseMarginMs);
  assert.is(tree.isSilent, false);
  await advance(world, limits.treeRenewMs + limits.treeLeaseMarginMs);
  assert.is(tree.isSilent, true);
  let waiting = 2;
  const waits = [tree.heard(signal), tree.nextIno(signal)].map((each) =>
    each.then(() => {
      waiting -= 1;
    }),
  );
  await advance(world, 10 * limits.treeLeaseMs);
  assert.equal([waiting, tree.lost.aborted], [2, false]);
  for (const name of trackers) world.cluster.revive(name);
  await world.drive(Promise.all(waits));
  assert.equal([tree.isSilent, tree.lost.aborted], [false, false]);
  await world.drive(tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal));
});

test('a holder whose lease expired while it was disconnected gets `lease-lost`', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  for (const name of trackers) world.cluster.hang(name);
  await advance(world, limits.treeLeaseMs);
  const waiting = Promise.all([
    assertRejects(tree.heard(signal), 'lease-lost'),
    assertRejects(tree.nextIno(signal), 'lease-lost'),
  ]);
  world.cluster.tracker.namespace.leases.clear();
  for (const name of trackers) world.cluster.revive(name);
  await world.drive(waiting);
  assert.is(tree.lost.aborted, true);
  await assertRejects(tree.heard(signal), 'lease-lost');
  await assertRejects(tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal), 'lease-lost');
});

test('after the machine wakes from sleep, a holder pauses until it has reached the trackers', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  world.clock.jumpWall(limits.treeLeaseMs);
  assert.is(tree.isSilent, true);
  await world.drive(tree.heard(signal));
  assert.is(tree.isSilent, false);
});

test("operations blocked by another client's lease do not block renewals or flushes", async () => {
  const world = await worldWithTree({ timeoutMs: 10 * limits.treeLeaseMs });
  const other = world.another();
  const [tree, otherLease] = [await takeLease(world), await world.drive(other.trees.take('/u', signal))];
  const waiting = Array.from({ length: limits.sessionSequencesMax }, (_, i) =>
    world.files.run([makeDirectory(`/u/${i}`)], { signal }),
  );
  await advance(world, 2 * limits.treeLeaseMs);
  assert.is(tree.isSilent, false);
  await world.drive(tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal));
  await world.drive(Promise.all([otherLease?.release(), ...waiting]));
});

test('a read by another client recalls the lease and waits for the flush', async () => {
  const world = await worldWithTree();
  const other = world.another();
  const tree = await takeLease(world);
  const ino = await world.drive(tree.nextIno(signal));
  const reading = other.stat('/t/a', 'never', signal);
  await advance(world, 1000);
  assert.is(tree.recalled.aborted, true);
  const version = await world.drive(tree.tell([makeDirectory('/t/a')], [{ wallMs: 77 as WallMillis, ino }], signal));
  await world.drive(tree.release());
  const found = await world.drive(reading);
  assert.equal([found.ino, found.version, found.mtimeMs], [ino, version, 77]);
  assert.is(tree.lost.aborted, false);
  const nextLease = await world.drive(other.trees.take('/t', signal));
  assert.ok(nextLease !== undefined);
  assert.is(await world.drive(world.files.trees.take('/t', signal)), undefined, 'another client holds the lease');
  await world.drive(Promise.all([world.files.close(), other.close()]));
});

test('a flush is applied exactly once, despite lost responses and an outage longer than the request timeout', async () => {
  const world = await worldWithTree({ timeoutMs: 1000 });
  const tree = await takeLease(world);
  world.cluster.loseAnswers('POST /v1/batch', 2);
  await world.drive(tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal));
  assert.is(transactionCount(world), 1);
  for (const name of trackers) world.cluster.hang(name);
  const flushing = tree.tell([makeDirectory('/t/b')], [{ wallMs: 1 as WallMillis }], signal);
  // An early rejection must fail this test below, not crash the process as an unhandled rejection.
  flushing.catch(() => undefined);
  await advance(world, 4000);
  for (const name of trackers) world.cluster.revive(name);
  world.cluster.elect('tracker-2');
  await world.drive(flushing);
  assert.equal([transactionCount(world), tree.lost.aborted], [2, false]);
  await world.drive(
    assertRejects(
      tree.tell(
        [makeDirectory('/t/c'), makeDirectory('/t/a')],
        [1, 2].map((ms) => ({ wallMs: ms as WallMillis })),
        signal,
      ),
      'exists',
    ),
  );
  await world.drive(assertRejects(world.files.stat('/t/c', 'never', signal), 'not-found'));
});

test('a flush that starts during an outage gets a definite result afterwards', async () => {
  for (const isExpired of [false, true]) {
    const world = await worldWithTree();
    const tree = await takeLease(world);
    for (const name of trackers) world.cluster.hang(name);
    const flushing = tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal);
    flushing.catch(() => undefined);
    await advance(world, limits.treeLeaseMs);
    if (isExpired) world.cluster.tracker.namespace.leases.clear();
    for (const name of trackers) world.cluster.revive(name);
    if (isExpired) await world.drive(assertRejects(flushing, 'lease-lost'));
    else assert.is(typeof (await world.drive(flushing)), 'number');
    await world.drive(tree.release());
    assert.equal([...world.cluster.tracker.namespace.leases], []);
  }
});

test('taking a lease again does not block while its release waits for unreachable trackers', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  for (const name of trackers) world.cluster.hang(name);
  const released = tree.release();
  assert.is(await world.drive(world.files.trees.take('/t', signal)), undefined);
  for (const name of trackers) world.cluster.revive(name);
  await world.drive(released);
});

test('closing a client stops the retries of a flush', async () => {
  const world = await worldWithTree({ timeoutMs: 1000 });
  const tree = await takeLease(world);
  for (const name of trackers) world.cluster.hang(name);
  const flushing = assertRejects(
    tree.tell([makeDirectory('/t/a')], [{ wallMs: 1 as WallMillis }], signal),
    'outcome-unknown',
  );
  await advance(world, 3000);
  await world.drive(world.files.close());
  await world.drive(flushing);
});

test('a renewal does not reacquire an expired lease', async () => {
  const world = await worldWithTree();
  const { leases } = world.cluster.tracker.namespace;
  const tree = await takeLease(world);
  world.cluster.intercept(({ path }) => (path.startsWith('/v1/lease') ? new Promise(() => undefined) : undefined));
  leases.clear();
  await advance(world, 2 * limits.treeRenewMs);
  assert.equal([tree.lost.aborted, leases.size], [true, 0]);
});

test('inode numbers increase, and are reserved before they are needed', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  let last = 0 as Ino;
  for (let round = 0; round < 6; round += 1) {
    let eventLoopTurns = 0;
    setImmediate(() => {
      eventLoopTurns += 1;
    });
    for (let i = 0; i < leasedInos / 2 - 1000; i += 1) {
      const ino = await tree.nextIno(signal);
      assert.ok(ino > last);
      last = ino;
    }
    assert.is(eventLoopTurns, 0, 'no allocation may wait for a response');
    await advance(world, 1000);
  }
  await world.drive(tree.release());
});

test('a client cannot lease a tree twice, but can lease it again as soon as it has released it', async () => {
  const world = await worldWithTree();
  const tree = await takeLease(world);
  await world.drive(assertRejects(world.files.trees.take('/t', signal), 'busy'));
  const released = tree.release();
  const again = await takeLease(world);
  await released;
  await advance(world, 2 * limits.treeRenewMs);
  assert.is(again.lost.aborted, false);
  await world.drive(assertRejects(world.files.trees.take('/nothing', signal), 'not-found'));
  await world.drive(world.files.close());
  assert.is(world.cluster.tracker.namespace.leases.size, 0, 'closing a client must release its leases');
});

test('the in-memory test double handles leases as the real client does', async () => {
  const world = fakeWorld();
  world.cluster.tracker.level = 3;
  const memory = new MemoryRemoteFiles();
  memory.level = 3;
  for (const files of [world.files, memory]) {
    await world.drive(files.run([makeDirectory('/t')], { signal }));
    const tree = await world.drive(files.trees.take('/t', signal));
    if (tree === undefined) throw new Error('no lease');
    assert.is(tree.top, (await world.drive(files.stat('/t', 'never', signal))).ino);
    const bytes = patternBytes(2000);
    const [content] = await world.drive(files.contents.storeSmall([{ path: '/t/d/f', bytes }], signal));
    if (content === undefined) throw new Error('no content');
    const inos = [await tree.nextIno(signal), await tree.nextIno(signal)];
    const publish = { kind: 'publish', path: '/t/d/f', content, attributes: {}, parents: 'must-exist' } as const;
    const done = inos.map((ino, at) => ({ ino, wallMs: (100 + at) as WallMillis }));
    const version = await world.drive(tree.tell([makeDirectory('/t/d'), publish], done, signal));
    const nodes = [
      await world.drive(files.stat('/t/d', 'never', signal)),
      await world.drive(files.stat('/t/d/f', 'never', signal)),
    ];
    assert.equal(
      nodes.map((node) => [node.ino, node.version, node.mtimeMs]),
      [
        [inos[0], version, 101],
        [inos[1], version, 101],
      ],
    );
    assert.equal(Buffer.from(await world.drive(readAll(files, '/t/d/f'))), Buffer.from(bytes));
    const again = tree.tell([makeDirectory('/t/e'), makeDirectory('/t/d')], done, signal);
    await world.drive(assertRejects(again, 'exists'));
    await world.drive(assertRejects(files.stat('/t/e', 'never', signal), 'not-found'));
    await world.drive(assertRejects(tree.tell([makeDirectory('/elsewhere')], done.slice(1), signal), 'lease-lost'));
    await world.drive(tree.release());
  }
});

test.run();

// Per-user shares of the resources in the replicated state and on a tracker. One user takes as much as possible, and
// another user's ordinary request must still be served.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sleep } from '../../src/async/sleep.ts';
import type { Ino } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { partsOf } from '../../src/base/parts.ts';
import type { Operation } from '../../src/model/operation.ts';
import { silentLog } from '../../src/observe/log.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { mountBatchApi } from '../../src/roles/tracker/api/batch.ts';
import { mountFindApi } from '../../src/roles/tracker/api/find.ts';
import { mountLeaseApi } from '../../src/roles/tracker/api/lease.ts';
import { mountNamespaceApi } from '../../src/roles/tracker/api/namespace.ts';
import { mountWatchApi } from '../../src/roles/tracker/api/watch.ts';
import { Expiry } from '../../src/roles/tracker/duties/expire.ts';
import { createApi } from '../../src/roles/http/api.ts';
import type { Gate } from '../../src/roles/http/gate.ts';
import { claimCountTable, claimTable } from '../../src/storage/meta/core/claims/claims.ts';
import { sessionTable } from '../../src/storage/meta/core/records/records-cluster.ts';
import { editLocks } from '../../src/storage/meta/query-edit-locks.ts';
import { chmod, type KeyedClient, KeyedWorld, mkdir, put } from '../meta/keyed-world.ts';
import { clusterId } from '../meta/state-world.ts';
import { InProcessNetwork } from '../support/in-process-send.ts';
import { settle } from '../support/manual-clock.ts';
import { never } from '../support/seeder-world.ts';

const idOf = (number: number): string => number.toString(16).padStart(32, '0');
const range = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at);

function lock(path: string, owner: number, mode: 'exclusive' | 'shared' = 'exclusive'): Operation {
  return { kind: 'take-lock', path, owner: idOf(owner), mode };
}

function davLock(path: string, token: number, mode: 'exclusive' | 'shared' = 'exclusive'): Operation {
  const step = { kind: 'take', token: idOf(token), mode, depth: 'tree', lastsMs: 60_000, note: '' } as const;
  return { kind: 'edit-lock', path, step };
}

function davWrite(path: string): Operation {
  return { kind: 'edit-lock', path, step: { kind: 'heed', change: 'node', tokens: [] } };
}

/** Runs the operations, and returns how many succeeded. */
async function countAccepted(client: KeyedClient, operations: readonly Operation[]): Promise<number> {
  let accepted = 0;
  for (const part of partsOf(operations, limits.entryCommandsMax))
    accepted += (await client.run(part)).filter(({ ok }) => ok).length;
  return accepted;
}

async function expire({ state, tracker }: KeyedWorld): Promise<void> {
  const proposer = { one: async (command: never) => ({ index: state.index, results: await state.command(command) }) };
  await new Expiry({ raft: tracker.raft, proposer }).round(tracker.mustLead(), never);
}

/** Serves a tracker's routes with stub authentication that trusts the `x-client` header. Returns a request function. */
function routesOf({ tracker }: KeyedWorld, clients: readonly KeyedClient[]) {
  const gate: Gate = {
    isClosed: () => true,
    authenticate: ({ header }) => {
      const { user, by } = clients[Number(header('x-client'))] as KeyedClient;
      return { parties: ['user'], user, by };
    },
  };
  const onBug = (error: Error): void => assert.unreachable(error.message);
  const app = createApi({
    log: silentLog,
    clock: tracker.clock,
    metrics: noMetrics,
    cluster: () => clusterId,
    gate,
    onBug,
  });
  mountBatchApi(app, tracker);
  mountWatchApi(app, tracker);
  mountFindApi(app, tracker);
  mountLeaseApi(app, tracker);
  mountNamespaceApi(app, {
    ...tracker,
    bundled: { read: () => Promise.reject(new Error('unexpected bundle read')), readMany: async () => new Map() },
  });
  const network = new InProcessNetwork();
  network.connect('http://t1', app);
  return async (client: KeyedClient, method: 'GET' | 'POST', path: string): Promise<number> => {
    const headers = {
      'x-client': String(clients.indexOf(client)),
      [headerNames.holder]: client.holder,
      'content-type': 'application/json',
    };
    const body = method === 'POST' ? [Buffer.from('{}')] : [];
    // Use a new signal each time, because thousands of requests would exceed the listener limit of a shared signal.
    const { signal } = new AbortController();
    return (await network.send({ to: 'http://t1', method, path, headers, body }, signal)).status;
  };
}

/**
 * Sends `count` requests, and returns once each is waiting or rejected. `statuses` resolves to the distinct status
 * codes.
 */
async function flood(count: number, send: () => Promise<number>): Promise<{ readonly statuses: Promise<number[]> }> {
  const responses = range(count).map(send);
  await settle();
  return { statuses: Promise.all(responses).then((all) => [...new Set(all)].sort()) };
}

test('sessions: a key that fills the table does not block other users or keys, and revoking it frees its sessions', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const { state } = world;
  const reader = await world.key('bob', ['read', 'list']);
  const first = await state.command({ kind: 'register-session', user: ann.by.id });
  const registration = { kind: 'register-session', user: reader.by.id } as const;
  for (const part of partsOf(range(limits.sessionsMax), 1000)) await state.entry(part.map(() => registration));
  const request = routesOf(world, [ann, bob, reader]);
  const register = (client: KeyedClient): Promise<number> => request(client, 'POST', '/v1/sessions');
  assert.equal([await register(reader), await register(bob), await register(ann)], [503, 200, 200]);
  assert.ok(
    first.kind === 'session' && state.machine.rows.get(sessionTable, first.session),
    'the oldest session must not be evicted',
  );
  await world.revoke(reader);
  await expire(world);
  assert.is((await state.machine.queries.totals()).sessions, 3);
});

const resources = {
  locks: { perUser: limits.locksPerUserMax, acquire: (user: string, at: number) => lock(`/home/${user}/${at}`, 1) },
  'WebDAV locks': {
    perUser: limits.editLockClaimsPerUserMax,
    acquire: (user: string, at: number) => davLock(`/home/${user}/${at % 400}`, at, 'shared'),
  },
  'upload sessions': {
    perUser: limits.uploadSessionsMax,
    acquire: (_user: string, at: number): Operation => ({ kind: 'open-upload', upload: idOf(at) }),
  },
};

for (const [name, { perUser, acquire }] of Object.entries(resources)) {
  test(`${name}: a key is limited to its share, and revoking it frees the share`, async () => {
    const { world, ann, bob } = await KeyedWorld.ready();
    await countAccepted(
      bob,
      range(400).map((at) => put(`/home/bob/${at}`, '')),
    );
    await ann.must(put('/home/ann/0', ''));
    assert.is(
      await countAccepted(
        bob,
        range(perUser / 4 + 1).map((at) => acquire('bob', at)),
      ),
      perUser / 4,
    );
    assert.is(await ann.code(acquire('ann', 400_000)), 'ok');
    assert.is(await (await world.key('bob')).code(acquire('bob', 100_000)), 'ok');
    await world.revoke(bob);
    await expire(world);
    assert.is(await world.state.machine.queries.pinned((view) => view.count(claimTable, perUser)), 2);
  });
}

test("upload sessions: a user's links cannot lock out that user, and a user's keys cannot lock out another user", async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const { acquire, perUser } = resources['upload sessions'];
  const accepted: number[] = [];
  const links = [await world.uploadLink(ann), await world.uploadLink(ann), await world.uploadLink(ann)];
  for (const [at, client] of [...links, ann, await world.key('ann'), await world.key('ann')].entries())
    accepted.push(
      await countAccepted(
        client,
        range(at % 3 === 2 ? 1 : perUser / 4, at * 10_000).map((each) => acquire('ann', each)),
      ),
    );
  assert.equal(accepted, [perUser / 4, perUser / 4, 0, perUser / 4, perUser / 4, 0]);
  assert.is(await bob.code(acquire('bob', 100_000)), 'ok');
});

test('releasing locks and uploads leaves no claims behind, even if they were acquired at format level 4', async () => {
  const { world, ann } = await KeyedWorld.ready(4);
  const takeAll = (at: number): Promise<number> =>
    ann.must(lock('/home/ann', at, 'shared'), davLock('/home/ann/f', at, 'shared'), {
      kind: 'open-upload',
      upload: idOf(at),
    });
  await ann.must(put('/home/ann/f', ''));
  await takeAll(1);
  await world.state.command({ kind: 'raise-level', level: 5 });
  await takeAll(2);
  await takeAll(2);
  for (const id of [1, 2].map(idOf))
    await ann.must(
      { kind: 'drop-lock', path: '/home/ann', owner: id },
      { kind: 'edit-lock', path: '/home/ann/f', step: { kind: 'drop', token: id } },
      { kind: 'close-upload', upload: id },
    );
  const counts = await world.state.machine.queries.pinned((view) =>
    Promise.all([claimTable, claimCountTable].map((table) => view.count(table, 9))),
  );
  assert.equal(counts, [0, 0]);
});

test('shared locks: one user cannot take all holder slots', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  await world.root.must(put('/a', ''), put('/b', ''), chmod('/b', 0o666));
  for (const [path, acquire] of [
    ['/a', lock],
    ['/b', davLock],
  ] as const) {
    assert.is(
      await countAccepted(
        bob,
        range(200).map((at) => acquire(path, at, 'shared')),
      ),
      limits.lockHoldersMax,
    );
    assert.is(await ann.code(acquire(path, 999, 'shared')), 'ok');
  }
});

test('a lock blocks WebDAV writes only where its holder has write permission', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  await world.root.must(mkdir('/tmp'), chmod('/tmp', 0o1777));
  await ann.must(mkdir('/tmp/private'), put('/tmp/private/f', ''), put('/tmp/team', ''), chmod('/tmp/team', 0o666));
  await bob.must(davLock('/tmp', 1), lock('/tmp/private/f', 1));
  const visibleLocks = async (path: string): Promise<number> =>
    (await world.state.machine.queries.pinned((view) => editLocks(view, path, world.now()))).length;
  for (const path of ['/tmp/private/f', '/tmp/private/new'])
    assert.equal([await ann.code(davWrite(path)), await visibleLocks(path)], ['ok', 0]);
  assert.is(await ann.code(davLock('/tmp/private', 2)), 'ok');
  for (const path of ['/tmp/team', '/tmp/new'])
    assert.equal([await ann.code(davWrite(path)), await visibleLocks(path)], ['locked', 1]);
});

test("a lock taken with a read-only key does not block the same user's WebDAV writes", async () => {
  const { world, ann } = await KeyedWorld.ready();
  await ann.must(put('/home/ann/f', ''));
  await (await world.key('ann', ['read', 'list'])).must(lock('/home/ann/f', 1, 'shared'));
  assert.is(await ann.code(davWrite('/home/ann/f')), 'ok');
  await ann.must(lock('/home/ann/f', 2, 'shared'));
  assert.is(await ann.code(davWrite('/home/ann/f')), 'locked');
});

test('the locks of a revoked key stop being enforced immediately', async () => {
  const { world, ann } = await KeyedWorld.ready();
  const stolen = await world.key('ann');
  await stolen.must(put('/home/ann/f', ''), davLock('/home/ann/f', 1), lock('/home/ann/job', 1));
  const codes = async (): Promise<string[]> => [
    await ann.code(davWrite('/home/ann/f')),
    await ann.code(lock('/home/ann/job', 2)),
  ];
  assert.equal(await codes(), ['locked', 'locked']);
  await world.revoke(stolen);
  assert.equal(await codes(), ['ok', 'ok']);
});

test('leases on trees: a user is limited to three quarters, and cannot lease a shared sticky directory', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  await world.root.must(mkdir('/tmp'), chmod('/tmp', 0o1777));
  assert.is(await bob.code({ kind: 'take-lease', path: '/tmp' }), 'locked');
  const paths = range(limits.treeLeasesMax).map((at) => `/home/bob/${at}`);
  await countAccepted(
    bob,
    paths.map((path) => mkdir(path)),
  );
  assert.is(
    await countAccepted(
      bob,
      paths.map((path) => ({ kind: 'take-lease', path })),
    ),
    0.75 * limits.treeLeasesMax,
  );
  assert.is(await ann.code({ kind: 'take-lease', path: '/home/ann' }), 'ok');
});

test('leases on trees: a thousand quotas in another tree do not prevent a lease', async () => {
  const { world } = await KeyedWorld.ready();
  const { queries } = world.state.machine;
  const paths = range(limits.leaseQuotasMax).map((at) => `/home/bob/a/${at}`);
  await countAccepted(
    world.root,
    paths.flatMap((path): Operation[] => [mkdir(path), { kind: 'set-quota', path, quota: { bytes: 1 } }]),
  );
  const isBounded = async (path: string): Promise<boolean> =>
    queries.isBoundedBelow((await queries.stat(path, 'never')).ino as Ino);
  assert.equal([await isBounded('/home/ann'), await isBounded('/home/bob')], [false, true]);
});

test('snapshots: an operator is limited to three quarters, so root can still create a snapshot', async () => {
  const { world } = await KeyedWorld.ready();
  const operator = await world.user('olga', ['operators']);
  const snapshots = range(limits.snapshotsMax).map((at): Operation => ({ kind: 'make-snapshot', name: `s${at}` }));
  assert.is(await countAccepted(operator, snapshots), 0.75 * limits.snapshotsMax);
  assert.is(await world.root.code({ kind: 'make-snapshot', name: 'mine' }), 'ok');
});

test("watches: a key cannot take all of its user's slots, and a user cannot take all of the tracker's slots", async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const other = await world.key('bob');
  const request = routesOf(world, [ann, bob, other]);
  const watches: Promise<number>[] = [];
  /** Starts `count` watches, and returns how many were accepted and are waiting for changes. */
  const watch = async (client: KeyedClient, count: number): Promise<number> => {
    let refused = 0;
    for (const _ of range(count))
      watches.push(
        request(client, 'GET', `/v1/watch?path=/&after=${world.state.index}`).finally(() => {
          refused += 1;
        }),
      );
    await settle();
    return count - refused;
  };
  assert.equal([await watch(bob, limits.watchersMax), await watch(other, 200), await watch(ann, 10)], [1000, 125, 10]);
  await world.tracker.clock.advance(limits.watchMs + limits.tickMs);
  assert.is((await Promise.all(watches)).filter((status) => status === 200).length, 1135);
});

test('searches: a user with many keys cannot take all slots', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const keys = [bob, await world.key('bob'), await world.key('bob'), await world.key('bob'), await world.key('bob')];
  const request = routesOf(world, [ann, ...keys]);
  const query = encodeURIComponent(JSON.stringify({ test: { kind: 'always' }, shownAs: '.' }));
  const find = (client: KeyedClient): Promise<number> =>
    request(client, 'GET', `/v1/find?path=/home/${client.user}&question=${query}`);
  // Stall the reads, so that each search keeps its slot.
  const { queries } = world.state.machine;
  const pinned = queries.pinned.bind(queries);
  queries.pinned = (read) => sleep(1, world.tracker.clock, never).then(() => pinned(read));
  const greedy = [];
  for (const key of keys) greedy.push(await flood(limits.searchesMax, () => find(key)));
  const modest = await flood(5, () => find(ann));
  queries.pinned = pinned;
  await world.tracker.clock.advance(1);
  assert.equal([await greedy[0]?.statuses, await modest.statuses], [[200, 503], [200]]);
  assert.is(await find(bob), 200);
});

test('lease watches: one user cannot take all slots', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const request = routesOf(world, [ann, bob]);
  const watch = async (client: KeyedClient, count: number) => {
    const path = `/home/${client.user}`;
    await client.must({ kind: 'take-lease', path });
    const { ino } = await world.state.machine.queries.stat(path, 'never');
    return flood(count, () => request(client, 'GET', `/v1/lease?top=${ino}`));
  };
  const [greedy, modest] = [await watch(bob, limits.watchersMax), await watch(ann, 10)];
  await world.tracker.clock.advance(limits.watchMs + limits.tickMs);
  assert.equal([await greedy.statuses, await modest.statuses], [[200, 503], [200]]);
});

test('requests waiting for a lease: one user cannot take all slots', async () => {
  const { world, ann, bob } = await KeyedWorld.ready();
  const holder = await world.user('cy');
  await holder.must({ kind: 'take-lease', path: '/home/cy' }, put('/home/cy/f', ''));
  const request = routesOf(world, [ann, bob]);
  const wait = (client: KeyedClient, count: number) =>
    flood(count, () => request(client, 'GET', '/v1/node?path=/home/cy/f'));
  const [greedy, modest] = [await wait(bob, limits.leaseWaitersMax), await wait(ann, 10)];
  for (const { top } of world.state.machine.treeLeases()) await holder.must({ kind: 'drop-lease', top });
  world.tracker.wakeUps.recheck();
  assert.equal([await greedy.statuses, await modest.statuses], [[200, 503], [200]]);
});

test.run();

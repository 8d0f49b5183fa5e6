// Journals in the metadata state machine: authorization, size limits, and sealing a lease that has records.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { Operation, OperationId } from '../../src/model/operation.ts';
import { sessionOwner } from '../../src/storage/meta/core/access/batch-user.ts';
import type { BatchCommand } from '../../src/storage/meta/core/command.ts';
import { isSealed, type TreeLease } from '../../src/storage/meta/core/records/records-leases.ts';
import { mv } from '../meta/access/access-world.ts';
import { chmod, KeyedWorld, put } from '../meta/keyed-world.ts';
import { flushOf, isLeased, leasedWorld, LeaseHolder, mkdir, mustBeConsistent } from '../meta/lease-holder.ts';
import { StateWorld } from '../meta/state-world.ts';

const leaseOf = (world: StateWorld) => world.machine.treeLeases()[0] as TreeLease;

async function append(world: StateWorld, path?: string, bytes = 10): Promise<Operation> {
  const { top, granted } = leaseOf(world);
  const operation = { kind: 'journal', top, granted, record: new Uint8Array(bytes) } as const;
  if (path === undefined) return operation;
  const { ino, version } = await world.machine.queries.stat(path, 'never');
  return { ...operation, file: { path, ino, version } };
}

async function expire(world: StateWorld): Promise<void> {
  world.age += limits.treeLeaseMs;
  await world.command({ kind: 'expire-leases', tops: [leaseOf(world).top] });
}

async function codeOf(
  world: StateWorld,
  identity: Omit<BatchCommand, 'kind' | 'operation' | 'operations'>,
  each: Operation,
) {
  const operation = 'f'.repeat(32) as OperationId;
  const result = await world.command({ kind: 'batch', operation, ...identity, operations: [each] });
  const outcome = result.kind === 'batch' ? result.outcomes[0] : result;
  return outcome !== undefined && 'code' in outcome ? outcome.code : 'ok';
}

const terminations = {
  expires: expire,
  'is released': (world: StateWorld, ann: LeaseHolder) => ann.must({ kind: 'drop-lease', top: leaseOf(world).top }),
  'is in a restored backup': (world: StateWorld) => world.command({ kind: 'restored', from: world.index as LogIndex }),
};

for (const [description, terminate] of Object.entries(terminations)) {
  test(`if a lease with records ${description}, all clients are blocked until the journal is replayed exactly once`, async () => {
    const { world, ann, bob } = await leasedWorld();
    await ann.take('/a/t');
    const record = await append(world);
    await ann.must(record);
    await ann.take('/a');
    await terminate(world, ann);
    await expire(world);
    assert.equal(world.machine.treeLeases().map(isSealed), [true]);
    assert.is(await ann.code(record), 'lease-lost');
    for (const client of [ann, bob]) {
      assert.ok(isLeased(await client.send([mkdir('/a/t/x')])));
      assert.is(await client.code({ kind: 'take-lease', path: '/a' }), 'locked');
    }
    const { user, holder, top } = leaseOf(world);
    const replay = (operation: Operation) => codeOf(world, { user, holder }, operation);
    assert.is(await replay(flushOf(world, [[mkdir('/a/t/once')]])), 'ok');
    assert.is(await replay(flushOf(world, [[mkdir('/a/t/twice')]])), 'lease-lost');
    assert.is(await replay({ kind: 'drop-lease', top }), 'ok');
    assert.is(await replay(mkdir('/a/t/late')), 'lease-lost');
    await bob.must(mkdir('/a/t/x'));
    await mustBeConsistent(world);
  });
}

test('a commit supersedes its records, and a record for an older version is rejected', async () => {
  const { world, ann } = await leasedWorld();
  for (const path of ['/a/t/f', '/b/f']) await world.put(path, 'x');
  await ann.take('/a/t');
  const record = await append(world, '/a/t/f');
  for (const each of [record, await append(world), put('/a/t/f', 'y'), flushOf(world, [[mkdir('/a/t/x')]])])
    await ann.must(each);
  assert.is(await ann.code(record), 'precondition-failed');
  assert.is(await ann.code(await append(world, '/b/f')), 'bad-request');
  await expire(world);
  assert.equal(world.machine.treeLeases(), []);
  await mustBeConsistent(world);
});

test('a full journal rejects records until it is cleared', async () => {
  const { world, ann } = await leasedWorld();
  await ann.take('/a/t');
  const record = await append(world, undefined, limits.journalRecordBytesMax);
  for (let bytes = 0; bytes < limits.journalBytesMax; bytes += limits.journalRecordBytesMax) await ann.must(record);
  assert.is(await ann.code(record), 'busy');
  await ann.must(await append(world, undefined, 0));
  await ann.must(record);
  await mustBeConsistent(world);
});

test('journals require format level 5', async () => {
  const world = await StateWorld.ready(1, 4);
  const ann = await LeaseHolder.of(world, 'a');
  await ann.take('/');
  assert.is(await ann.code(await append(world)), 'version-unsupported');
});

test("a journal is replayed with its user's permissions, even after the key is revoked", async () => {
  const { world, ann } = await KeyedWorld.ready();
  const { state } = world;
  await world.root.must(mkdir('/roots'), put('/read-only', 'x'), put('/write-only', 'x'));
  await world.root.must(...['/roots', '/read-only', '/write-only'].map((path) => mv(path, `/home/ann${path}`)));
  await world.root.must(chmod('/home/ann/write-only', 0o622));
  await ann.must({ kind: 'take-lease', path: '/home/ann' });
  const asAnn = async (operation: Operation) => {
    const result = await state.command({ kind: 'register-session', user: sessionOwner(ann.by) });
    if (result.kind !== 'session') throw new Error(result.kind);
    const session = { id: result.session, firstSequence: 1, firstUnacked: 1 };
    return codeOf(state, { user: ann.user, by: ann.by, holder: ann.holder, session }, operation);
  };
  for (const name of ['read-only', 'write-only'])
    assert.is(await asAnn(await append(state, `/home/ann/${name}`)), 'permission-denied');
  assert.is(await asAnn(await append(state)), 'ok');
  await world.revoke(ann);
  await expire(state);
  const replay = (path: string) =>
    codeOf(state, { user: 'ann', holder: leaseOf(state).holder }, flushOf(state, [[mkdir(path)]]));
  assert.is(await replay('/home/ann/roots/x'), 'permission-denied');
  assert.is(await replay('/home/ann/x'), 'ok');
  const uidOf = async (path: string) => (await state.machine.queries.stat(path, 'never')).uid;
  assert.is(await uidOf('/home/ann/x'), await uidOf('/home/ann'));
});

test.run();

// A large chunk leaves its coordinator once, and still reaches every seeder whatever happens to the middle of the chain.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  bodyOf,
  copies3,
  index,
  keyOf,
  layoutOf,
  never,
  SeederWorld,
  toStore,
  watch,
} from '../../../../test/support/seeder-world.ts';
import { limits } from '../../../base/limits.ts';
import { headerNames } from '../../../protocol/headers.ts';

const body = bodyOf('large'.padEnd(limits.chainBytesMin, '.'));

/** Seeder 3 is in another zone, so the chain is 1, 2, 3. */
function chain() {
  const layout = layoutOf({ version: 10, now: [1, 2, 3] });
  const seeders = layout.seeders.map((seeder) => (seeder.id === 3 ? { ...seeder, zone: 'far' } : seeder));
  const world = new SeederWorld({ ...layout, seeders });
  const all = [world.seeder(1), world.seeder(2), world.seeder(3)] as const;
  const buffer = { isUnused: false };
  const request = {
    classCode: copies3,
    known: index(10),
    stamp: index(12),
    onBodiesUnused: () => (buffer.isUnused = true),
  };
  const write = (sent = toStore(body, 12)) => watch(all[0].coordinator.storeAndRelay([sent], request, never));
  const holders = () => all.filter(({ store }) => store.lookup(keyOf(body)) !== undefined).map(({ id }) => id);
  const puts = () =>
    world.seen
      .filter(({ method }) => method === 'PUT')
      .map(({ to, headers }) => `${to} ${headers[headerNames.passTo] ?? ''}`.trim());
  const settle = async () => {
    for (let turn = 0; turn < 10; turn += 1) await world.settle();
  };
  return { world, all, buffer, write, holders, puts, settle };
}

test('each link carries the chunk once, and the buffer is kept until the last seeder has it', async () => {
  const { world, buffer, write, holders, puts, settle } = chain();
  world.hang(3);
  const stored = write();
  await settle();
  assert.equal([stored.value()?.[0]?.seeders, buffer.isUnused], [['s1', 's2'], false]);
  await world.clock.advance(10 * limits.chainHedgeMsMin);
  world.heal();
  await settle();
  assert.equal([holders(), puts(), buffer.isUnused], [[1, 2, 3], ['http://s2 3', 'http://s3'], true]);
});

test('the coordinator sends to the last seeder at once if the middle one fails', async () => {
  const { world, write, holders, settle } = chain();
  world.refuse(2, 'disk-full');
  const stored = write();
  await settle();
  assert.equal(
    [stored.value()?.[0]?.seeders, holders()],
    [
      ['s1', 's3'],
      [1, 3],
    ],
  );
});

test('the coordinator sends to the last seeder after a delay if the middle one hangs', async () => {
  const { world, write, settle } = chain();
  world.hang(2);
  const stored = write();
  await settle();
  assert.is(stored.state(), 'pending');
  await world.clock.advance(limits.chainHedgeMsMin);
  await settle();
  assert.equal(stored.value()?.[0]?.seeders, ['s1', 's3']);
});

test('the coordinator sends to the last seeder if the middle one could not', async () => {
  const { world, write, puts, settle } = chain();
  world.refuse(3, 'overloaded');
  write();
  await settle();
  assert.equal(puts(), ['http://s2 3', 'http://s3', 'http://s3']);
});

test('a middle seeder of an earlier release leaves the last copy to the coordinator', async () => {
  const { world, all, write, holders, settle } = chain();
  const fetch = (request: Request) => {
    request.headers.delete(headerNames.passTo);
    return all[1].app.fetch(request);
  };
  world.network.connect('http://s2', { fetch });
  write();
  await settle();
  assert.equal(holders(), [1, 2, 3]);
});

test('the coordinator drops its own copy if the others find that the bytes have changed since they were hashed', async () => {
  const { write, holders, settle } = chain();
  const changed = bodyOf('other'.padEnd(limits.chainBytesMin, '.'));
  const stored = write(toStore({ ...changed, chunk: body.chunk }, 12));
  await settle();
  assert.equal([stored.state(), holders()], ['failed', []]);
});

test.run();

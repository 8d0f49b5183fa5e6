// A coordinator defers and batches the last copy of small chunks. A deferred copy must not be lost, or be counted
// before it is stored.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type Body,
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
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';

/** Seeder 1 is the coordinator, and seeder 3 was the first to acknowledge its latest chunk. */
async function busyWorld() {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2, 3] }));
  const [one, two] = [world.seeder(1), world.seeder(2), world.seeder(3)];
  const write = (body: Body, stamp = 12) =>
    one.coordinator.storeAndRelay(
      [toStore(body, stamp)],
      { classCode: copies3, known: index(10), stamp: index(stamp) },
      never,
    );
  world.hang(2);
  await write(bodyOf('first'));
  world.heal();
  await world.settle();
  world.seen.length = 0;
  const requestsToTwo = () => world.seen.filter(({ to }) => to === 'http://s2').length;
  return { world, one, two, write, requestsToTwo };
}

test('the fastest seeder gets each chunk immediately, and the other gets them later in one pack', async () => {
  const { world, two, write, requestsToTwo } = await busyWorld();
  const bodies = ['a', 'b', 'c'].map((text) => bodyOf(text));
  for (const body of bodies) assert.equal((await write(body))[0]?.seeders, ['s1', 's3']);
  assert.is(requestsToTwo(), 0);
  await world.clock.advance(limits.deferredRelayMs);
  await world.settle();
  assert.is(requestsToTwo(), 1);
  assert.equal(
    bodies.map((body) => two.store.lookup(keyOf(body))?.stamp),
    [12, 12, 12],
  );
});

test('each deferred copy keeps its own stamp', async () => {
  const { world, two, write } = await busyWorld();
  const [early, late] = [bodyOf('early'), bodyOf('late')];
  await write(early, 11);
  await write(late, 14);
  await world.clock.advance(limits.deferredRelayMs);
  await world.settle();
  assert.equal([two.store.lookup(keyOf(early))?.stamp, two.store.lookup(keyOf(late))?.stamp], [11, 14]);
});

test('a full pack is sent immediately', async () => {
  const { write, requestsToTwo } = await busyWorld();
  for (let count = 0; count < limits.deferredRelaysMax; count += 1) await write(bodyOf(`chunk ${count}`));
  assert.is(requestsToTwo(), 1);
});

test('a large chunk, or a small chunk after a pause, is sent to all seeders immediately', async () => {
  const { world, write, requestsToTwo } = await busyWorld();
  await write(bodyOf('x'.repeat(limits.deferredRelayBytesMax + 1)));
  assert.is(requestsToTwo(), 1);
  await world.clock.advance(limits.deferredRelayMs);
  await write(bodyOf('after a pause'));
  assert.is(requestsToTwo(), 2);
});

test('if the fastest seeder hangs, the write falls back to the other seeder, which becomes preferred', async () => {
  const { world, write } = await busyWorld();
  world.hang(3);
  const delayed = watch(write(bodyOf('delayed')));
  await world.settle();
  assert.is(delayed.state(), 'pending');
  await world.clock.advance(limits.relayHedgeMs);
  await world.settle();
  assert.equal(delayed.value()?.[0]?.seeders, ['s1', 's2']);
  assert.equal((await write(bodyOf('next')))[0]?.seeders, ['s1', 's2']);
});

test('if the fastest seeder fails, the write falls back to the other seeder immediately', async () => {
  const { world, write } = await busyWorld();
  world.refuse(3, 'disk-full');
  assert.equal((await write(bodyOf('refused')))[0]?.seeders, ['s1', 's2']);
});

test('a deferred copy is dropped if its chunk is condemned', async () => {
  const { world, one, two, write } = await busyWorld();
  const [gone, kept] = [bodyOf('gone'), bodyOf('kept')];
  await write(gone);
  await write(kept);
  const event = { liveness: 'condemned', classCode: copies3, chunk: gone.chunk, bytes: 4, index: index(20) } as const;
  await one.store.follow({ after: one.store.cursor(), index: index(20), events: [event] });
  await world.clock.advance(limits.deferredRelayMs);
  await world.settle();
  assert.equal([two.store.lookup(keyOf(gone)), two.store.lookup(keyOf(kept))?.stamp], [undefined, 12]);
});

test('a deferred copy is dropped if its upload is abandoned, unless another upload needs the chunk', async () => {
  const { world, one, two, write } = await busyWorld();
  const [refused, shared] = [bodyOf('refused'), bodyOf('shared')];
  for (const body of [refused, shared]) {
    await write(body);
    one.abandoned.abandon(keyOf(body));
  }
  await one.abandoned.rescue([keyOf(shared)], never, async () => {});
  await world.clock.advance(limits.deferredRelayMs);
  await world.settle();
  assert.equal([two.store.lookup(keyOf(refused)), two.store.lookup(keyOf(shared))?.stamp], [undefined, 12]);
});

test("a deferred copy is sent even if the coordinator's own index fails", async () => {
  const { world, one, two, write } = await busyWorld();
  const body = bodyOf('held');
  await write(body);
  one.store.lookup = () => {
    throw new OffshoreError('state-damaged');
  };
  await world.clock.advance(limits.deferredRelayMs);
  await world.settle();
  assert.is(two.store.lookup(keyOf(body))?.stamp, 12);
});

test.run();

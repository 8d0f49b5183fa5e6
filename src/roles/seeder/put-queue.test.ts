import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { at, codeOf, makeChunk, toStore } from '../../../test/contract/chunk-store-kit.ts';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { limits, MiB } from '../../base/limits.ts';
import { PutQueue } from './put-queue.ts';

test('a burst of puts that would fill the store queue does not fail another put or touch', async () => {
  const disk = new StoreDisk();
  const store = await disk.open({ segmentBytes: 8 * MiB });
  const queue = new PutQueue({ clock: disk.clock });
  const [large, small] = [makeChunk(1, MiB), makeChunk(2)];
  const puts = Array.from({ length: 96 }, () => queue.run(MiB, () => store.put([toStore(large, 5)])));
  const others = [queue.run(small.body.length, () => store.put([toStore(small, 5)])), store.touch([large.key], at(6))];

  assert.equal(new Set(await Promise.all([...puts, ...others].map(codeOf))), new Set(['none']));
});

test('when the disk hangs, puts are rejected after a timeout, or immediately if the queue is full', async () => {
  const clock = new ManualClock();
  const queue = new PutQueue({ clock });
  const hang = (): Promise<void> => new Promise(() => undefined);
  void queue.run(limits.putBytesMax, hang);
  const waiting = codeOf(queue.run(limits.putWaitingBytesMax, hang));

  assert.is(await codeOf(queue.run(1, hang)), 'overloaded');
  await clock.advance(limits.putWaitMsMax);
  assert.is(await waiting, 'overloaded');
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { reclaimMemory } from '../../async/reclaimable-memory.ts';
import type { ChunkId } from '../../base/ids.ts';
import { KiB, limits } from '../../base/limits.ts';
import { RecentBodies } from './recent-bodies.ts';

const id = (number: number) => String(number).padStart(64, '0') as ChunkId;
const start = { offset: 0, bytes: 1 };

test('neither the writer nor a reader can modify the cached bytes', () => {
  const recent = new RecentBodies({ clock: new ManualClock() });
  const written = Buffer.from([1, 2, 3, 4]);
  recent.put(id(1), written);
  written.fill(0);
  recent.read(id(1), { offset: 0, bytes: 4 })?.fill(0);
  assert.equal(recent.read(id(1), { offset: 1, bytes: 2 }), Uint8Array.of(2, 3));
  assert.is(recent.read(id(2), start), undefined);
});

test('the cache keeps the newest chunks and stays within its size limit', () => {
  const recent = new RecentBodies({ clock: new ManualClock() });
  const bytes = new Uint8Array(64 * KiB);
  const fitting = limits.recentBodiesBytesMax / bytes.length;
  const all = Array.from({ length: 3 * fitting + 5 }, (_, number) => id(number));
  for (const chunk of all) recent.put(chunk, bytes);
  const cached = all.filter((chunk) => recent.read(chunk, start) !== undefined);
  assert.ok(cached.length >= fitting / 2 && cached.length <= fitting, `${cached.length} are kept`);
  assert.equal(cached, all.slice(-cached.length));
});

test('a chunk expires, however often it is read', async () => {
  const clock = new ManualClock();
  const recent = new RecentBodies({ clock });
  recent.put(id(1), Uint8Array.of(7));
  const found = [];
  for (let quarter = 1; quarter <= 4; quarter += 1) {
    await clock.advance(limits.recentBodiesMs / 4);
    found.push(recent.read(id(1), start) !== undefined);
  }
  assert.equal(found, [true, true, true, false]);
});

test('a read just before expiry does not extend the lifetime of a chunk', async () => {
  const clock = new ManualClock();
  const recent = new RecentBodies({ clock });
  recent.put(id(1), Uint8Array.of(7));
  await clock.advance(limits.recentBodiesMs - 1);
  assert.ok(recent.read(id(1), start));
  await clock.advance(1);
  assert.is(recent.read(id(1), start), undefined);
});

test('an idle process empties the cache', async () => {
  const recent = new RecentBodies({ clock: new ManualClock() });
  recent.put(id(1), Uint8Array.of(7));
  await reclaimMemory();
  assert.is(recent.read(id(1), start), undefined);
});

test.run();

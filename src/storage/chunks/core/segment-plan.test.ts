import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GiB, limits, MiB } from '../../../base/limits.ts';
import { floorBytesFor, offeredSpace, segmentBytesFor, segmentsCreatable, segmentToCompact, segmentToRepack, type SegmentUse } from './segment-plan.ts';

function segment(slot: number, heldBytes: number, quarantinedBytes = 0): SegmentUse {
  return { slot, generation: slot, bytes: 1000, tail: 990, heldBytes, quarantinedBytes };
}

test('segments are a 32nd of the disk, within bounds', () => {
  assert.is(segmentBytesFor(64 * MiB), limits.segmentBytesMin + limits.segmentHeadroomBytes);
  assert.is(segmentBytesFor(1 * GiB), 32 * MiB + limits.segmentHeadroomBytes);
  assert.is(segmentBytesFor(1000 * GiB), limits.segmentBytes);
});

test('the floor is a share of the disk, within bounds', () => {
  assert.is(floorBytesFor(64 * MiB), limits.storeFloorBytesMin);
  assert.is(floorBytesFor(10 * GiB), 512 * MiB);
  assert.is(floorBytesFor(1000 * GiB), limits.storeFloorBytesMax);
});

test('no segment is made below the floor', () => {
  assert.is(segmentsCreatable({ freeBytes: 35, floorBytes: 10, segmentBytes: 10 }), 2);
  assert.is(segmentsCreatable({ freeBytes: 5, floorBytes: 10, segmentBytes: 10 }), 0);
});

test('a store with a capacity has what is left of that, and never more than the disk', () => {
  const disk = { totalBytes: 1000, freeBytes: 600 };
  assert.equal(offeredSpace(disk, { takenBytes: 100 }), disk);
  assert.equal(offeredSpace(disk, { capacityBytes: 2000, takenBytes: 100 }), disk);
  assert.equal(offeredSpace(disk, { capacityBytes: 300, takenBytes: 100 }), { totalBytes: 300, freeBytes: 200 });
  assert.equal(offeredSpace(disk, { capacityBytes: 900, takenBytes: 100 }), { totalBytes: 900, freeBytes: 600 });
  assert.equal(offeredSpace(disk, { capacityBytes: 90, takenBytes: 100 }).freeBytes, 0);
});

test('compaction takes the segment least in use, and none that is half in use', () => {
  assert.is(segmentToCompact([segment(1, 400), segment(2, 300, 50), segment(3, 100, 300)], 'ample')?.slot, 2);
  assert.is(segmentToCompact([segment(1, 500), segment(2, 100, 400)], 'ample'), undefined);
});

test('with little room left an eighth of dead bytes is worth a rewriting, but not where quarantine keeps the segment', () => {
  assert.is(segmentToCompact([segment(1, 900), segment(2, 860), segment(3, 700, 100)], 'scarce')?.slot, 2);
  assert.is(segmentToCompact([segment(1, 900), segment(3, 700, 100)], 'scarce'), undefined);
  assert.is(segmentToCompact([{ ...segment(1, 600), tail: 610 }], 'scarce'), undefined, 'room at the end is not dead');
});

test('with next to no room left a few dead chunks in a segment are worth a rewriting', () => {
  const sealed = (deadBytes: number) => [{ ...segment(1, 256 * MiB - deadBytes), bytes: 256 * MiB, tail: 256 * MiB }];
  assert.is(segmentToCompact(sealed(4 * MiB), 'scarce'), undefined);
  assert.is(segmentToCompact(sealed(4 * MiB), 'exhausted')?.slot, 1);
  assert.is(segmentToCompact(sealed(MiB / 2), 'exhausted'), undefined);
});

test('the longest unused end is repacked when it is clearly longer than what the active segment has left', () => {
  const segmentBytes = 8 * MiB;
  const endingWith = (slot: number, unusedBytes: number, more = {}) => ({ ...segment(slot, segmentBytes - unusedBytes), bytes: segmentBytes, tail: segmentBytes - unusedBytes, ...more });
  const sealed = [endingWith(1, MiB), endingWith(2, 3 * MiB), endingWith(3, 2 * MiB)];
  assert.is(segmentToRepack(sealed, { segmentBytes, activeRoomBytes: MiB })?.slot, 2);
  assert.is(segmentToRepack(sealed, { segmentBytes, activeRoomBytes: 3 * MiB - 1 }), undefined);
  const excluded = [endingWith(1, MiB, { quarantinedBytes: 1 }), endingWith(2, MiB, { bytes: 16 * MiB }), endingWith(3, MiB, { heldBytes: 0 })];
  assert.is(segmentToRepack(excluded, { segmentBytes, activeRoomBytes: 0 }), undefined);
});

test('a segment with nothing to move is left to recycling', () => {
  assert.is(segmentToCompact([segment(1, 0), segment(2, 0, 100)], 'scarce'), undefined);
});

test.run();

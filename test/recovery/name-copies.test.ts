import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB, minute, second } from '../../src/base/limits/measures.ts';
import { nameCopyIntervalMs } from '../../src/roles/tracker/recovery/name-copies.ts';

test('a disk that had to spin up does not postpone the next copy of a small namespace', () => {
  assert.is(nameCopyIntervalMs(35_000, 12 * second), 10 * second);
  assert.is(nameCopyIntervalMs(6 * MiB, 12 * second), minute);
});

test('a large namespace is copied every 15 minutes, unless that takes over 1 % of the time', () => {
  assert.is(nameCopyIntervalMs(500 * MiB, 5 * second), 15 * minute);
  assert.is(nameCopyIntervalMs(500 * MiB, 12 * second), 20 * minute);
});

test.run();

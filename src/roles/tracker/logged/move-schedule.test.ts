import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { MoveSchedule } from './move-schedule.ts';

const { loggedBodyMs, loggedMoveBytesMin } = limits;

test('a few bodies wait from the first of them, and those left by a move wait again', () => {
  const schedule = new MoveSchedule();
  assert.is(schedule.waitMs(0, 0), undefined);
  assert.is(schedule.waitMs(5000, 1000), loggedBodyMs);
  assert.is(schedule.waitMs(9000, 3000), loggedBodyMs - 2000);
  assert.is(schedule.waitMs(9000, 1000 + loggedBodyMs), 0);
  schedule.noteMove();
  assert.is(schedule.waitMs(4000, 2000 + loggedBodyMs), loggedBodyMs);
});

test('a full bundle moves at once, except after a failure', () => {
  const schedule = new MoveSchedule();
  assert.is(schedule.waitMs(loggedMoveBytesMin, 0), 0);
  schedule.noteFailure(10);
  assert.is(schedule.waitMs(loggedMoveBytesMin, 10), loggedBodyMs);
});

test.run();

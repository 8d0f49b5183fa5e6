import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keptPoints } from './forgetting.ts';

/** A time that ends with `?` is an incomplete point. */
function kept(times: readonly string[], hourly: number, daily: number, monthly: number): readonly string[] {
  const points = times.map((name) => ({
    name,
    wallMs: Date.parse(`2026-${name.replace('?', '')}Z`),
    isComplete: !name.endsWith('?'),
  }));
  const names = keptPoints(points, { hourly, daily, monthly });
  return times.filter((name) => names.has(name));
}

test('the last point of each hour, day and month is kept, however old they are', () => {
  const times = [
    '03-09T10:30',
    '03-09T10:15',
    '03-09T08:00',
    '03-09T07:00',
    '03-02T23:00',
    '03-01T12:00',
    '01-31T12:00',
    '01-30T12:00',
  ];
  assert.equal(kept(times, 2, 2, 2), ['03-09T10:30', '03-09T08:00', '03-02T23:00', '01-31T12:00']);
});

test('incomplete points never displace a complete one', () => {
  const times = ['03-09T10:00?', '03-08T10:00?', '03-01T10:00', '02-20T10:00?', '02-10T10:00'];
  assert.equal(kept(times, 0, 0, 0), ['03-09T10:00?', '03-01T10:00']);
  assert.equal(kept(times, 0, 0, 2), ['03-09T10:00?', '03-01T10:00', '02-10T10:00']);
});

test.run();

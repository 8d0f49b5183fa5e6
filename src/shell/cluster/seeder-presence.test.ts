import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryJobAdmin } from '../../../test/support/memory-job-admin.ts';
import { MemorySeederAdmin } from '../../../test/support/memory-seeder-admin.ts';
import type { SeederRow } from '../../protocol/seeder-admin-api.ts';
import { missingSeeders } from './seeder-presence.ts';

const { rows } = new MemorySeederAdmin(new MemoryJobAdmin());

/** Applies `change` to the first seeder. The last heartbeat of the other seeders was 400 ms ago. */
function missingWith(change: Partial<SeederRow>, waitedMs = 10_000): string {
  return missingSeeders(
    rows.map((row, i) => (i === 0 ? { ...row, ...change } : row)),
    waitedMs,
  ).join('; ');
}

test('a heartbeat from before the wait began is ignored', () => {
  assert.is(missingWith({}, 300), 'waiting for a heartbeat from seeder-1, seeder-2, seeder-3');
  assert.is(missingWith({ silentMs: 2000 }, 2000), 'waiting for a heartbeat from seeder-1');
  assert.is(missingWith({}, 500), '');
});

test('an absent seeder is reported by name, with a fix where one is needed', () => {
  assert.is(missingWith({ state: 'maintenance' }), 'seeder-1 was stopped and has not restarted yet');
  assert.is(missingWith({ state: 'suspect' }), 'seeder-1 is not responding');
  assert.match(missingWith({ state: 'down' }), /^seeder-1 is down: start it, or .*seeder remove seeder-1 --lost/);
  assert.match(missingWith({ state: 'wiped' }), /seeder replace seeder-1/);
});

test('a cordoned seeder counts as missing only while it sends no heartbeats', () => {
  assert.is(missingWith({ state: 'cordoned' }), '');
  assert.is(missingWith({ state: 'cordoned', silentMs: 7000 }), 'seeder-1 is offline');
});

test.run();

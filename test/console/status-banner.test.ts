// Tests the banner text for a given cluster status, using the same health verdict as the gateway.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterStatus, SeederStatus } from '../../src/protocol/status-api.ts';
import { statusBannerOf } from '../../src/console/api/status-banner.ts';
import { headlineOf } from '../../src/shell/reports/health-text.ts';
import type { Survival } from '../../src/model/survival.ts';

type Seeder = Partial<Pick<SeederStatus, 'state' | 'condition' | 'wiped'> & { name: string }>;

function bannerOf(seeders: readonly Seeder[], data: Pick<Survival, 'state' | 'losses'>): string {
  const isSafe = data.state === 'readable' && data.losses === 2;
  const health = {
    storageClass: 'copies=3',
    partitions: 1,
    whole: isSafe ? 1 : 0,
    behind: 0,
    belowClass: isSafe || data.state === 'unknown' ? 0 : 1,
    moving: 0,
    survival: [{ ...data, partitions: 1, bytes: 1000 }],
  };
  const status = {
    leader: 'tracker-1',
    trackers: [{ name: 'tracker-1', role: 'leader' }],
    seeders: seeders.map((each, at) => ({ name: `seeder-${at + 1}`, state: 'up', ...each })),
    classes: [health],
    repair: { chunks: 0, bytes: 0 },
  } as unknown as ClusterStatus;
  return statusBannerOf(status, headlineOf(status)).text;
}

test('a seeder that cannot write is not reported as unresponsive', () => {
  const text = bannerOf([{}, { condition: 'closed' }, {}], { state: 'readable', losses: 1 });
  assert.match(text, 'seeder-2 cannot write. Check its disk.', text);
  assert.not.match(text, 'not responding', text);
});

test('a seeder that could not write and then went down is reported only as unresponsive', () => {
  const text = bannerOf([{}, { condition: 'closed', state: 'down' }, {}], { state: 'readable', losses: 1 });
  assert.match(text, 'seeder-2 is not responding. Start it.', text);
  assert.not.match(text, 'cannot write', text);
});

test('a silent disk of a running machine is to be checked, not started', () => {
  const text = bannerOf([{}, { name: 'tracker-1-disk2', state: 'down' }, {}], { state: 'readable', losses: 1 });
  assert.match(text, 'tracker-1-disk2 is not responding. Check the disk', text);
});

test('with two of three seeders unavailable, the banner warns that new files cannot be stored, whatever the state of the data', () => {
  const reports = [
    ...[0, 1, 2].map((losses) => ({ state: 'readable', losses }) as const),
    ...(['unknown', 'unreadable', 'lost'] as const).map((state) => ({ state, losses: 0 })),
  ];
  for (const state of ['suspect', 'down', 'maintenance'] as const)
    for (const third of [{}, { wiped: true }, { state: 'suspect' }, { condition: 'closed' }] as const)
      for (const data of reports) {
        const text = bannerOf([{ state }, third, { state }], data);
        assert.match(text, 'New files cannot be stored', text);
      }
});

test.run();

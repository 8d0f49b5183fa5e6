import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { BackupRunner, type RunnerDeps } from './runner.ts';

test('a disk check that hangs does not delay the round that reports the hanging disk', async () => {
  const clock = new ManualClock();
  const settings = { name: 'nas', url: '/mnt/nas', machine: 'pc', state: 'active', everyMs: limits.backupPollMs };
  const target = { settings, report: { dueMs: clock.wallMs() + limits.backupPollMs } };
  const backups = {
    overview: async () => ({ nowMs: clock.wallMs(), targets: [target] }),
    access: () => Promise.reject(new OffshoreError('remote-unavailable')),
    change: async () => undefined,
  };
  const runner = new BackupRunner({
    files: { backups, locks: { list: async () => [] } },
    clock,
    machine: 'pc',
    isOnOwnDisk: (_: string, signal: AbortSignal) => once(signal, 'abort').then(() => undefined),
  } as unknown as RunnerDeps);
  const events: string[] = [];
  const stopping = new AbortController();
  const running = runner.run(({ type }) => events.push(type), stopping.signal).catch(() => undefined);
  for (const ms of [0, limits.backupPollMs, 0]) await clock.advance(ms);
  stopping.abort();
  await running;
  assert.equal(events, ['backup-failed']);
});

test.run();

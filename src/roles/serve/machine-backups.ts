// Every machine of `serve` that has a tracker is also a backup runner, so that adding a target is all it takes.

import { sleep } from '../../async/sleep.ts';
import { BackupRunner, type RunnerEvent } from '../../backup/runner.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Logger } from '../../observe/log.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { backupDeps } from '../backup/targets.ts';
import { withRootClient } from './cluster-connection.ts';
import type { Machine } from './prepare-machine.ts';

export async function runMachineBackups(machine: Machine, log: Logger, signal: AbortSignal): Promise<void> {
  const onEvent = (event: RunnerEvent): void => {
    const { target } = event;
    if (event.type === 'backup-failed') log.warn('backup.failed', { target, reason: event.message });
    if (event.type === 'backup-verified' && event.damagedObjects.length + event.damagedPoints.length > 0)
      log.warn('backup.damaged', { target, objects: event.damagedObjects.length, points: event.damagedPoints.length });
  };
  while (!signal.aborted && machine.tracker !== 'none') {
    // A rotation of the secret revokes the key, so the runner ends and starts again with the new key.
    await withRootClient(machine, (files) => new BackupRunner({ ...backupDeps, files }).run(onEvent, signal)).catch(
      ignoreOffshoreError,
    );
    await sleep(limits.backupPollMs, nodeClock, signal).catch(ignoreOffshoreError);
  }
}

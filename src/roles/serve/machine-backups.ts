// Every machine of `serve` that has a tracker is also a backup runner, so that adding a target is all it takes.

import { sleep } from '../../async/sleep.ts';
import { openConfigured } from '../../backup/open-backup.ts';
import { refillCluster } from '../../backup/restore/refill.ts';
import { RestoreRepository } from '../../backup/restore/restore-repository.ts';
import { BackupRunner, type RunnerEvent } from '../../backup/runner.ts';
import { ignoreOffshoreError, isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { riskTexts } from '../../model/backup.ts';
import type { Logger } from '../../observe/log.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sharesDisk } from '../../platform/outbound/data-disk.ts';
import { backupDeps } from '../backup/targets.ts';
import { withRootClient } from './cluster-connection.ts';
import { readMachineFile, writeMachineFile } from './machine-directory.ts';
import type { Machine } from './prepare-machine.ts';

export async function runMachineBackups(machine: Machine, log: Logger, signal: AbortSignal): Promise<void> {
  const onEvent = (event: RunnerEvent): void => {
    const { target } = event;
    if (event.type === 'backup-failed') log.warn('backup.failed', { target, reason: event.message });
    if (event.type === 'backup-same-disk') log.warn('backup.at-risk', { target, reason: riskTexts['same-disk'] });
    if (event.type === 'backup-verified' && event.lockProblem !== undefined)
      log.warn('backup.at-risk', { target, reason: `${event.lockProblem}. ${riskTexts.unlocked}` });
    if (event.type === 'backup-verified' && event.damagedObjects.length + event.damagedPoints.length > 0)
      log.warn('backup.damaged', { target, objects: event.damagedObjects.length, points: event.damagedPoints.length });
  };
  const ownDirectories = ['/', machine.home, ...machine.disks.map(({ directory }) => directory)];
  const isOnOwnDisk = (url: string, inner: AbortSignal) => sharesDisk(url, ownDirectories, inner);
  if (machine.tracker === 'none') return;
  const refilling = refillAfterRecovery(machine, log, signal).catch(ignoreOffshoreError);
  while (!signal.aborted) {
    // A rotation of the secret revokes the key, so the runner ends and starts again with the new key.
    await withRootClient(machine, (files) =>
      new BackupRunner({ ...backupDeps, files, isOnOwnDisk }).run(onEvent, signal),
    ).catch(ignoreOffshoreError);
    await sleep(limits.backupPollMs, nodeClock, signal).catch(ignoreOffshoreError);
  }
  await refilling;
}

/** Fetches the contents that only the lost machines had. It is repeated while a target is absent, or disks are missing. */
async function refillAfterRecovery(machine: Machine, log: Logger, signal: AbortSignal): Promise<void> {
  let pauseMs: number = limits.refillRetryMsMin;
  while (!signal.aborted && readMachineFile(machine.home)?.isRefillDue) {
    const isDone = await withRootClient(machine, (files) => refillFromAll(files, log, signal)).catch(
      ignoreOffshoreError,
    );
    const file = readMachineFile(machine.home);
    if (isDone && file !== undefined) return writeMachineFile(machine.home, { ...file, isRefillDue: undefined });
    await sleep(pauseMs, nodeClock, signal).catch(ignoreOffshoreError);
    pauseMs = Math.min(2 * pauseMs, limits.refillRetryMsMax);
  }
}

async function refillFromAll(files: RemoteFiles, log: Logger, signal: AbortSignal): Promise<boolean> {
  let isDone = true;
  for (const { settings } of (await files.backups.overview(signal)).targets) {
    const target = settings.name;
    try {
      const { repository, key } = openConfigured(await files.backups.access(target, signal), backupDeps);
      const from = new RestoreRepository(repository.target, key, backupDeps);
      const { storedBytes: bytes, missingBytes } = await refillCluster(
        { files, repository: from, onProgress: () => undefined },
        signal,
      );
      log.info('backup.refilled', { target, bytes, missingBytes });
    } catch (error) {
      if (signal.aborted || !isOffshoreError(error)) throw error;
      isDone = false;
      log.warn('backup.failed', {
        target,
        reason: `${error.message}. To fetch missing contents without waiting for the next attempt: offshore backup refill ${target}`,
      });
    }
  }
  return isDone;
}

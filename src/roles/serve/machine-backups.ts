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
  while (!signal.aborted && machine.tracker !== 'none') {
    // A rotation of the secret revokes the key, so the runner ends and starts again with the new key.
    await withRootClient(machine, async (files) => {
      const refilling = refillAfterRecovery(machine, { files, log }, signal).catch(ignoreOffshoreError);
      await new BackupRunner({ ...backupDeps, files, isOnOwnDisk }).run(onEvent, signal).finally(() => refilling);
    }).catch(ignoreOffshoreError);
    await sleep(limits.backupPollMs, nodeClock, signal).catch(ignoreOffshoreError);
  }
}

/** Fetches the contents that only the lost machines had. A target that fails is tried again at the next start. */
async function refillAfterRecovery(
  { home }: Machine,
  { files, log }: { readonly files: RemoteFiles; readonly log: Logger },
  signal: AbortSignal,
): Promise<void> {
  if (readMachineFile(home)?.isRefillDue === undefined) return;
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
        reason: `${error.message}. To fetch missing contents later: offshore backup refill ${target}`,
      });
    }
  }
  const file = readMachineFile(home);
  if (isDone && file !== undefined) writeMachineFile(home, { ...file, isRefillDue: undefined });
}

// The shell's backup port. Reading a point needs most of a tracker's code, so that is loaded only on demand.

import {
  addTarget,
  mustAllowBackups,
  openConfigured,
  type OpenedBackup,
  openWithSecret,
} from '../../backup/open-backup.ts';
import { listPoints, pointInfoOf, selectPoint } from '../../backup/restore/read-point.ts';
import { refillCluster } from '../../backup/restore/refill.ts';
import { RestoreRepository } from '../../backup/restore/restore-repository.ts';
import { BackupRunner } from '../../backup/runner.ts';
import { listPointNames } from '../../backup/store/points.ts';
import { Repository } from '../../backup/store/repository.ts';
import { verifyBackup } from '../../backup/upkeep/verify.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { isBucketUrl } from '../../model/backup.ts';
import { expectBodies } from '../../platform/expect-bodies.ts';
import { sharesDisk } from '../../platform/outbound/data-disk.ts';
import { tuneCompiler } from '../../platform/tune-compiler.ts';
import type { BackupReader, BackupTools } from '../../shell/cluster/backup-tools.ts';
import { backupDeps } from './targets.ts';

/** A shell keeps its runner, and with it the index of each target, between commands. */
const runners = new WeakMap<RemoteFiles, BackupRunner>();

export function backupTools(hasher: ChunkHasher): BackupTools {
  expectBodies();
  const readerOf = ({ repository, ...keys }: OpenedBackup): BackupReader => ({
    points: (signal) => listPoints(repository, undefined, signal),
    async load(choice, signal) {
      const [{ point, newer, unreadable }, { loadPoint }] = await Promise.all([
        selectPoint(repository, choice, signal),
        import('./load-point.ts'),
      ]);
      tuneCompiler('late');
      return {
        ...pointInfoOf(point),
        newer: newer && pointInfoOf(newer),
        unreadable,
        ...(await loadPoint({ repository, point, hasher }, signal)),
      };
    },
    async verify(readShare, signal) {
      const { target } = repository;
      const view = (await listPointNames(repository, signal)).length > 0 ? target : (target.originals ?? target);
      return verifyBackup(new Repository(view, keys.key, backupDeps), { ...keys, readShare, mode: 'report' }, signal);
    },
    refill: (files, onProgress, signal) => refillCluster({ files, repository, onProgress }, signal),
  });
  return {
    machine: backupDeps.machine,
    async add(files, settings, askCredentials, signal) {
      await mustAllowBackups(files, signal);
      const { credentials } = await askCredentials();
      return addTarget({ settings, ...(credentials && { credentials }) }, { ...backupDeps, files }, signal);
    },
    runner(files) {
      const runner = runners.get(files) ?? new BackupRunner({ ...backupDeps, files });
      runners.set(files, runner);
      return runner;
    },
    openConfigured(access) {
      const { repository, key, secret } = openConfigured(access, backupDeps);
      return readerOf({ key, secret, repository: new RestoreRepository(repository.target, key, backupDeps) });
    },
    isOnSystemDisk: async (url, signal) => !isBucketUrl(url) && (await sharesDisk(url, ['/'], signal)) === true,
    openWithSecret: async (address, askSecret, signal) =>
      readerOf(await openWithSecret(address, askSecret, backupDeps, signal)),
    openDisks: async (request) => (await import('../recovery/read-disks.ts')).readDisks(request, hasher),
    installService: async (...call) => (await import('./backup-service.ts')).installBackupService(...call),
  };
}

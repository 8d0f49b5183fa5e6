// Browses and restores backups in a gateway (docs/decisions/0328). Every call first asks the trackers for the target's
// key as the caller, so they decide who may use a backup, also while its point is open. No key leaves the gateway.

import { openConfigured } from '../../../backup/open-backup.ts';
import { listPoints, pointInfoOf, selectPoint } from '../../../backup/restore/read-point.ts';
import { RestoreRepository } from '../../../backup/restore/restore-repository.ts';
import { listObjects } from '../../../backup/store/objects.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import type {
  BackupBrowser,
  BackupCaller,
  BackupEntry,
  BackupFolder,
  BackupPath,
  RestoreStatus,
} from '../../../console/api/backup-browser.ts';
import { takeFirst } from '../../../console/api/call.ts';
import type { PointChoice, PointInfo } from '../../../model/backup.ts';
import { servingHasher } from '../../../platform/hashing/node-hasher.ts';
import { nodeRng } from '../../../platform/node-rng.ts';
import type { BackupAccess } from '../../../protocol/backup-target-api.ts';
import { loadPoint, tooLargeError } from '../load-point.ts';
import type { PointUser } from '../point-tracker.ts';
import { backupDeps } from '../targets.ts';
import { OpenPoints } from './open-points.ts';
import { RestoreJob } from './restore-job.ts';

interface OpenPoint {
  readonly info: PointInfo;
  filesFor(user: PointUser | undefined): RemoteFiles;
  close(): Promise<void>;
}

export class GatewayBackups implements BackupBrowser {
  readonly #clock: Clock;
  readonly #points: OpenPoints<OpenPoint>;
  /** Newest first. */
  #jobs: readonly { readonly uid: number; readonly job: RestoreJob }[] = [];

  constructor(deps: { readonly clock: Clock; readonly stopping: AbortSignal }) {
    this.#clock = deps.clock;
    this.#points = new OpenPoints(deps);
    deps.stopping.addEventListener('abort', () => {
      for (const { job } of this.#jobs) job.stop();
    });
  }

  async points(name: string, from: PointChoice | undefined, { files, signal }: BackupCaller): Promise<PointInfo[]> {
    const repository = repositoryOf(await files.backups.access(name, signal));
    const points: PointInfo[] = [];
    for await (const point of takeFirst(listPoints(repository, from, signal), limits.backupPointsPerPage + 1))
      points.push(point);
    return points;
  }

  async list(folder: BackupPath, after: string | undefined, caller: BackupCaller): Promise<BackupFolder> {
    const { backup, info, release } = await this.#open(folder, caller);
    try {
      const entries: BackupEntry[] = [];
      for await (const { name, node } of backup.list(folder.path, caller.signal, undefined, undefined, after)) {
        if (entries.length === limits.backupEntriesPerPage) return { point: info, entries, hasMore: true };
        entries.push({ name, kind: node.kind, bytes: node.bytes, mtimeMs: node.mtimeMs });
      }
      return { point: info, entries, hasMore: false };
    } finally {
      await release();
    }
  }

  async restore(source: BackupPath, caller: BackupCaller): Promise<RestoreStatus> {
    const { me, signal, operationId } = caller;
    if (source.path === '/')
      throw new OffshoreError('bad-request', {}, { message: 'Select a file or folder: / cannot be restored whole' });
    const { backup, release } = await this.#open(source, caller);
    let held: Awaited<ReturnType<BackupCaller['holdFiles']>> | undefined;
    const finish = (): Promise<void> => release().finally(() => held?.release());
    try {
      await backup.stat(source.path, 'never', signal);
      held = await caller.holdFiles();
      const job = this.#admit(me.uid, new RestoreJob({ ...source, id: operationId }));
      job
        .run({ backup, files: held.files, clock: this.#clock, rng: nodeRng() })
        .then(finish)
        .catch(() => undefined);
      return job.status;
    } catch (error) {
      await finish();
      throw error;
    }
  }

  restores({ me }: BackupCaller): readonly RestoreStatus[] {
    return this.#jobs.flatMap(({ uid, job }) => (uid === me.uid ? [job.status] : []));
  }

  stop(id: string, { me }: BackupCaller): void {
    this.#jobs.find(({ uid, job }) => uid === me.uid && job.status.id === id)?.job.stop();
  }

  #admit(uid: number, job: RestoreJob): RestoreJob {
    const running = this.#jobs.filter((each) => each.job.status.state === 'running');
    if (running.length >= limits.backupRestoresMax || running.some((each) => each.uid === uid))
      throw new OffshoreError(
        'too-many',
        { hint: 'Wait until it has finished.' },
        { message: 'Another restore is still running' },
      );
    this.#jobs = [{ uid, job }, ...this.#jobs].filter(
      (each, at) => at < limits.backupRestoresKeptMax || running.includes(each),
    );
    return job;
  }

  async #open(
    { name, point: number }: BackupPath,
    { files, me, signal }: BackupCaller,
  ): Promise<{ readonly backup: RemoteFiles; readonly info: PointInfo; release(): Promise<void> }> {
    const access = await files.backups.access(name, signal);
    const key = JSON.stringify([access.url, access.key, access.credentials, number]);
    const { point, release } = await this.#points.acquire(key, (inner) => open(access, number, inner), signal);
    try {
      const backup = point.filesFor(me.rank === 'root' ? undefined : me);
      return { backup, info: point.info, release: () => backup.close().finally(release) };
    } catch (error) {
      release();
      throw error;
    }
  }
}

function repositoryOf(access: BackupAccess): RestoreRepository {
  const { repository, key } = openConfigured(access, backupDeps);
  return new RestoreRepository(repository.target, key, backupDeps);
}

async function open(access: BackupAccess, number: number, signal: AbortSignal): Promise<OpenPoint> {
  const repository = repositoryOf(access);
  const indexSizes = [...(await listObjects(repository.target, 'index', signal)).values()];
  if (indexSizes.reduce((sum, bytes) => sum + bytes, 0) > limits.backupLoadedIndexBytesMax) throw tooLargeError();
  const { point } = await selectPoint(repository, { kind: 'number', number }, signal);
  const hasher = servingHasher(undefined);
  try {
    const stateBytesMax = limits.backupLoadedStateBytesMax;
    const { files, filesFor } = await loadPoint({ repository, point, hasher, stateBytesMax }, signal);
    return { info: pointInfoOf(point), filesFor, close: () => files.close().finally(() => hasher.close()) };
  } catch (error) {
    await hasher.close();
    throw error;
  }
}

// Turns a point of a backup into a read-only client.

import { chunkSourceOf, readPointState } from '../../backup/restore/read-point.ts';
import type { Point } from '../../backup/store/points.ts';
import type { Repository } from '../../backup/store/repository.ts';
import { OffshoreError } from '../../base/errors.ts';
import { MiB } from '../../base/limits/measures.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { PointInfo, StateBlock } from '../../model/backup.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import type { LoadedPoint } from '../../shell/cluster/backup-tools.ts';
import { blockKv } from '../../storage/kv/kv-blocks.ts';
import { encryptionFact } from '../../storage/meta/core/encryption/records.ts';
import { MetaMachine } from '../../storage/meta/machine.ts';
import { saveFetchedSecret } from '../access/secret-store.ts';
import { toBackupFile, pagesOfBlocks } from '../tracker/recovery/state-pages.ts';
import { blocksOf, downloadState } from './point-state.ts';
import { type PointUser, pointTracker } from './point-tracker.ts';

export interface PointToLoad {
  readonly repository: Repository;
  readonly point: Point;
  readonly hasher: ChunkHasher;
  readonly stateBytesMax?: number;
}

export interface PointClients extends Omit<LoadedPoint, keyof PointInfo | 'newer' | 'unreadable'> {
  /** Another client, with the rights that `user` had at the point, or root's. It works until `files` is closed. */
  filesFor(user: PointUser | undefined): RemoteFiles;
}

export async function loadPoint(
  { repository, point, hasher, stateBytesMax = Infinity }: PointToLoad,
  signal: AbortSignal,
): Promise<PointClients> {
  const state = await downloadState(limitedTo(stateBytesMax, readPointState(repository, point, signal)));
  const deps = { clock: nodeClock, rng: nodeRng(), sha256: sha256Of, hasher };
  const machine = await MetaMachine.open({ group: 1, cacheBytes: MiB }, { ...deps, kv: blockKv(state) }).catch(
    (error: unknown) => state.close().then(() => Promise.reject(error)),
  );
  const chunkSource = chunkSourceOf(repository);
  const filesFor = (user: PointUser | undefined): RemoteFiles =>
    createOffshoreClient(
      { trackers: ['http://localhost'], hasKey: true },
      { ...deps, send: pointTracker(machine, nodeClock, user), chunkSource },
    );
  const files = filesFor(undefined);
  const closeClient = files.close.bind(files);
  const { number, secret } = point.secret;
  const backupSecret = machine.rows.get(encryptionFact, 'only') && ClusterSecret.parse(number, secret);
  return {
    files: Object.assign(files, { close: () => closeClient().finally(state.close) }),
    filesFor,
    historyHorizon: await machine.queries.historyHorizon(),
    classes: (await machine.queries.totals()).classes,
    backupFile: () => toBackupFile(point.header, pagesOfBlocks(blocksOf(state)), backupSecret),
    saveSecret: (path) => saveFetchedSecret(path, point.secret),
  };
}

export function tooLargeError(): OffshoreError {
  const hint = 'Use the shell: offshore backup restore';
  return new OffshoreError('bad-request', { hint }, { message: 'This backup is too large to open in the console' });
}

async function* limitedTo(bytesMax: number, blocks: AsyncIterable<StateBlock>): AsyncGenerator<StateBlock> {
  let bytes = 0;
  for await (const block of blocks) {
    bytes += block.rows.length;
    if (bytes > bytesMax) throw tooLargeError();
    yield block;
  }
}

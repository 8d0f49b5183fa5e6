// Turns a point of a backup into a read-only client.

import { chunkSourceOf, readPointState } from '../../backup/restore/read-point.ts';
import type { Point } from '../../backup/store/points.ts';
import type { Repository } from '../../backup/store/repository.ts';
import { MiB } from '../../base/limits/measures.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { tuneCompiler } from '../../platform/tune-compiler.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import type { LoadedPoint, PointInfo } from '../../shell/cluster/backup-tools.ts';
import { blockKv } from '../../storage/kv/kv-blocks.ts';
import { encryptionFact } from '../../storage/meta/core/encryption/records.ts';
import { MetaMachine } from '../../storage/meta/machine.ts';
import { saveFetchedSecret } from '../access/secret-store.ts';
import { toBackupFile, pagesOfBlocks } from '../tracker/recovery/state-pages.ts';
import { blocksOf, downloadState } from './point-state.ts';
import { pointTracker } from './point-tracker.ts';

export async function loadPoint(
  {
    repository,
    point,
    hasher,
  }: { readonly repository: Repository; readonly point: Point; readonly hasher: ChunkHasher },
  signal: AbortSignal,
): Promise<Omit<LoadedPoint, keyof PointInfo | 'newer' | 'unreadable'>> {
  const state = await downloadState(readPointState(repository, point, signal));
  const deps = { clock: nodeClock, rng: nodeRng(), sha256: sha256Of, hasher };
  const machine = await MetaMachine.open({ group: 1, cacheBytes: MiB }, { ...deps, kv: blockKv(state) });
  const files = createOffshoreClient(
    { trackers: ['http://localhost'], hasKey: true },
    { ...deps, send: pointTracker(machine, nodeClock), chunkSource: chunkSourceOf(repository) },
  );
  tuneCompiler('late');
  const closeClient = files.close.bind(files);
  const { number, secret } = point.secret;
  const backupSecret = machine.rows.get(encryptionFact, 'only') && ClusterSecret.parse(number, secret);
  return {
    files: Object.assign(files, { close: () => closeClient().finally(state.close) }),
    historyHorizon: await machine.queries.historyHorizon(),
    classes: (await machine.queries.totals()).classes,
    backupFile: () => toBackupFile(point.header, pagesOfBlocks(blocksOf(state)), backupSecret),
    saveSecret: (path) => saveFetchedSecret(path, point.secret),
  };
}

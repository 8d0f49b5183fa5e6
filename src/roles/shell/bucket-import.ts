// Connects `s3 import` to the cluster and to the network.

import { createServingClient } from '../../client/offshore-client.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import type { Send } from '../../protocol/send.ts';
import { importBuckets } from '../../s3/import/import-buckets.ts';
import type { ImportDeps, ImportOptions } from '../../s3/import/import-job.ts';
import { remoteDeps } from '../backup/targets.ts';
import { KeyLookupCache } from '../s3/lookup-cache.ts';
import { s3ClientOf } from '../s3/s3-cluster.ts';

/** `send` authenticates root as an S3 role. */
export async function runBucketImport(
  options: ImportOptions,
  {
    trackers,
    send,
    hasher,
    ...deps
  }: Pick<ImportDeps, 'files' | 'listener'> & {
    readonly trackers: readonly string[];
    readonly send: Send;
    readonly hasher: ChunkHasher;
  },
  signal: AbortSignal,
): Promise<void> {
  const { clock, rng } = remoteDeps;
  const files = createServingClient({ trackers }, { send, clock, rng, hasher, sha256: sha256Of });
  const client = s3ClientOf(files, { clock, cache: new KeyLookupCache(0) });
  await importBuckets(options, { ...deps, ...remoteDeps, client }, signal).finally(() => files.close());
}

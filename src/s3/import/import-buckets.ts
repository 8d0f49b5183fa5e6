// `s3 import`: copies buckets from another S3 server, which it only reads. A key that fails is reported, and does not
// stop the others.

import { hash } from 'node:crypto';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { readAhead } from '../../async/read-ahead.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { isBucketName } from '../../model/s3.ts';
import { parseBucketUrl, RemoteBucket } from '../client/remote-bucket.ts';
import type { RemoteVersion } from '../client/remote-listing.ts';
import { S3Error } from '../core/errors.ts';
import { type ImportDeps, importError, type ImportJob, type ImportOptions } from './import-job.ts';
import { importKey } from './import-key.ts';
import { importSettings } from './import-settings.ts';
import { listOneKey, sourceBuckets, sourceKeys } from './source-keys.ts';

export async function importBuckets(options: ImportOptions, deps: ImportDeps, signal: AbortSignal): Promise<void> {
  const address = parseBucketUrl(options.url);
  const sourceOf = (bucket: string): RemoteBucket =>
    new RemoteBucket({ ...address, bucket }, options.credentials, deps);
  if (address.bucket === '' && options.bucket !== undefined)
    throw importError('The URL must name the bucket that gets the new name', 'bad-option');
  const names = address.bucket === '' ? await sourceBuckets(sourceOf(''), signal) : [address.bucket];
  if (names.length === 0) throw importError(`${address.origin} lists no bucket for this key`, 'not-found');
  for (const name of names) {
    const bucket = options.bucket ?? name;
    const tally = { copied: 0, bytes: 0, updated: 0, unchanged: 0, deleted: 0, surplus: 0, failed: 0 };
    await importBucket({ ...options, ...deps, source: sourceOf(name), bucket, tally, signal }).then(
      () => deps.listener.onBucket(bucket, tally),
      (error: unknown) => deps.listener.onFailure(bucket, undefined, error),
    );
  }
}

async function importBucket(requested: ImportJob): Promise<void> {
  const { bucket, listener, signal } = requested;
  if (!isBucketName(bucket))
    throw importError(
      'A bucket name must consist of 3 to 63 lowercase letters, digits, dots and hyphens. Give a new name after the URL',
      'invalid-name',
    );
  const { isVersioned, hasLock } = await importSettings(requested);
  if (isVersioned && requested.versions === 'current')
    await listener.onSkippedSetting(bucket, 'older versions are included only with --versions');
  const job: ImportJob = {
    ...requested,
    hasLock,
    ...(!isVersioned && { versions: 'current' }),
    // A legal hold that was placed since the last run must not be missed.
    ...(hasLock && requested.mode === 'copy' && { mode: 'refresh' }),
  };
  const attempt = (key: string, remotes: readonly RemoteVersion[], inner: AbortSignal): Promise<void> =>
    importKey({ ...job, signal: inner }, key, remotes).catch((error: unknown) =>
      onKeyFailure({ ...job, signal: inner }, key, error),
    );
  const seen = new KeySet();
  // A check lists twice, because it would call the buckets equal if one listing missed what this cluster lacks.
  for (let listings = job.mode === 'check' ? 2 : 1; listings > 0; listings -= 1)
    await forEachLimit(
      readAhead(sourceKeys(job, job.source.address.prefix), limits.s3PageMax, signal),
      limits.importedKeysInFlight,
      async ([key, remotes], inner) => {
        const hasOtherVersions = job.mode === 'check' && seen.add(`${key}/../${remotes.length}`);
        // A server may repeat a key that is written during the listing, with only some of its versions.
        if (seen.add(key) || hasOtherVersions) await attempt(key, remotes, inner);
      },
      signal,
    );
  await forEachLimit(
    localKeys(job),
    limits.importedKeysInFlight,
    async (key, inner) => {
      if (seen.add(key)) await attempt(key, job.surplus === 'delete' ? await listOneKey(job, key) : [], inner);
    },
    signal,
  );
}

/** Rethrows an error that every other key would have too. */
async function onKeyFailure(
  { source, bucket, tally, listener, signal }: ImportJob,
  key: string,
  error: unknown,
): Promise<void> {
  if (
    signal.aborted ||
    (['disk-full', 'no-leader', 'unreachable', 'too-few-copies', 'key-refused'] as const).some((code) =>
      isOffshoreError(error, code),
    )
  )
    throw error;
  if (isOffshoreError(error, 'remote-unavailable')) await source.read({ method: 'HEAD' }, signal);
  tally.failed += 1;
  await listener.onFailure(bucket, key, error instanceof S3Error ? importError(error.message, 'bad-request') : error);
}

async function* localKeys({
  client,
  bucket,
  source,
  versions,
  signal,
}: ImportJob): AsyncGenerator<string, void, undefined> {
  const query = {
    bucket,
    prefix: source.address.prefix,
    delimiter: '',
    limit: limits.s3PageMax,
    ...(versions === 'all' && { versions }),
  };
  for (let position = {}; ; ) {
    const { rows, next } = await client.listKeys({ ...query, ...position }, signal);
    yield* rows.map(({ key }) => key);
    if (next === undefined && rows.length < query.limit) return;
    position = next === undefined ? { after: rows.at(-1)?.key } : { from: next };
  }
}

/** Keeps 12 bytes of each key's hash, in many sets, because one `Set` is limited to 16 million entries. */
class KeySet {
  readonly #sets = Array.from({ length: 256 }, () => new Set<string>());

  /** Returns false if the key was already there. */
  add(key: string): boolean {
    const digest = hash('sha256', key, 'binary');
    const set = this.#sets[digest.charCodeAt(31)] as Set<string>;
    return set.size < set.add(digest.slice(0, 12)).size;
  }
}

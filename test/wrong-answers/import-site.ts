// A cluster into which tests import from a source in memory, and the comparable forms of both sides.

import { hash } from 'node:crypto';
import type { Clock } from '../../src/base/clock.ts';
import { isOffshoreError, messageOf } from '../../src/base/errors.ts';
import { seededRng } from '../../src/base/rng.ts';
import { createServingClient } from '../../src/client/offshore-client.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { type BucketRecord, formatLock, lockOf } from '../../src/model/s3.ts';
import { httpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { sha256Of } from '../../src/platform/node-crypto.ts';
import { nodeRng } from '../../src/platform/node-rng.ts';
import type { OutboundHttp } from '../../src/protocol/outbound.ts';
import { bucketRecordOf, objectRecordOf } from '../../src/protocol/s3-api.ts';
import { KeyLookupCache } from '../../src/roles/s3/lookup-cache.ts';
import { s3ClientOf } from '../../src/roles/s3/s3-cluster.ts';
import { findKey } from '../../src/roles/shell/find-key.ts';
import { lateHashPool } from '../../src/roles/shell/late-parts.ts';
import { sendWithKey } from '../../src/roles/shell/machine-logins.ts';
import type { S3Client } from '../../src/s3/cluster.ts';
import { keyStateOf } from '../../src/s3/core/key-state.ts';
import { importBuckets } from '../../src/s3/import/import-buckets.ts';
import type { ImportOptions } from '../../src/s3/import/import-job.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { ImportSource } from './import-source.ts';

export interface Report {
  /** The command would exit with 1 for these. */
  readonly failures: readonly string[];
  readonly warnings: readonly string[];
}

export interface ComparableVersion {
  readonly key: string;
  readonly modifiedMs: number;
  readonly etag: string | undefined;
  readonly headers: string | undefined;
  readonly tag: string | undefined;
  readonly lock: string;
}

export interface Imported {
  readonly settings: BucketRecord;
  readonly versions: readonly ComparableVersion[];
}

/** Retries do not wait. */
const hastyClock: Clock = {
  monotonicMs: () => nodeClock.monotonicMs(),
  wallMs: () => nodeClock.wallMs(),
  schedule: (delayMs, call) => nodeClock.schedule(delayMs > 10_000 ? delayMs : 0, call),
};
const { signal } = new AbortController();

export class ImportSite {
  readonly close: () => Promise<void>;
  readonly #files: RemoteFiles;
  readonly #client: S3Client;
  #buckets = 0;

  static async up(): Promise<ImportSite> {
    const cluster = await LiveCluster.up({ trackers: 1, seeders: 1, capacity: '512M', shell: 'in-process' });
    const [trackers, clock, rng] = [cluster.trackerUrls, nodeClock, nodeRng()];
    const [plain, hasher] = [httpSend({}, { clock }), lateHashPool(() => false)];
    const key = await findKey(trackers, process.env, { send: plain, clock });
    if (key === undefined) throw new Error('the cluster has no key for root');
    const [root, role] = ([undefined, 's3'] as const).map((as) => {
      const send = sendWithKey(key, { trackers, as }, { plain, clock, rng });
      return { send, files: createServingClient({ trackers }, { send, clock, rng, hasher, sha256: sha256Of }) };
    });
    if (root === undefined || role === undefined) throw new Error('unreachable');
    return new ImportSite(root.files, s3ClientOf(role.files, { clock, cache: new KeyLookupCache(0) }), async () => {
      for (const each of [root.files, role.files, root.send, role.send, plain, hasher]) await each.close();
      await cluster.down();
    });
  }

  private constructor(files: RemoteFiles, client: S3Client, close: () => Promise<void>) {
    this.#files = files;
    this.#client = client;
    this.close = close;
  }

  newSource(pageRows?: number): ImportSource {
    return new ImportSource(`bucket-${++this.#buckets}`, pageRows);
  }

  /** By default like `s3 import --versions --delete --metadata`. */
  async run(
    source: ImportSource,
    options: Partial<ImportOptions> = {},
    http: OutboundHttp = source.http,
  ): Promise<Report> {
    const report = { failures: [] as string[], warnings: [] as string[] };
    await importBuckets(
      {
        url: `http://127.0.0.1/${source.bucket}`,
        credentials: { accessKey: 'key', secretKey: 'secret' },
        bucket: undefined,
        owner: { name: 'root', uid: 0 },
        versions: 'all',
        surplus: options.mode === 'check' ? 'keep' : 'delete',
        mode: 'refresh',
        operationId: '0'.repeat(32),
        ...options,
      },
      {
        files: this.#files,
        client: this.#client,
        http,
        clock: hastyClock,
        rng: seededRng(++this.#buckets),
        listener: {
          onProgress: () => undefined,
          onBucket: async () => undefined,
          onSkippedSetting: async (_, text) => void report.warnings.push(text),
          onFailure: async (_, key, error) => {
            if (!isOffshoreError(error)) throw error;
            report.failures.push(`${key ?? 'bucket'}: ${messageOf(error)}`);
          },
        },
      },
      signal,
    );
    return report;
  }

  /** Undefined if the bucket does not exist. */
  async imported({ bucket }: ImportSource): Promise<Imported | undefined> {
    const states = await Promise.all(
      [...new Set(new ImportSource('').versions.map(({ key }) => key))].map(async (key) => {
        const place = await this.#client.lookUp({ bucket, key, denials: 'obeyed' }, signal);
        return keyStateOf({ bucket, key, place, settings: bucketRecordOf(place.bucket) }, objectRecordOf);
      }),
    ).catch((error: unknown) => (isOffshoreError(error, 'not-found') ? [] : Promise.reject(error)));
    const versions = states.flatMap(({ key, current, older }) =>
      [...(current === undefined ? [] : [current]), ...older].map(({ node, record }) => ({
        key,
        modifiedMs: node.mtimeMs,
        etag: record.etag,
        headers: record.headers?.join(),
        tag: record.tags?.[0]?.[0],
        lock: formatLock(lockOf(node)),
      })),
    );
    return states[0] && { settings: states[0].settings, versions };
  }
}

export function comparableVersions({ versions }: ImportSource): readonly ComparableVersion[] {
  return versions.map(({ key, modifiedMs, body, tag, retainedUntil, hold = 'NONE' }) => ({
    key,
    modifiedMs,
    etag: body === undefined ? undefined : hash('md5', body),
    headers: body === undefined ? undefined : `x-amz-meta-key,${key}`,
    tag,
    lock: `${retainedUntil === undefined ? 'NONE 0' : `GOVERNANCE ${Date.parse(retainedUntil)}`} ${hold}`,
  }));
}

// The program's runner and readers between a bucket in memory and a stand-in for a cluster, whose state is one block for
// each file. A site can be copied, so that one step can be tried with many different answers.

import { hash } from 'node:crypto';
import { bucketTarget } from '../../src/backup/bucket-target.ts';
import { addTarget, openWithSecret } from '../../src/backup/open-backup.ts';
import { chunkSourceOf, type PointChoice, readPointState, selectPoint } from '../../src/backup/restore/read-point.ts';
import { refillCluster } from '../../src/backup/restore/refill.ts';
import { BackupRunner } from '../../src/backup/runner.ts';
import type { Point } from '../../src/backup/store/points.ts';
import type { Repository } from '../../src/backup/store/repository.ts';
import type { BackupTarget } from '../../src/backup/target.ts';
import type { TargetJob } from '../../src/backup/target-job.ts';
import type { Clock } from '../../src/base/clock.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { BackupSettings, ListedChunk } from '../../src/model/backup.ts';
import { classCode } from '../../src/model/storage-class.ts';
import type { BackupChangeRequest } from '../../src/protocol/backup-target-api.ts';
import type { OutboundHttp } from '../../src/protocol/outbound.ts';
import { parseBucketUrl, RemoteBucket } from '../../src/s3/client/remote-bucket.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import type { MemoryBucket } from './memory-bucket.ts';

/** The number of each file's content, below 64. Each is one chunk. */
export type Contents = readonly number[];

const { signal } = new AbortController();
const secret = new ClusterSecret(1, '5e'.repeat(32)).reveal();
const contents = Array.from({ length: 64 }, (_, content) =>
  Buffer.concat(Array.from({ length: 10 }, (__, at) => hash('sha256', `${content} ${at}`, 'buffer'))),
);
const chunkIds = contents.map((bytes) => hash('sha256', bytes));

export class BackupSite {
  /** The files at each log index. */
  history: readonly Contents[] = [[]];
  settings: BackupSettings = {
    name: 'cloud',
    url: 'http://s3.test/bucket',
    everyMs: 1000,
    overdueMs: 2000,
    keep: { hourly: 2, daily: 2, monthly: 1 },
    state: 'active',
  };
  /** The backup key that the cluster stores. */
  key: string | undefined;
  risks: readonly string[] = [];
  level = 6;
  /** The part of the time that is a recent leap of the clock. */
  leapMs = 0;
  http: OutboundHttp;
  openTarget = (_mode?: 'create'): BackupTarget => {
    const deps = { http: ((...call) => this.http(...call)) as OutboundHttp, clock: this.#clock, rng: seededRng(1) };
    const { url } = this.settings;
    return bucketTarget(url, new RemoteBucket(parseBucketUrl(url), { accessKey: 'a', secretKey: 's' }, deps));
  };
  readonly bucket: MemoryBucket;
  #draws: number;
  #runner: BackupRunner | undefined;

  constructor(bucket: MemoryBucket, draws = 0) {
    this.bucket = bucket;
    this.http = bucket.http;
    this.#draws = draws;
  }

  /** With a new runner, and a bucket that answers correctly. */
  copy(): BackupSite {
    const { history, settings, key, risks } = this;
    return Object.assign(new BackupSite(this.bucket.copy(), this.#draws), { history, settings, key, risks });
  }

  change(files: Contents): void {
    this.history = [...this.history, files];
  }

  add(): Promise<'created' | 'continued'> {
    return addTarget({ settings: this.settings }, { ...this.#deps(), files: this.#files() }, signal);
  }

  run<Result>(cache: 'use' | 'drop', work: (job: TargetJob) => Promise<Result>): Promise<Result> {
    this.#runner ??= new BackupRunner({ ...this.#deps(), files: this.#files(), clock: this.#clock, machine: 'pc' });
    return this.#runner.withTarget({ name: this.settings.name, waitMs: 0, cache }, signal, work);
  }

  /** As a restore does: with nothing but the secret. */
  async open(): Promise<Repository> {
    return (await openWithSecret(this.settings, async () => secret, this.#deps(), signal)).repository;
  }

  async restore(choice: PointChoice = { kind: 'time', wallMs: Infinity }): Promise<Contents> {
    const repository = await this.open();
    return readFiles(repository, (await selectPoint(repository, choice, signal)).point);
  }

  /** Returns the bytes that the backup lacks. */
  async refill(): Promise<number> {
    const deps = { files: this.#files(), repository: await this.open(), onProgress: () => undefined };
    return (await refillCluster(deps, signal)).missingBytes;
  }

  /** Pauses between attempts take no time, and longer timers never fire. */
  readonly #clock = {
    wallMs: () => this.bucket.nowMs,
    monotonicMs: () => 0,
    schedule: (delayMs: number, call: () => void) => {
      const timer = delayMs <= 5000 ? setImmediate(call) : undefined;
      return () => clearImmediate(timer);
    },
  } as Clock;

  #deps() {
    const drawSecret = (): string => hash('sha256', String(this.#draws++));
    return {
      openTarget: (_: unknown, mode?: 'create') => this.openTarget(mode),
      drawSecret,
      nowMs: this.#clock.wallMs,
    };
  }

  #files(): RemoteFiles {
    const absent = () => Promise.reject(new OffshoreError('not-found'));
    const { settings } = this;
    const backups = {
      overview: async () => ({
        nowMs: this.bucket.nowMs,
        safeMs: this.bucket.nowMs - this.leapMs,
        level: this.level,
        targets: this.key === undefined ? [] : [{ settings: this.settings, report: {}, risks: this.risks }],
      }),
      access: async () => (this.key ? { url: settings.url, key: this.key, secret: { number: 1, secret } } : absent()),
      change: async (change: BackupChangeRequest) => {
        if (change.kind === 'set-target') this.key = change.secrets?.key;
        if ('risk' in change) this.risks = change.state === 'found' ? [change.risk] : [];
      },
      withState: (base: number | undefined, _: AbortSignal, use: (state: unknown) => unknown) => use(this.#pin(base)),
      readChunk: async ({ chunk }: ListedChunk) => Buffer.from(bytesOf(contentOf(chunk))),
      canReadChunk: async () => false,
      lackingChunks: async (chunks: readonly ListedChunk[]) => chunks,
      storeChunk: async ({ chunk }: ListedChunk, bytes: Uint8Array) => mustBeContent(contentOf(chunk), bytes),
    };
    return {
      backups,
      locks: { take: async () => ({ lost: signal, release: async () => undefined }) },
      access: { secret: async () => ({ number: 1, secret }) },
      status: async () => ({ access: 'closed', backups: [], secret: { copy: 'saved' }, seeders: [{ state: 'up' }] }),
      stat: absent,
    } as unknown as RemoteFiles;
  }

  #pin(base: number | undefined): unknown {
    const [index, files = []] = [this.history.length - 1, this.history.at(-1)];
    const keyOf = (at: number): string => at.toString(16).padStart(2, '0');
    const sumOf = (total: number): string => total.toString(16).padStart(32, '0');
    const changed = files.flatMap((content, at) => (this.history[base ?? 0]?.[at] === content ? [] : [keyOf(at)]));
    return {
      index,
      wallMs: this.bucket.nowMs,
      header: '',
      secretNumber: 1,
      stateHash: sumOf(files.reduce((total, content) => total + content, 0)),
      async *changePages() {
        yield { keys: changed, extent: base === index ? 'bookkeeping' : 'data' };
      },
      async *blocks({ after = '', through = 'ff' }) {
        for (const [at, content] of files.entries())
          if (keyOf(at) > after && keyOf(at) <= through)
            yield { lastKey: Uint8Array.of(at), sum: sumOf(content), rows: Uint8Array.of(at, content) };
      },
      async *chunks() {
        yield files.map(chunkOf);
      },
    };
  }
}

/** Throws `backup-damaged` if something is missing. */
export async function readFiles(repository: Repository, point: Point): Promise<Contents> {
  const [files, read] = [[] as number[], chunkSourceOf(repository)];
  for await (const { rows } of readPointState(repository, point, signal)) files.push(rows[1] ?? 0);
  for (const content of files)
    mustBeContent(content, await read({ ...chunkOf(content), path: '/file' } as never, signal));
  return files;
}

function bytesOf(content: number): Buffer {
  return contents[content] as Buffer;
}

function chunkOf(content: number): ListedChunk {
  return { chunk: chunkIds[content], classCode: classCode({ kind: 'copies', copies: 1 }), bytes: 320 } as ListedChunk;
}

function contentOf(chunk: string): number {
  return chunkIds.indexOf(chunk);
}

function mustBeContent(content: number, bytes: Uint8Array): void {
  if (!bytesOf(content).equals(bytes)) throw new Error(`content ${content} was restored with other bytes`);
}

// Caches the layout, and the stamps that come with reading it. Concurrent callers share one read. A stamp may be older
// than its layout, never newer: that errs towards `reupload`, never towards a lost chunk.

import { Coalesce } from '../../async/coalesce.ts';
import { retry } from '../../async/retry.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { Layout } from '../../model/layout.ts';
import { classCode, parseStorageClass, type ClassCode } from '../../model/storage-class.ts';
import { empty } from '../../protocol/schema/values.ts';
import { layoutAnswer } from '../../protocol/layout-api.ts';
import type { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

/** What a writer needs before its first touch. */
export interface WriteGrant {
  readonly storageClass: string;
  readonly classCode: ClassCode;
  /** Index at which the layout was read. */
  readonly stamp: LogIndex;
}

/**
 * `recent` takes the stamp of the last grant for a second, and `reused` for a minute. This saves a request, and risks
 * `reupload`.
 */
export type StampAge = 'fresh' | 'recent' | 'reused';

export class LayoutCache {
  readonly #timeoutMs: number;
  readonly #trackers: TrackerClient;
  readonly #identity: ClusterIdentity;
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #reads = new Coalesce<string, { readonly layout: Layout; readonly index: LogIndex }>();
  readonly #lastGrants = new Map<string, { readonly grant: WriteGrant; readonly readMs: number }>();
  #layout: Layout | undefined;
  #level = 1;
  #logsBodies = false;
  /** Shared between uploads, so that only the first of many files waits for a seeder. */
  #seederlessSinceMs: number | undefined;

  constructor(
    options: { readonly timeoutMs: number },
    deps: {
      readonly trackers: TrackerClient;
      readonly identity: ClusterIdentity;
      readonly clock: Clock;
      readonly rng: Rng;
    },
  ) {
    this.#timeoutMs = options.timeoutMs;
    this.#trackers = deps.trackers;
    this.#identity = deps.identity;
    this.#clock = deps.clock;
    this.#rng = deps.rng;
  }

  /** The cluster's format level, as last reported by the trackers. */
  get level(): number {
    return this.#level;
  }

  /** Whether the trackers took small bodies into their log when they were last asked, and the class had seeders. */
  logsBodies(storageClass: string): boolean {
    return this.#logsBodies && this.#lastGrants.has(storageClass);
  }

  /** The cached layout, if any. */
  peek(): Layout | undefined {
    return this.#layout;
  }

  async current(signal: AbortSignal): Promise<Layout> {
    return this.#layout ?? (await this.refresh(signal));
  }

  /** Fetches the layout from the trackers. */
  async refresh(signal: AbortSignal): Promise<Layout> {
    return (await this.#read(undefined, signal)).layout;
  }

  /** A layout newer than `version`, if there is one. Queries the trackers only if the cached layout is not newer. */
  async newerThan(version: LogIndex, signal: AbortSignal): Promise<Layout> {
    return this.#layout !== undefined && this.#layout.version > version ? this.#layout : this.refresh(signal);
  }

  /**
   * Gets a stamp with a linearizable read. Waits until every partition of the class has seeders, or throws
   * `too-few-copies`. Throws `no-seeder` sooner if the cluster has no seeder at all.
   */
  async grant(storageClass: string, signal: AbortSignal, stamp: StampAge = 'fresh'): Promise<WriteGrant> {
    const nowMs = this.#clock.monotonicMs();
    const last = this.#lastGrants.get(storageClass);
    const ageMsMax = stamp === 'reused' ? limits.stampReusedMs : limits.stampRecentMs;
    if (stamp !== 'fresh' && last !== undefined && nowMs - last.readMs < ageMsMax) return last.grant;
    const grant = await this.#readGrant(storageClass, signal);
    this.#lastGrants.set(storageClass, { grant, readMs: nowMs });
    return grant;
  }

  async #readGrant(storageClass: string, signal: AbortSignal): Promise<WriteGrant> {
    const parsed = parseStorageClass(storageClass);
    if (parsed === undefined) throw new OffshoreError('bad-answer', { storageClass });
    const code = classCode(parsed);
    await this.#awaitFirstSeeder(signal);
    const options = {
      attemptsMax: limits.trackerAttemptsMax,
      deadlineMs: this.#timeoutMs,
      backoff: { baseMs: 50, capMs: 1000 },
    };
    return retry(
      async (attempt) => {
        const { layout, index } = await this.#readOpen(storageClass, code, attempt.signal);
        const lists = layout.classes.find((each) => each.classCode === code);
        if (lists === undefined || lists.partitions.some((each) => each.now.length === 0))
          throw new OffshoreError('too-few-copies', { storageClass });
        return { storageClass, classCode: code, stamp: index };
      },
      options,
      { clock: this.#clock, rng: this.#rng },
      signal,
    );
  }

  /** Gives the seeders of a new cluster a moment to join. */
  async #awaitFirstSeeder(signal: AbortSignal): Promise<void> {
    const hasSeeder = ({ seeders }: Layout): boolean => seeders.some(({ state }) => state !== 'removed');
    for (let layout = await this.current(signal); !hasSeeder(layout); layout = await this.refresh(signal)) {
      const nowMs = this.#clock.monotonicMs();
      this.#seederlessSinceMs ??= nowMs;
      if (nowMs - this.#seederlessSinceMs >= limits.gatherSeedersMs) throw new OffshoreError('no-seeder');
      await sleep(limits.foundRestMs, this.#clock, signal);
    }
  }

  /** The layout once the class has its first lists. */
  async #readOpen(
    storageClass: string,
    code: ClassCode,
    signal: AbortSignal,
  ): Promise<{ readonly layout: Layout; readonly index: LogIndex }> {
    const read = await this.#read(undefined, signal);
    if (read.layout.classes.some((each) => each.classCode === code)) return read;
    try {
      await this.#trackers.mutate('openClass', { class: storageClass }, empty, signal);
    } catch (error) {
      // Trackers of 0.1.0 open the class when its layout is requested.
      if (isOffshoreError(error, 'method-not-allowed')) return this.#read(storageClass, signal);
      // Opening a class is idempotent, so an unknown outcome is harmless.
      throw isOffshoreError(error, 'outcome-unknown') ? (error.cause ?? error) : error;
    }
    return this.#read(undefined, signal);
  }

  #read(
    storageClass: string | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly layout: Layout; readonly index: LogIndex }> {
    return this.#reads.run(storageClass ?? '', signal, async (inner) => {
      const response = await this.#trackers.read(
        'layout',
        { known: this.#layout?.version, class: storageClass },
        layoutAnswer,
        inner,
      );
      this.#identity.learn(response.cluster, 'layout');
      this.#level = Math.max(this.#level, response.level ?? 1);
      this.#logsBodies = response.logsBodies === true;
      return { layout: this.#adopt(response.layout), index: response.index };
    });
  }

  /** Responses may arrive out of order: keep the newest version. */
  #adopt(read: Layout | undefined): Layout {
    if (read !== undefined && (this.#layout === undefined || read.version > this.#layout.version)) this.#layout = read;
    if (this.#layout === undefined)
      throw new OffshoreError('bad-answer', { reason: 'missing layout in the first response' });
    return this.#layout;
  }
}

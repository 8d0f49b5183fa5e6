// Duty of the leader: rewrites bundles that must drop the bytes of deleted files, and bundles that are less than half
// used (any with unused bytes, when disks are full). It also merges small bundles, and small files that have their own
// chunks, once they have not been written for a while. After each rewrite it sleeps in proportion to the work.

import { sleep } from '../../../async/sleep.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { PageId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { ClassPage } from '../../../storage/meta/core/records/records-content.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { filesToMerge, type SmallFile } from '../../../storage/meta/query-bundles.ts';
import { BundleBuilder, type BundleBuilderDeps } from '../bundle-builder.ts';
import { filesOfFirstChunks } from '../core/bundle-plan.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { readStored } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';
import { MergeSchedule } from './merge-schedule.ts';
import type { SpaceReclaimer } from './reclaim-space.ts';

export type BundlerDeps = BundleBuilderDeps & {
  readonly proposer: Pick<Proposer, 'propose' | 'clusterAge'>;
  readonly log: Logger;
  readonly roster: Pick<Roster, 'isAlive' | 'space'>;
  readonly reclaimer: Pick<SpaceReclaimer, 'pressure'>;
};

/** `bundles`: the bundles that contain the files; empty for files that have their own chunks. */
interface Candidates {
  readonly files: readonly SmallFile[];
  readonly bundles: readonly ClassPage[];
}

export class Bundler implements Duty {
  readonly name = 'bundle';
  readonly restMs = limits.collectRestMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: BundlerDeps;
  readonly #builder: BundleBuilder;
  /** Where the search for sparse bundles resumes, and when the next search begins. */
  #cursor: string | undefined;
  #nextSearchMs = 0;
  /** The usage threshold of that search. */
  #searchThreshold: number = limits.bundleInUseMax;
  readonly #merges = new MergeSchedule();
  /** Drops to one after a failure, so that an unreadable bundle does not keep others from being rewritten. */
  #mergeLimit: number = limits.bundlesMergedMax;
  /** Until when each failed bundle is skipped. */
  readonly #failed = new Map<PageId, number>();

  constructor(deps: BundlerDeps) {
    this.#deps = deps;
    this.#builder = new BundleBuilder(deps);
  }

  /** Bundles that could not be read or rewritten at the last attempt. */
  get stuck(): ReadonlySet<PageId> {
    return new Set(this.#failed.keys());
  }

  async round(_leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, clock, log } = this.#deps;
    for (let iteration = 0; iteration < limits.collectTurnsMax; iteration += 1) {
      const startMs = clock.monotonicMs();
      const { level, candidates, restFactor } = await readStored(raft, async (queries) => {
        const facts = await queries.facts();
        const level = facts?.level ?? 1;
        return {
          level,
          candidates: level < 2 ? undefined : await this.#find(queries, startMs),
          restFactor: facts?.settings.restFactor ?? limits.restFactor,
        };
      });
      if (candidates === undefined) return level < 2 ? undefined : this.#nextMs();
      const files = await this.#move(candidates, signal);
      if (files > 0) log.info('files.bundled', { files });
      // Recent rewrites free space as soon as seeders have deleted the old bundles.
      else if (this.#isSpaceShort) return this.restMs;
      const pauseMs = files === 0 ? limits.conversionRestMsMax : restFactor * (clock.monotonicMs() - startMs);
      await sleep(Math.min(limits.conversionRestMsMax, pauseMs), clock, signal);
    }
    return this.restMs;
  }

  get #isSpaceShort(): boolean {
    return this.#deps.reclaimer.pressure !== 'ample';
  }

  /** Even without a new entry, there is work when a search is unfinished or files have been idle for long enough. */
  #nextMs(): number {
    if (this.#isSpaceShort || this.#cursor !== undefined) return this.restMs;
    return Math.max(this.restMs, Math.min(this.#nextSearchMs, this.#merges.dueMs) - this.#deps.clock.monotonicMs());
  }

  async #move(candidates: Candidates, signal: AbortSignal): Promise<number> {
    try {
      const { files } = await this.#builder.move(candidates.files, signal);
      this.#mergeLimit = limits.bundlesMergedMax;
      return files;
    } catch (error) {
      if (!isOffshoreError(error) || error.code === 'not-leader' || error.code === 'no-leader' || signal.aborted)
        throw error;
      this.#deps.log.warn('duty.failed', { duty: this.name, ...errorFields(error) });
      // A full disk is not the fault of any bundle.
      if (error.code === 'disk-full' && candidates.bundles.length > 0) return 0;
      const [only, ...more] = candidates.bundles;
      if (only === undefined) this.#merges.finishSpan();
      else if (more.length === 0) this.#failed.set(only.page, this.#deps.clock.monotonicMs() + limits.passRestMsMax);
      this.#mergeLimit = 1;
      return 0;
    }
  }

  async #find(queries: MetaQueries, nowMs: number): Promise<Candidates | undefined> {
    for (const [page, untilMs] of this.#failed) if (untilMs <= nowMs) this.#failed.delete(page);
    const bundles = await queries.bundlesDue(
      limits.bundlesMergedMax + this.#failed.size,
      this.#deps.proposer.clusterAge(),
    );
    return (
      (await this.#filesOf(bundles, queries)) ??
      (await this.#findSparse(queries, nowMs)) ??
      this.#findMergeable(queries, nowMs)
    );
  }

  /** The files of the first few bundles that have the same class. */
  async #filesOf(all: readonly ClassPage[], queries: MetaQueries): Promise<Candidates | undefined> {
    const eligible = all.filter(({ page }) => !this.#failed.has(page));
    const bundles: ClassPage[] = [];
    const files: SmallFile[] = [];
    const sameClass = eligible.filter(({ classCode }) => classCode === eligible[0]?.classCode);
    for (const bundle of sameClass.slice(0, this.#mergeLimit)) {
      const more = await queries.filesOfBundle(bundle);
      if (this.#isSpaceShort && filesOfFirstChunks([...files, ...more]).length < files.length + more.length) break;
      files.push(...more);
      bundles.push(bundle);
    }
    return bundles.length === 0 ? undefined : { files, bundles };
  }

  async #findSparse(queries: MetaQueries, nowMs: number): Promise<Candidates | undefined> {
    const isSpaceNeeded = this.#deps.reclaimer.pressure === 'history-gone';
    const inUseMax = (await this.#isNearlyFull(queries))
      ? 1
      : isSpaceNeeded
        ? limits.bundleInUseMaxWhenFull
        : limits.bundleInUseMax;
    if (this.#searchThreshold !== inUseMax) {
      this.#searchThreshold = inUseMax;
      this.#nextSearchMs = nowMs;
      this.#cursor = undefined;
    }
    if (nowMs < this.#nextSearchMs) return undefined;
    const { bundles, next } = await queries.emptyingBundles(this.#cursor, inUseMax);
    // The same page is searched again next time, because its files may not fit in one chunk.
    const candidates = await this.#filesOf(bundles, queries);
    if (candidates !== undefined) return candidates;
    this.#cursor = next;
    const pauseMs = isSpaceNeeded ? limits.bundleSearchPauseMsWhenFull : limits.bundleSearchPauseMs;
    if (next === undefined) this.#nextSearchMs = nowMs + pauseMs;
    return undefined;
  }

  /** If so, even one removed file justifies rewriting its bundle: the alternative is to reject writes. */
  async #isNearlyFull(queries: MetaQueries): Promise<boolean> {
    const { reclaimer, roster } = this.#deps;
    if (reclaimer.pressure !== 'history-gone') return false;
    return (await queries.seeders()).some(({ id }) => {
      const space = roster.isAlive(id) ? roster.space(id) : undefined;
      return (
        space !== undefined &&
        (space.condition === 'full' || space.freeBytes < space.totalBytes * limits.bundleFreeShareMin)
      );
    });
  }

  /**
   * Files that were published together have adjacent numbers and are read together. A lone small file among larger ones
   * is left as it is.
   */
  async #findMergeable(queries: MetaQueries, nowMs: number): Promise<Candidates | undefined> {
    // Capped by the grace period, so that chunks of short-lived files are not kept longer than other chunks.
    const idleMs = Math.min(
      limits.bundleQuietMs,
      (await queries.facts())?.settings.collectGraceMs ?? limits.bundleQuietMs,
    );
    const merges = this.#merges;
    merges.update({ atMs: nowMs, next: await queries.nextContent() }, idleMs, this.#isSpaceShort);
    for (let scanned = 0; scanned < limits.bundleSpansMax; scanned += 1) {
      const { span } = merges;
      if (span === undefined) break;
      const bundled = await queries.pinned((view) => filesToMerge(view, span));
      const all =
        merges.scope === 'all'
          ? [...(await queries.lonelyFiles(span)), ...bundled]
          : bundled.filter(({ hasOrphans }) => hasOrphans);
      for (const code of new Set(all.map(({ classCode }) => classCode))) {
        const files = all.filter(({ classCode }) => classCode === code);
        const hasOrphans = bundled.some((each) => each.hasOrphans && each.classCode === code);
        if (hasOrphans || new Set(files.map(({ page }) => page)).size > 1)
          return { files: this.#isSpaceShort ? filesOfFirstChunks(files) : files, bundles: [] };
      }
      merges.finishSpan();
    }
    return undefined;
  }
}

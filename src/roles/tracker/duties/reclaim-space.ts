// Duty of the leader: when seeders are low on space, discards history before writes are rejected. It starts with the
// oldest changes and stops once enough is free. It keeps history that snapshots reference, history that a directory's
// `retention` requires, and each user's share (`history-shares.ts`).

import type { Clock } from '../../../base/clock.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import { classCode, defaultClass, fromClassCode, parseStorageClass, widthOf } from '../../../model/storage-class.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { Command, CommandResult } from '../../../storage/meta/core/command.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { Since } from '../../../storage/meta/core/records/record-parts.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import { sharesHistory } from '../../../storage/meta/core/retention/retention.ts';
import { bytesToReclaim, type SeederCapacity } from '../core/low-space.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { HistoryShares } from '../shares/history-shares.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface SpaceReclaimerDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'propose' | 'clusterAge'>;
  readonly roster: Roster;
  readonly clock: Clock;
  readonly log: Logger;
}

/** `history-gone`: seeders are low on space, and no version or removed file is left to discard. */
export type SpacePressure = 'ample' | 'short' | 'history-gone';

/** The bytes discarded recently, and the free space before that. Seeders need a while to delete the chunks. */
interface PendingReclaim {
  readonly index: LogIndex;
  readonly atMs: number;
  readonly freeBytes: number;
  readonly freedBytes: number;
}

/** The commands of one step. `bytes`: the size of the chunks that they condemn, counting all copies. */
interface ReclaimStep {
  readonly commands: readonly Command[];
  readonly bytes: number;
}

interface ReclaimTarget {
  readonly batchSize: number;
  readonly missingBytes: number;
  readonly shares: HistoryShares | undefined;
}

export class SpaceReclaimer implements Duty {
  readonly name = 'make-room';
  readonly restMs = limits.collectRestMs;
  readonly wokenBy = ['space', 'presence'] as const;
  readonly #deps: SpaceReclaimerDeps;
  readonly #shares: HistoryShares;
  #pending: PendingReclaim | undefined;
  #cursor: string | undefined;
  #pressure: SpacePressure = 'ample';

  constructor(deps: SpaceReclaimerDeps) {
    this.#deps = deps;
    this.#shares = new HistoryShares(deps.clock);
  }

  get pressure(): SpacePressure {
    return this.#pressure;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, roster, proposer, clock, log } = this.#deps;
    roster.enter(leadership);
    const seeders = await this.#writableSeeders();
    const needed = bytesToReclaim(seeders.map(({ capacity }) => capacity));
    if (needed === 0) {
      this.#pending = undefined;
      this.#pressure = 'ample';
      return undefined;
    }
    if (this.#pressure === 'ample') this.#pressure = 'short';
    const freeBytes = seeders.reduce((sum, { capacity }) => sum + capacity.freeBytes, 0);
    const pendingBytes = this.#pendingBytes(seeders, freeBytes);
    if (pendingBytes >= needed) return this.restMs;
    const shares = await readLocal(raft, (queries) => this.#countShares(queries, seeders));
    let freedBytes = pendingBytes;
    let index: LogIndex | undefined;
    // Changes to prune per step. It starts low, because one large file may be enough, and grows for small files.
    let batchSize = 1;
    let last: Command['kind'] | undefined;
    let pressure = this.#pressure;
    for (let step = 0; step < limits.yieldTurnsMax && freedBytes < needed; step += 1) {
      const missingBytes = needed - freedBytes;
      const { commands, bytes } = await readLocal(raft, (queries) =>
        this.#nextStep(queries, { batchSize, missingBytes, shares }),
      );
      if (commands.length === 0) {
        if (last !== 'prune') pressure = 'history-gone';
        break;
      }
      const kind = commands[0]?.kind;
      const isSlow = kind === 'condemn' ? bytes * 4 < missingBytes : kind === 'prune' && last === 'prune';
      if (isSlow) batchSize = Math.min(limits.yieldItemsMax, batchSize * 2);
      // Condemning chunks that no file needs, such as rewritten bundles, says nothing about history.
      if (kind !== 'condemn') pressure = 'short';
      // Reaping a removed tree completes the preceding prune, so it does not reset `last`.
      if (kind !== 'reap') last = kind;
      const committed = await proposer.propose(commands, signal, 'frees');
      index = committed.index;
      if (committed.results.some(isAccepted)) freedBytes += bytes;
    }
    this.#pressure = pressure;
    // Nothing else can be discarded, so the quarantine is emptied.
    const quarantined = seeders.some(({ quarantinedBytes }) => quarantinedBytes > 0);
    if (freedBytes === pendingBytes && quarantined) {
      index = (await proposer.propose([{ kind: 'condemn', chunks: [], grace: 'skipped' }], signal, 'frees')).index;
    }
    if (index === undefined) return this.restMs;
    log.info('state.gave-way', { bytes: freedBytes - pendingBytes, needed: Math.ceil(needed - pendingBytes), index });
    this.#pending = { index, atMs: clock.monotonicMs(), freeBytes, freedBytes };
    return this.restMs;
  }

  /** Undefined in a cluster without users. */
  async #countShares(queries: MetaQueries, seeders: readonly WritableSeeder[]): Promise<HistoryShares | undefined> {
    if (!(await queries.pinned(async (view) => sharesHistory(view)))) return undefined;
    const clusterClass = parseStorageClass((await queries.facts())?.settings.defaultClass ?? '') ?? defaultClass;
    const diskBytes = seeders.reduce((sum, { capacity }) => sum + capacity.totalBytes, 0);
    await this.#shares.count(queries, diskBytes / Math.min(seeders.length, costOf(classCode(clusterClass))));
    return this.#shares;
  }

  /**
   * Discards chunks in their grace period first, then removed trees that are no longer visible, then the oldest
   * changes.
   */
  async #nextStep(queries: MetaQueries, { batchSize, missingBytes, shares }: ReclaimTarget): Promise<ReclaimStep> {
    const itemsPerCommand = limits.collectCommandItemsMax;
    const unreferenced = await queries.condemnable(limits.collectItemsMax, 'skipped', this.#deps.proposer.clusterAge());
    if (unreferenced.length > 0) {
      let bytes = 0;
      const chunks = unreferenced.filter((chunk) => {
        if (bytes >= missingBytes) return false;
        bytes += chunk.bytes * costOf(chunk.classCode);
        return true;
      });
      return {
        commands: partsOf(chunks, itemsPerCommand).map((part) => ({ kind: 'condemn', chunks: part, grace: 'skipped' })),
        bytes,
      };
    }
    const trees = await queries.reapable(itemsPerCommand);
    if (trees.length > 0) return { commands: [{ kind: 'reap', trees }], bytes: 0 };
    // Changes that must be kept are skipped a page at a time.
    for (let limit = batchSize; ; limit = limits.listPageMax) {
      const { changes: oldest, next } = await queries.yieldable(this.#cursor, limit);
      const changes: Since[] = [];
      for (const found of oldest)
        if (changes.length < batchSize && (shares?.tryDeduct(found) ?? true)) changes.push(found.change);
      const last = changes.at(-1);
      this.#cursor = last === undefined ? next : changeTable.key(last);
      if (last !== undefined)
        return {
          commands: partsOf(changes, itemsPerCommand).map((part) => ({ kind: 'prune', changes: part, age: 'skipped' })),
          bytes: 0,
        };
      if (next === undefined) return { commands: [], bytes: 0 };
    }
  }

  /** Bytes that will be freed without further action. Shortly after each step, that step is assumed to be enough. */
  #pendingBytes(seeders: readonly WritableSeeder[], freeBytes: number): number {
    if (this.#pending === undefined) return 0;
    const { index, atMs, freedBytes } = this.#pending;
    const waitedMs = this.#deps.clock.monotonicMs() - atMs;
    // With `history-gone` there is no need to wait: unreferenced chunks can always be deleted.
    if (waitedMs < limits.yieldWaitMsMin && this.#pressure !== 'history-gone') return Number.POSITIVE_INFINITY;
    const gainedBytes = Math.max(0, freeBytes - this.#pending.freeBytes);
    const isDeleted = seeders.every(({ collectedThrough }) => collectedThrough >= index);
    // A rewritten bundle frees little more than its replacement takes, so the gain would never be visible.
    const isGainVisible = this.#pressure === 'history-gone' || gainedBytes * 2 >= freedBytes;
    if (waitedMs >= limits.yieldWaitMsMax || (isDeleted && isGainVisible)) return 0;
    return Math.max(0, freedBytes - gainedBytes);
  }

  /** The seeders that accept chunks. A seeder that is down neither offers nor frees space. */
  async #writableSeeders(): Promise<readonly WritableSeeder[]> {
    const { raft, roster } = this.#deps;
    const seeders = await readLocal(raft, (queries) => queries.seeders());
    return seeders.flatMap(({ id, state }) => {
      const space = state === 'up' && roster.isAlive(id) ? roster.space(id) : undefined;
      if (space === undefined || space.condition === 'closed') return [];
      const { collectedThrough, quarantinedBytes } = space.upkeep;
      const freeBytes = space.condition === 'full' ? 0 : space.freeBytes;
      return [{ capacity: { totalBytes: space.totalBytes, freeBytes }, collectedThrough, quarantinedBytes }];
    });
  }
}

interface WritableSeeder {
  readonly capacity: SeederCapacity;
  readonly collectedThrough: number;
  readonly quarantinedBytes: number;
}

function isAccepted(result: CommandResult): boolean {
  return result.kind === 'counted' && result.accepted > 0;
}

/** The raw disk bytes that one byte of the class takes. */
function costOf(code: Parameters<typeof fromClassCode>[0]): number {
  const storageClass = fromClassCode(code);
  return widthOf(storageClass) / (storageClass.kind === 'copies' ? 1 : storageClass.data);
}

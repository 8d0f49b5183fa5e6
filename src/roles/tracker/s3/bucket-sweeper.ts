// Duty of the leader: sweeps each bucket (`bucket-sweep.ts`) a few times a day, and soon after its settings change.
// Like any other removal, its removals can be reverted with `undo`.

import { sleep } from '../../../async/sleep.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { Requester } from '../../../model/access.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import type { OperationId } from '../../../model/operation.ts';
import { bucketsPath, isBucketName } from '../../../model/s3.ts';
import { S3Error } from '../../../s3/core/errors.ts';
import { keysOfUser } from '../../../storage/meta/access/lists.ts';
import { mustActor } from '../../../storage/meta/core/access/actor.ts';
import { accountsFact, s3KeyFact } from '../../../storage/meta/core/access/records.ts';
import { settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { nowOf } from '../access/route-helpers.ts';
import type { Duty } from '../duties/duty.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import { asOwnerOf, directoriesIn, type SweepIterator, sweepBucket } from './bucket-sweep.ts';
import type { Removals } from './expiration.ts';
import type { S3ApiDeps } from './s3-api.ts';
import { SweepScheduler } from './sweep-scheduler.ts';

interface SweepRound {
  readonly scheduler: SweepScheduler;
  /** Buckets that are being swept, or whose sweep failed. */
  readonly started: Set<Ino>;
  /** The first failure is thrown at the end, so that the other buckets are still swept. */
  readonly failures: unknown[];
  readonly signal: AbortSignal;
}

type SweeperDeps = Omit<S3ApiDeps, 's3Secrets' | 'recalls'> & {
  readonly recalls: Pick<S3ApiDeps['recalls'], 'change'>;
  readonly proposer: Pick<Proposer, 'time'>;
};

export class BucketSweeper implements Duty {
  readonly name = 'buckets';
  readonly restMs = limits.s3SweepPauseMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: SweeperDeps;
  readonly #swept = new Map<Ino, { readonly version: number; readonly atMs: number }>();

  constructor(deps: SweeperDeps) {
    this.#deps = deps;
  }

  async round(_: unknown, signal: AbortSignal): Promise<undefined> {
    const { raft, clock } = this.#deps;
    const { rows } = metaMachine(raft);
    if (rows.get(s3KeyFact, 'only') === undefined || bucketsIno(rows) === undefined) return undefined;
    const round: SweepRound = { scheduler: new SweepScheduler(), started: new Set(), failures: [], signal };
    do {
      // Buckets that become due during a long sweep are added too.
      await this.#addDue(round);
      const untilMs = clock.monotonicMs() + limits.s3SweepPauseMs;
      while (!round.scheduler.isEmpty && clock.monotonicMs() < untilMs) await round.scheduler.step();
    } while (!round.scheduler.isEmpty);
    if (round.failures.length > 0) throw round.failures[0];
    return undefined;
  }

  async #addDue(round: SweepRound): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [ino, { atMs }] of this.#swept) if (nowMs - atMs >= limits.s3SweepMs) this.#swept.delete(ino);
    let scoped: ReadonlySet<Ino> | undefined;
    let after: string | undefined;
    do {
      const page = await this.#read((view) => directoriesIn(view, bucketsPath, after), round.signal);
      for (const entry of page.entries) {
        const { ino, uid, version } = entry.node;
        if (!isBucketName(entry.name) || round.started.has(ino) || this.#swept.get(ino)?.version === version) continue;
        scoped ??= this.#scopedDirectories();
        round.started.add(ino);
        round.scheduler.add(uid, this.#sweep(entry, scoped, round));
      }
      after = page.next;
    } while (after !== undefined);
  }

  async *#sweep(
    { name, node }: DirectoryEntry,
    scoped: ReadonlySet<Ino>,
    { started, failures, signal }: SweepRound,
  ): SweepIterator {
    const { raft, clock, drawSecret } = this.#deps;
    const atMs = clock.monotonicMs();
    try {
      const now = await this.#deps.proposer.time.safeTime(signal);
      const { rows } = metaMachine(raft);
      const actor = mustActor(rows, asOwnerOf(node.ino), now);
      const emptyBeforeMs = now.wallMs - Math.max(limits.s3SweepMs, rows.get(settingsFact, 'only')?.historyAgeMs ?? 0);
      yield* sweepBucket(
        { bucket: name, node, actor, nowMs: now.wallMs, random: drawSecret(), emptyBeforeMs, scoped },
        { read: (read) => this.#read(read, signal), change: (changes, by) => this.#change(changes, by, signal) },
      );
    } catch (error) {
      if (!(error instanceof S3Error || isOffshoreError(error))) throw error;
      // A status below 420 means that the bucket is gone or its owner is disabled.
      if (isOffshoreError(error) && error.row.status >= 420) return void failures.push(error);
    }
    started.delete(node.ino);
    this.#swept.set(node.ino, { version: node.version, atMs });
  }

  #scopedDirectories(): ReadonlySet<Ino> {
    const { rows } = metaMachine(this.#deps.raft);
    const keys = (rows.get(accountsFact, 'only')?.users ?? []).flatMap(({ name }) =>
      keysOfUser(rows, name, nowOf(this.#deps)),
    );
    return new Set(keys.flatMap(([, { scopes }]) => scopes.map(({ ino }) => ino)));
  }

  /** Sleeps for as long as the read took. */
  async #read<Value>(read: (view: PinnedView) => Promise<Value>, signal: AbortSignal): Promise<Value> {
    const { raft, clock } = this.#deps;
    const startMs = clock.monotonicMs();
    const value = await readLocal(raft, (queries) => queries.pinned(read));
    await sleep(clock.monotonicMs() - startMs, clock, signal);
    return value;
  }

  async #change(changes: Removals, by: Requester, signal: AbortSignal): Promise<number> {
    const { recalls, drawSecret } = this.#deps;
    let succeeded = 0;
    for (const part of partsOf(changes, limits.s3RemovalsPerEntry)) {
      const operations = part.map((each) => ({ kind: 'together', operations: each }) as const);
      const { results } = await recalls.change(
        { kind: 'batch', operation: drawSecret().slice(0, 32) as OperationId, user: 'lifecycle', operations, by },
        signal,
        'frees',
      );
      succeeded += results.kind === 'batch' ? results.outcomes.filter(({ ok }) => ok).length : 0;
    }
    return succeeded;
  }
}

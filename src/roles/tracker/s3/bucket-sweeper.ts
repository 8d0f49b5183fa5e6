// Duty of the leader: removes what has fallen due in buckets (`due.ts`), as the owner of each. It looks through a bucket a few times a day, and soon after its
// settings have changed. What it removes can come back by `undo`, like everything else.

import { sleep } from '../../../async/sleep.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { Asker } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { OperationId } from '../../../model/operation.ts';
import { bucketsPath, isBucketName } from '../../../model/s3.ts';
import { same } from '../../../s3/core/changes.ts';
import { S3Error } from '../../../s3/core/errors.ts';
import { pathIn } from '../../../s3/core/keys.ts';
import { mustActor } from '../../../storage/meta/core/access/actor.ts';
import { s3KeyFact } from '../../../storage/meta/core/access/records.ts';
import { settingsFact } from '../../../storage/meta/core/records-facts.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { nowOf } from '../access/desk.ts';
import type { Duty } from '../duties/duty.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import { dueKeys, dueUploads, isAbandoned, type Removals, type Sweep } from './due.ts';
import type { S3ApiDeps } from './s3-api.ts';

export class BucketSweeper implements Duty {
  readonly name = 'buckets';
  readonly restMs = limits.s3SweepRestMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: Omit<S3ApiDeps, 's3Secrets'>;
  #swept = new Map<Ino, { readonly version: number; readonly atMs: number }>();

  constructor(deps: Omit<S3ApiDeps, 's3Secrets'>) {
    this.#deps = deps;
  }

  async round(_: unknown, signal: AbortSignal): Promise<undefined> {
    const { raft, clock } = this.#deps;
    const { rows } = metaMachine(raft);
    if (rows.get(s3KeyFact, 'only') === undefined || bucketsIno(rows) === undefined) return undefined;
    const swept = new Map<Ino, { readonly version: number; readonly atMs: number }>();
    for await (const { name, node } of this.#directoriesIn(bucketsPath, signal)) {
      const last = this.#swept.get(node.ino);
      const isDue = last?.version !== node.version || clock.monotonicMs() - last.atMs >= limits.s3SweepMs;
      swept.set(node.ino, isDue ? { version: node.version, atMs: clock.monotonicMs() } : last);
      if (!isDue || !isBucketName(name)) continue;
      await this.#sweep(name, node, signal).catch((error: unknown) => {
        // The bucket went, or its owner is switched off: the other buckets go on.
        if (!(error instanceof S3Error || (isOffshoreError(error) && error.row.status < 420))) throw error;
      });
    }
    this.#swept = swept;
    return undefined;
  }

  async #sweep(bucket: string, { ino }: NodeInfo, signal: AbortSignal): Promise<void> {
    const { raft, drawSecret } = this.#deps;
    const by: Asker = { kind: 's3', id: '', as: 'upkeep', bucket: ino };
    const now = nowOf(this.#deps);
    const { rows } = metaMachine(raft);
    const sweep: Sweep = { bucket, actor: mustActor(rows, by, now), nowMs: now.wallMs, random: drawSecret() };
    const remove = (removals: Removals): Promise<number> => this.#remove(removals, by, signal);
    await remove(await this.#read((view) => dueUploads(view, sweep), signal));
    for (let from: string | undefined = ''; from !== undefined; ) {
      const start: string = from;
      const page = await this.#read((view) => dueKeys(view, sweep, start), signal);
      // A key that has lost one version may have more that are due.
      if ((await remove(page.removals)) === 0) from = page.next;
    }
    const keptMs = Math.max(limits.s3SweepMs, rows.get(settingsFact, 'only')?.historyAgeMs ?? 0);
    await this.#removeAbandoned(pathIn(bucket), { beforeMs: now.wallMs - keptMs, remove }, signal);
  }

  async #removeAbandoned(
    path: string,
    how: { readonly beforeMs: number; readonly remove: (removals: Removals) => Promise<number> },
    signal: AbortSignal,
  ): Promise<void> {
    const removals: Removals[number][] = [];
    for await (const { name, node } of this.#directoriesIn(path, signal)) {
      const below = `${path}/${name}`;
      if (isAbandoned(node, how.beforeMs))
        removals.push([{ kind: 'remove', path: below, what: 'empty-directory', follow: 'none', expect: same(node) }]);
      else if (node.children !== 0 && below.length < limits.pathBytesMax / 4)
        await this.#removeAbandoned(below, how, signal);
      if (removals.length >= limits.s3RemovalsAtOnce) await how.remove(removals.splice(0));
    }
    await how.remove(removals);
  }

  async *#directoriesIn(
    path: string,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly name: string; readonly node: NodeInfo }, void, undefined> {
    let after: string | undefined;
    do {
      const page = {
        limit: limits.listPageDefault,
        follow: 'none',
        wants: (_: string, kind: string) => kind === 'directory',
        ...(after === undefined ? {} : { after }),
      } as const;
      const { entries, next } = await this.#read((view) => list(view, path, page), signal);
      yield* entries;
      after = next;
    } while (after !== undefined);
  }

  /** It rests as long as the read took. */
  async #read<Value>(read: (view: PinnedView) => Promise<Value>, signal: AbortSignal): Promise<Value> {
    const { raft, clock } = this.#deps;
    const beganMs = clock.monotonicMs();
    const value = await readLocal(raft, (queries) => queries.pinned(read));
    await sleep(clock.monotonicMs() - beganMs, clock, signal);
    return value;
  }

  /** Answers how many of them were done. */
  async #remove(removals: Removals, by: Asker, signal: AbortSignal): Promise<number> {
    const { recalls, drawSecret } = this.#deps;
    let done = 0;
    for (const part of partsOf(removals, limits.s3RemovalsInEntry)) {
      const operations = part.map((each) => ({ kind: 'together', operations: each }) as const);
      const { results } = await recalls.change(
        { kind: 'batch', operation: drawSecret().slice(0, 32) as OperationId, user: 'lifecycle', operations, by },
        signal,
        'frees',
      );
      done += results.kind === 'batch' ? results.outcomes.filter(({ ok }) => ok).length : 0;
    }
    return done;
  }
}

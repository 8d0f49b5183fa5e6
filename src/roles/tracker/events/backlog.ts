// The leader's index of the webhooks' queues: which batches wait for which bucket, and how much of a queue each bucket
// and owner holds. It is rebuilt from the state in every term, so it decides only the order of deliveries and what is
// admitted (docs/decisions/0311).

import { mustExist } from '../../../base/assert.ts';
import { limits } from '../../../base/limits.ts';
import { KiB } from '../../../base/limits/measures.ts';
import type { BucketEvent } from '../../../model/bucket-event.ts';
import { readU64 } from '../../../storage/meta/core/records/key.ts';
import { type EventBatch, eventBatchTable, eventQueuesOf } from '../../../storage/meta/core/s3/event-queues.ts';
import { type PinnedView, type ScanRange, scanPages } from '../../../storage/meta/pinned-view.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';

export type QueuedEvent = BucketEvent & { readonly ruleId: string };

/** The undelivered events of one bucket. */
export interface BucketBacklog {
  readonly bucket: string;
  readonly owner: string;
  /** The weights of its batches by number, oldest first. */
  readonly batches: Map<number, number>;
  weight: number;
}

export class Backlog {
  readonly name: string;
  /** The bucket that was served longest ago is first. */
  readonly buckets = new Map<string, BucketBacklog>();
  /** For each stored batch, oldest first: the number of buckets that wait for it. Earlier releases mixed buckets. */
  readonly #waiting = new Map<number, number>();
  readonly #delivered = new Set<number>();
  readonly #weightByOwner = new Map<string, number>();
  #weight = 0;
  /** The lowest number that has not been read. */
  next = 0;

  constructor(name: string) {
    this.name = name;
  }

  add(number: number, { events, json }: EventBatch): void {
    // An event can carry several KiB of metadata.
    const weight = Math.max(events, Math.floor(json.length / KiB));
    const owners = new Map((JSON.parse(json) as QueuedEvent[]).map(({ bucket, owner }) => [bucket, owner]));
    for (const [bucket, owner] of owners) {
      const waiting = this.buckets.get(bucket) ?? { bucket, owner, batches: new Map(), weight: 0 };
      this.buckets.set(bucket, waiting);
      waiting.batches.set(number, weight);
      this.#weigh(waiting, weight);
    }
    this.#waiting.set(number, owners.size);
    this.next = number + 1;
  }

  /** Call after the bucket's events in these batches were delivered. The bucket goes behind the others. */
  finishTurn(waiting: BucketBacklog, numbers: readonly number[]): void {
    for (const number of numbers) {
      this.#weigh(waiting, -mustExist(waiting.batches.get(number), 'a batch is delivered once'));
      waiting.batches.delete(number);
      const left = mustExist(this.#waiting.get(number), 'an undelivered batch is stored') - 1;
      this.#waiting.set(number, left);
      if (left === 0) this.#delivered.add(number);
    }
    this.buckets.delete(waiting.bucket);
    if (waiting.batches.size > 0) this.buckets.set(waiting.bucket, waiting);
  }

  /** Some delivered batches, and the lowest number that is left without them. Below level 6, only the oldest can go. */
  removable(level: number): { readonly numbers: readonly number[]; readonly before: number } {
    const numbers = new Set<number>();
    let before = this.next;
    for (const number of this.#waiting.keys()) {
      if (numbers.size >= limits.eventBatchMax || !this.#delivered.has(number)) {
        before = number;
        break;
      }
      numbers.add(number);
    }
    for (const number of level < 6 ? [] : this.#delivered) {
      if (numbers.size >= limits.eventBatchMax) break;
      numbers.add(number);
    }
    return { numbers: [...numbers], before };
  }

  forget(numbers: readonly number[]): void {
    for (const number of numbers) {
      this.#waiting.delete(number);
      this.#delivered.delete(number);
    }
  }

  /** An owner may fill a share of what the other owners leave, and a bucket a share of what the owner's others leave. */
  hasRoomFor({ bucket, owner }: Pick<BucketEvent, 'bucket' | 'owner'>): boolean {
    const [ofBucket, ofOwner] = [this.buckets.get(bucket)?.weight ?? 0, this.#weightByOwner.get(owner) ?? 0];
    const ownerMax = limits.webhookQueueShare * (limits.webhookQueuedEventsMax - (this.#weight - ofOwner));
    return ofBucket < limits.webhookQueueShare * (ownerMax - (ofOwner - ofBucket));
  }

  #weigh(waiting: BucketBacklog, weight: number): void {
    waiting.weight += weight;
    this.#weight += weight;
    this.#weightByOwner.set(waiting.owner, (this.#weightByOwner.get(waiting.owner) ?? 0) + weight);
  }
}

export class Backlogs {
  readonly byWebhook = new Map<string, Backlog>();
  readonly #raft: Pick<TrackerRaft, 'useMachine'>;
  #term = 0;
  #reading: Promise<unknown> = Promise.resolve();

  constructor(raft: Pick<TrackerRaft, 'useMachine'>) {
    this.#raft = raft;
  }

  /** Reads the batches that were queued since the last call. */
  refresh(term: number): Promise<void> {
    const done = this.#reading.then(() =>
      readLocal(this.#raft, (queries) => queries.pinned((view) => this.#read(view, term))),
    );
    this.#reading = done.catch(() => undefined);
    return done;
  }

  async #read(view: PinnedView, term: number): Promise<void> {
    const queues = eventQueuesOf(view);
    for (const name of this.byWebhook.keys())
      if (term !== this.#term || !queues.some((queue) => queue.name === name)) this.byWebhook.delete(name);
    this.#term = term;
    for (const { name, first, next } of queues) {
      const backlog = this.byWebhook.get(name) ?? new Backlog(name);
      this.byWebhook.set(name, backlog);
      if (Math.max(first, backlog.next) >= next) continue;
      for await (const page of scanPages(view, eventBatchTable, batchRange(name, Math.max(first, backlog.next), next)))
        for (const { body, row } of page) backlog.add(batchNumberOf(body), row);
      backlog.next = next;
    }
  }
}

export function batchRange(name: string, first: number, next: number): ScanRange {
  return { from: eventBatchTable.key({ name, number: first }), to: eventBatchTable.key({ name, number: next }) };
}

export function batchNumberOf(key: string): number {
  return readU64(key, key.length - 8);
}

// The durable queues of bucket notifications, from format level 5 on. The leader derives events from the table of changes
// and queues them here, so that a receiver that is down does not hold back garbage collection.

import { unreachable } from '../../../../base/assert.ts';
import type { LogIndex } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { count, kinds, listOf, struct, text } from '../../../../base/shape.ts';
import { fact, table } from '../access/records.ts';
import { vaultTable } from '../accounts/records.ts';
import { type Context, refusal } from '../context.ts';
import type { Draft } from '../draft.ts';
import { u64, utf8 } from '../records/key.ts';
import type { Since } from '../records/record-parts.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';

export interface EventQueue {
  /** The webhook's name. */
  readonly name: string;
  /** The numbers of its oldest batch, and of the next new one. */
  readonly first: number;
  readonly next: number;
  readonly queued: number;
  readonly dropped: number;
}

/** `json` is opaque to `apply`. */
export interface EventBatch {
  readonly events: number;
  readonly json: string;
}

export type EventQueueChange =
  | { readonly kind: 'add'; readonly name: string }
  /** Refused if the queue is too long for one entry. */
  | { readonly kind: 'remove'; readonly name: string }
  /** Refused unless the cursor is at `from`, so that events are never queued out of order. */
  | {
      readonly kind: 'enqueue';
      readonly from: LogIndex;
      readonly to: LogIndex;
      readonly batches: readonly (EventBatch & { readonly name: string })[];
    }
  | { readonly kind: 'dequeue'; readonly name: string; readonly before: number }
  /** Removes batches in any order, and counts dropped events. No batch is left with a number below `before`. */
  | {
      readonly kind: 'discard';
      readonly name: string;
      readonly numbers: readonly number[];
      readonly before: number;
      readonly dropped: number;
    };

export const eventQueueChangeShape = kinds<EventQueueChange>({
  add: { name: text },
  remove: { name: text },
  enqueue: { from: count(), to: count(), batches: listOf(struct({ name: text, events: count(), json: text })) },
  dequeue: { name: text, before: count() },
  discard: { name: text, numbers: listOf(count()), before: count(), dropped: count() },
});

export const eventQueuesFact = fact(
  25,
  listOf(struct<EventQueue>({ name: text, first: count(), next: count(), queued: count(), dropped: count() })),
);

/** The changes up to this entry have been turned into events. It exists only while there is a webhook. */
export const eventCursorFact = fact(26, count<LogIndex>());

export const eventBatchTable = table<{ readonly name: string; readonly number: number }, EventBatch>(
  tableNumbers.eventQueue,
  ({ name, number }) => `${utf8(name)}\0${u64(number)}`,
  struct<EventBatch>({ events: count(), json: text }),
);

export function eventQueuesOf(rows: Rows): readonly EventQueue[] {
  return rows.get(eventQueuesFact, 'only') ?? [];
}

/** The history of such a change must not be collected yet. */
export function awaitsEvents(rows: Rows, { index }: Since): boolean {
  return index > (rows.get(eventCursorFact, 'only') ?? index);
}

export function changeEventQueues({ draft, index }: Context, change: EventQueueChange): void {
  const queues = new Map(eventQueuesOf(draft).map((queue) => [queue.name, queue]));
  let cursor = draft.get(eventCursorFact, 'only') ?? index;
  const named = 'name' in change ? queues.get(change.name) : undefined;
  switch (change.kind) {
    case 'add':
      // Numbers begin at the index, so that a late `dequeue` for an earlier webhook of this name removes nothing.
      queues.set(change.name, named ?? { name: change.name, first: index, next: index, queued: 0, dropped: 0 });
      if (queues.size > limits.webhooksMax)
        throw refusal('too-many', { hint: `A cluster cannot have more than ${limits.webhooksMax} webhooks.` });
      break;
    case 'remove':
      if (named !== undefined && dequeue(draft, named, named.next).first < named.next) throw refusal('busy');
      queues.delete(change.name);
      draft.remove(vaultTable, `webhook ${change.name}`);
      break;
    case 'enqueue':
      if (change.from !== cursor) throw refusal('precondition-failed');
      cursor = change.to;
      for (const batch of change.batches) {
        const queue = queues.get(batch.name);
        if (queue !== undefined) queues.set(batch.name, enqueue(draft, queue, batch));
      }
      break;
    case 'dequeue':
      if (named !== undefined) queues.set(change.name, dequeue(draft, named, change.before));
      break;
    case 'discard':
      if (named !== undefined) queues.set(change.name, discard(draft, named, change));
      break;
    default:
      unreachable(change);
  }
  draft.put(eventQueuesFact, 'only', [...queues.values()]);
  if (queues.size === 0) draft.remove(eventCursorFact, 'only');
  else draft.put(eventCursorFact, 'only', cursor);
}

function enqueue(draft: Draft, queue: EventQueue, { events, json }: EventBatch): EventQueue {
  if (queue.queued >= limits.webhookQueuedEventsMax) return { ...queue, dropped: queue.dropped + events };
  draft.put(eventBatchTable, { name: queue.name, number: queue.next }, { events, json });
  return { ...queue, next: queue.next + 1, queued: queue.queued + events };
}

/** Removes at most `limits.eventBatchMax` batches. */
function dequeue(draft: Draft, queue: EventQueue, before: number): EventQueue {
  const end = Math.min(before, queue.next, queue.first + limits.eventBatchMax);
  const numbers = Array.from({ length: end - queue.first }, (_, at) => queue.first + at);
  return discard(draft, queue, { numbers, before: end, dropped: 0 });
}

function discard(
  draft: Draft,
  queue: EventQueue,
  { numbers, before, dropped }: Omit<Extract<EventQueueChange, { kind: 'discard' }>, 'kind' | 'name'>,
): EventQueue {
  let { queued } = queue;
  for (const number of numbers) {
    queued -= draft.get(eventBatchTable, { name: queue.name, number })?.events ?? 0;
    draft.remove(eventBatchTable, { name: queue.name, number });
  }
  const first = Math.max(queue.first, Math.min(before, queue.next));
  return { ...queue, first, queued, dropped: queue.dropped + dropped };
}

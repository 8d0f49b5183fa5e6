// Duty of the leader: turns new changes into events, and queues them for the webhooks of their buckets. The events and
// the cursor are committed together, so a new leader continues without a gap.

import { mustNotBeAborted } from '../../../async/abort.ts';
import { mustExist } from '../../../base/assert.ts';
import { limits } from '../../../base/limits.ts';
import { memoizeLast } from '../../../base/memoize-last.ts';
import { matchesEvent } from '../../../model/bucket-event.ts';
import type { BucketRecord } from '../../../model/s3.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { notificationRulesOf } from '../../../s3/core/notifications.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import { eventCursorFact, type EventQueueChange, eventQueuesOf } from '../../../storage/meta/core/s3/event-queues.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from '../duties/duty.ts';
import type { Backlogs, QueuedEvent } from './backlog.ts';
import { changedEntries } from './changed-paths.ts';
import { eventsOfEntry } from './derive-events.ts';

export interface EventQueuerDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one'>;
  readonly backlogs: Backlogs;
}

export class EventQueuer implements Duty {
  readonly name = 'queue-events';
  readonly restMs = limits.eventRestMs;
  readonly wokenBy = [changeTable];
  readonly #deps: EventQueuerDeps;

  constructor(deps: EventQueuerDeps) {
    this.#deps = deps;
  }

  async round({ term }: Leadership, signal: AbortSignal): Promise<undefined> {
    const { raft } = this.#deps;
    if (metaMachine(raft).rows.get(eventCursorFact, 'only') === undefined) return;
    await readLocal(raft, (queries) => queries.pinned((view) => this.#queue(view, term, signal)));
  }

  async #queue(view: PinnedView, term: number, signal: AbortSignal): Promise<void> {
    const { raft, proposer, backlogs } = this.#deps;
    // Only level 6 can count the events that exceed a share.
    const hasShares = metaMachine(raft).level() >= 6;
    let from = view.get(eventCursorFact, 'only') ?? view.index;
    let [to, events, length] = [from, 0, 0];
    const pending = new Map(
      eventQueuesOf(view).map(({ name }) => [name, { byBucket: new Map<string, string[]>(), dropped: 0 }]),
    );
    // Garbage collection waits for the cursor, so this must also work on a full disk.
    const propose = (change: EventQueueChange) => proposer.one({ kind: 'events', change }, signal, 'frees');
    const commit = async (): Promise<void> => {
      const batches = [];
      for (const [name, { byBucket, dropped }] of pending) {
        if (dropped > 0) await propose({ kind: 'discard', name, numbers: [], before: 0, dropped });
        for (const list of byBucket.values()) batches.push({ name, events: list.length, json: `[${list.join()}]` });
        pending.set(name, { byBucket: new Map(), dropped: 0 });
      }
      await propose({ kind: 'enqueue', from, to, batches });
      [from, events, length] = [to, 0, 0];
      await backlogs.refresh(term);
    };
    const rulesOf = memoizeLast(({ notification }: BucketRecord) =>
      notificationRulesOf(notification).filter(({ webhook }) => pending.has(webhook)),
    );
    const isFull = (): boolean => events >= limits.eventBatchMax || length >= limits.entryBytesMax / 16;
    const derivedByUser = new Map<string, number>();
    await backlogs.refresh(term);
    for await (const entry of changedEntries(view, from)) {
      mustNotBeAborted(signal);
      for await (const { event, settings } of eventsOfEntry(view, entry, (_, each) => rulesOf(each).length > 0)) {
        // Moving a large directory is one small entry, so a user could otherwise outrun this loop forever.
        const derived = (derivedByUser.get(event.user) ?? 0) + 1;
        derivedByUser.set(event.user, derived);
        const isExcess = hasShares && derived > limits.derivedEventsPerUserMax;
        const matches = rulesOf(settings).filter((rule) => isExcess || matchesEvent(rule, event));
        for (const [webhook, ruleId] of new Map(matches.map((rule) => [rule.webhook, rule.id]))) {
          if (isFull()) await commit();
          const queue = mustExist(pending.get(webhook), 'only rules for a webhook are used');
          if (isExcess || (hasShares && backlogs.byWebhook.get(webhook)?.hasRoomFor(event) === false)) {
            queue.dropped += 1;
            continue;
          }
          const json = JSON.stringify({ ...event, ruleId } satisfies QueuedEvent);
          queue.byBucket.set(event.bucket, [...(queue.byBucket.get(event.bucket) ?? []), json]);
          [events, length] = [events + 1, length + json.length];
        }
        if (isExcess) break;
      }
      to = entry.index;
    }
    if (to > from) await commit();
  }
}

// Duty of the leader: turns new changes into events, and queues them for the webhooks of their buckets. The events and
// the cursor are committed together, so a new leader continues without a gap.

import { mustNotBeAborted } from '../../../async/abort.ts';
import { limits } from '../../../base/limits.ts';
import { memoizeLast } from '../../../base/memoize-last.ts';
import { type BucketEvent, matchesEvent } from '../../../model/bucket-event.ts';
import type { BucketRecord } from '../../../model/s3.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { notificationRulesOf } from '../../../s3/core/notifications.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import { eventCursorFact, eventQueuesOf } from '../../../storage/meta/core/s3/event-queues.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from '../duties/duty.ts';
import { changedEntries } from './changed-paths.ts';
import { eventsOfEntry } from './derive-events.ts';

export type QueuedEvent = BucketEvent & { readonly ruleId: string };

export interface EventQueuerDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one'>;
}

export class EventQueuer implements Duty {
  readonly name = 'queue-events';
  readonly restMs = limits.eventRestMs;
  readonly wokenBy = [changeTable];
  readonly #deps: EventQueuerDeps;

  constructor(deps: EventQueuerDeps) {
    this.#deps = deps;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<undefined> {
    const { raft } = this.#deps;
    if (metaMachine(raft).rows.get(eventCursorFact, 'only') === undefined) return;
    await readLocal(raft, (queries) => queries.pinned((view) => this.#queue(view, signal)));
  }

  async #queue(view: PinnedView, signal: AbortSignal): Promise<void> {
    let from = view.get(eventCursorFact, 'only') ?? view.index;
    let [to, events, length] = [from, 0, 0];
    const pending = new Map(eventQueuesOf(view).map(({ name }) => [name, [] as string[]]));
    const commit = async (): Promise<void> => {
      const batches = [...pending].flatMap(([name, list]) =>
        list.length === 0 ? [] : [{ name, events: list.length, json: `[${list.splice(0).join()}]` }],
      );
      // Garbage collection waits for the cursor, so this must also work on a full disk.
      await this.#deps.proposer.one(
        { kind: 'events', change: { kind: 'enqueue', from, to, batches } },
        signal,
        'frees',
      );
      [from, events, length] = [to, 0, 0];
    };
    const rulesOf = memoizeLast(({ notification }: BucketRecord) =>
      notificationRulesOf(notification).filter(({ webhook }) => pending.has(webhook)),
    );
    const isFull = (): boolean => events >= limits.eventBatchMax || length >= limits.entryBytesMax / 16;
    for await (const entry of changedEntries(view, from)) {
      mustNotBeAborted(signal);
      for await (const { event, settings } of eventsOfEntry(view, entry, (_, each) => rulesOf(each).length > 0)) {
        const matches = rulesOf(settings).filter((rule) => matchesEvent(rule, event));
        for (const [webhook, ruleId] of new Map(matches.map((rule) => [rule.webhook, rule.id]))) {
          if (isFull()) await commit();
          const json = JSON.stringify({ ...event, ruleId } satisfies QueuedEvent);
          pending.get(webhook)?.push(json);
          [events, length] = [events + 1, length + json.length];
        }
      }
      to = entry.index;
    }
    if (to > from) await commit();
  }
}

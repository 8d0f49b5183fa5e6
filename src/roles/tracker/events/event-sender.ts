// Duty of the leader: delivers queued events to their webhooks, and then removes them from the queue. Buckets take turns,
// so an event that is refused holds up only its own bucket. An event is sent only after the receiver has accepted all
// earlier events of its key. After a change of leader, some are sent again.

import { crc32 } from 'node:zlib';
import { mustNotBeAborted } from '../../../async/abort.ts';
import { backoffMs } from '../../../async/backoff.ts';
import { within } from '../../../async/deadline.ts';
import { forEachLimit } from '../../../async/for-each-limit.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { second } from '../../../base/limits/measures.ts';
import { reasonOf } from '../../../platform/outbound/connection-error.ts';
import { jsonType } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { retryAfterMsOf, transientStatuses } from '../../../protocol/outbound.ts';
import { bucketRecordOf } from '../../../protocol/s3-api.ts';
import type { WebhookEndpoint } from '../../../protocol/webhook-api.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { notificationRulesOf, toEventRecord } from '../../../s3/core/notifications.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { eventBatchTable, eventQueuesFact, eventQueuesOf } from '../../../storage/meta/core/s3/event-queues.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import { directoriesOn } from '../../../storage/meta/core/s3/hidden-rights.ts';
import type { RoleDeps } from '../../role.ts';
import type { Vault } from '../access/vault.ts';
import type { Duty } from '../duties/duty.ts';
import { metaMachine } from '../tracker-raft.ts';
import { type Backlog, Backlogs, type BucketBacklog, type QueuedEvent } from './backlog.ts';
import type { EventQueuerDeps } from './event-queuer.ts';

export interface EventSenderDeps extends Omit<EventQueuerDeps, 'backlogs'>, Pick<RoleDeps, 'clock' | 'rng' | 'log'> {
  readonly vault: Pick<Vault, 'read'>;
}

interface Failure {
  readonly reason: string;
  /** The receiver may be working, and reject only this event. */
  readonly isRefusal?: boolean;
  readonly retryAfterMs?: number;
}

/** The deliveries to one webhook. */
interface Traffic {
  readonly running: Set<BucketBacklog>;
  readonly retries: Map<BucketBacklog, Retry>;
  accepted: number;
  /** Not yet counted in the state. */
  dropped: number;
  isRemoving: boolean;
}

interface Retry {
  /** The positions, among the bucket's oldest events, that need not be sent again. */
  readonly done: Set<number>;
  /** `Traffic.accepted` at the first failure. */
  readonly accepted: number;
  readonly failures: number;
  readonly reason: string;
  readonly dueMs: number;
}

export class EventSender implements Duty {
  readonly name = 'send-events';
  readonly restMs = limits.changePollMs;
  readonly wokenBy = [eventQueuesFact];
  readonly backlogs: Backlogs;
  readonly #deps: EventSenderDeps;
  readonly #traffic = new WeakMap<Backlog, Traffic>();

  constructor(deps: EventSenderDeps) {
    this.#deps = deps;
    this.backlogs = new Backlogs(deps.raft);
  }

  /** Why the last attempt has failed, for the bucket that has been failing longest. */
  failureOf(webhook: string): string | undefined {
    const backlog = this.backlogs.byWebhook.get(webhook);
    const [retry] = backlog === undefined ? [] : this.#trafficOf(backlog).retries.values();
    return retry?.reason;
  }

  /** Does not wait for deliveries, so that one dead receiver does not delay the others. */
  async round({ term }: Leadership, signal: AbortSignal): Promise<number | undefined> {
    await this.backlogs.refresh(term);
    for (const backlog of this.backlogs.byWebhook.values()) {
      const isCurrent = (): boolean =>
        !signal.aborted &&
        this.#deps.raft.leadership()?.term === term &&
        this.backlogs.byWebhook.get(backlog.name) === backlog;
      this.#advance(backlog, isCurrent, signal);
    }
    return eventQueuesOf(this.#rows()).some(({ queued }) => queued > 0) ? second : undefined;
  }

  #advance(backlog: Backlog, isCurrent: () => boolean, signal: AbortSignal): void {
    if (!isCurrent()) return;
    const traffic = this.#trafficOf(backlog);
    // After an error, the next round continues.
    const start = (work: Promise<void>, end: () => void): void =>
      void work.finally(end).then(() => this.#advance(backlog, isCurrent, signal), ignoreOffshoreError);
    const level = metaMachine(this.#deps.raft).level();
    const { numbers, before } = backlog.removable(level);
    if (!traffic.isRemoving && numbers.length > 0) {
      const [{ name }, { dropped }] = [backlog, traffic];
      const change =
        level < 6
          ? ({ kind: 'dequeue', name, before } as const)
          : ({ kind: 'discard', name, numbers, before, dropped } as const);
      const remove = async (): Promise<void> => {
        await this.#deps.proposer.one({ kind: 'events', change }, signal, 'frees');
        backlog.forget(numbers);
        traffic.dropped -= dropped;
      };
      traffic.isRemoving = true;
      start(remove(), () => {
        traffic.isRemoving = false;
      });
    }
    for (let next = this.#nextBucket(backlog); next !== undefined; next = this.#nextBucket(backlog)) {
      const waiting = next;
      traffic.running.add(waiting);
      start(this.#takeTurn(backlog, waiting, isCurrent, signal), () => traffic.running.delete(waiting));
    }
  }

  /** Of the buckets that are due, the first of an owner with the fewest running turns. */
  #nextBucket(backlog: Backlog): BucketBacklog | undefined {
    const [{ running, retries }, nowMs] = [this.#trafficOf(backlog), this.#deps.clock.monotonicMs()];
    let [best, fewest] = [undefined as BucketBacklog | undefined, limits.webhookLanes / 2];
    for (const waiting of running.size < limits.webhookLanes ? backlog.buckets.values() : []) {
      if (running.has(waiting) || (retries.get(waiting)?.dueMs ?? nowMs) > nowMs) continue;
      const turns = [...running].filter(({ owner }) => owner === waiting.owner).length;
      if (turns < fewest) [best, fewest] = [waiting, turns];
      if (turns === 0) break;
    }
    return best;
  }

  /** Sends the bucket's oldest events. Each lane stops at its first failure. */
  async #takeTurn(
    backlog: Backlog,
    waiting: BucketBacklog,
    isCurrent: () => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const [{ clock, rng, log }, { name }, traffic] = [this.#deps, backlog, this.#trafficOf(backlog)];
    const [numbers, events] = [[] as number[], [] as QueuedEvent[]];
    for (const number of waiting.batches.keys()) {
      if (events.length >= limits.eventBatchMax) break;
      const batch = JSON.parse(this.#rows().get(eventBatchTable, { name, number })?.json ?? '[]') as QueuedEvent[];
      numbers.push(number);
      events.push(...batch.filter(({ bucket }) => bucket === waiting.bucket));
    }
    const retry = traffic.retries.get(waiting);
    const done = retry?.done ?? new Set<number>();
    // Without this, nothing but removing the webhook would clear an event that its receiver will never take.
    const dropsRefused = retry !== undefined && traffic.accepted > retry.accepted && !this.#isSubscribed(waiting, name);
    const laneCount = Math.ceil(limits.webhookLanes / traffic.running.size);
    let reason: string | undefined;
    let retryAfterMs = 0;
    const sendLane = async (lane: number, inner: AbortSignal): Promise<void> => {
      for (const [at, event] of events.entries()) {
        if (done.has(at) || crc32(event.key) % laneCount !== lane || !isCurrent()) continue;
        const failure = await within(inner, limits.outboundMsMax, clock, (limited) =>
          this.#post(name, event, limited),
        ).catch((error: unknown): Failure => ({ reason: reasonOf(error) }));
        mustNotBeAborted(inner);
        if (failure !== undefined && !(dropsRefused && failure.isRefusal)) {
          reason = failure.reason;
          retryAfterMs = Math.max(retryAfterMs, failure.retryAfterMs ?? 0);
          return;
        }
        traffic[failure === undefined ? 'accepted' : 'dropped'] += 1;
        done.add(at);
      }
    };
    await forEachLimit([...Array(laneCount).keys()], laneCount, sendLane, signal);
    if (!isCurrent()) return;
    backlog.finishTurn(waiting, reason === undefined ? numbers : []);
    if (reason === undefined) return void traffic.retries.delete(waiting);
    if (traffic.retries.size === 0) log.warn('webhook.failed', { webhook: name, reason });
    const { failures = 0, accepted = traffic.accepted } = retry ?? {};
    const pauseMs = backoffMs({ baseMs: 200, capMs: limits.webhookRetryMsMax }, failures, rng);
    const dueMs = clock.monotonicMs() + Math.max(pauseMs, retryAfterMs);
    traffic.retries.set(waiting, { done, accepted, failures: failures + 1, reason, dueMs });
  }

  async #post(name: string, event: QueuedEvent, signal: AbortSignal): Promise<Failure | undefined> {
    const endpoint = this.#deps.vault.read<WebhookEndpoint>(this.#rows(), `webhook ${name}`);
    if (endpoint === undefined)
      return { reason: 'Its URL was discarded by `secret rotate --stolen`. Add the webhook again' };
    const { outboundHttp } = await import('../../../platform/outbound/http-client.ts');
    const [{ origin, pathname, search }, { token }] = [new URL(endpoint.url), endpoint];
    const headers = {
      'content-type': jsonType,
      ...(token && { authorization: token.includes(' ') ? token : `Bearer ${token}` }),
    };
    const message = {
      EventName: event.name,
      Key: `${event.bucket}/${event.key}`,
      Records: [toEventRecord(event, event.ruleId, 'encoded')],
    };
    const {
      status,
      body,
      headers: received,
    } = await outboundHttp(
      {
        origin,
        method: 'POST',
        path: pathname + search,
        headers,
        body: [encodeJson(message)],
        idleMs: limits.outboundIdleMs,
      },
      signal,
    );
    for await (const _ of body);
    if (status >= 200 && status < 300) return undefined;
    const reason = `${origin} responded with HTTP status ${status} to an event of the bucket ${event.bucket}`;
    return { reason, isRefusal: !transientStatuses.includes(status), retryAfterMs: retryAfterMsOf(received) };
  }

  #isSubscribed({ bucket }: BucketBacklog, webhook: string): boolean {
    const rows = this.#rows();
    const [ino] = directoriesOn(rows, bucketsIno(rows), [bucket]);
    const { notification } = bucketRecordOf((ino && rows.get(inodeTable, ino)) || {});
    return notificationRulesOf(notification).some((rule) => rule.webhook === webhook);
  }

  #trafficOf(backlog: Backlog): Traffic {
    const traffic = this.#traffic.get(backlog) ?? {
      running: new Set(),
      retries: new Map(),
      accepted: 0,
      dropped: 0,
      isRemoving: false,
    };
    this.#traffic.set(backlog, traffic);
    return traffic;
  }

  #rows(): Rows {
    return metaMachine(this.#deps.raft).rows;
  }
}

// Duty of the leader: delivers queued events to their webhooks, and then removes them from the queue. An event is sent
// only after the receiver has accepted all earlier events of its key. After a change of leader, some are sent again.

import { crc32 } from 'node:zlib';
import { mustNotBeAborted } from '../../../async/abort.ts';
import { backoffMs } from '../../../async/backoff.ts';
import { within } from '../../../async/deadline.ts';
import { forEachLimit } from '../../../async/for-each-limit.ts';
import { sleep } from '../../../async/sleep.ts';
import { ignoreOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { second } from '../../../base/limits/measures.ts';
import { reasonOf } from '../../../platform/outbound/bounded-fetch.ts';
import { jsonType } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import type { WebhookEndpoint } from '../../../protocol/webhook-api.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { toEventRecord } from '../../../s3/core/notifications.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import {
  eventBatchTable,
  type EventQueue,
  eventQueuesFact,
  eventQueuesOf,
} from '../../../storage/meta/core/s3/event-queues.ts';
import type { RoleDeps } from '../../role.ts';
import type { Vault } from '../access/vault.ts';
import type { Duty } from '../duties/duty.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { EventQueuerDeps, QueuedEvent } from './event-queuer.ts';

export interface EventSenderDeps extends EventQueuerDeps, Pick<RoleDeps, 'clock' | 'rng' | 'log'> {
  readonly vault: Vault;
}

export class EventSender implements Duty {
  readonly name = 'send-events';
  readonly restMs = limits.changePollMs;
  readonly wokenBy = [eventQueuesFact];
  /** Why the last attempt has failed, by webhook. */
  readonly failures = new Map<string, string>();
  readonly #deps: EventSenderDeps;
  readonly #busy = new Set<string>();

  constructor(deps: EventSenderDeps) {
    this.#deps = deps;
  }

  /** Does not wait for deliveries, so that one dead receiver does not delay the others. */
  async round({ term }: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const waiting = eventQueuesOf(this.#rows()).filter(({ queued }) => queued > 0);
    for (const queue of waiting.filter(({ name }) => !this.#busy.has(name))) {
      this.#busy.add(queue.name);
      void this.#deliverOldest(queue, term, signal)
        .catch(ignoreOffshoreError)
        .finally(() => this.#busy.delete(queue.name));
    }
    return waiting.length === 0 ? undefined : second;
  }

  async #deliverOldest({ name, first, next }: EventQueue, term: number, signal: AbortSignal): Promise<void> {
    const { raft, proposer, clock, rng, log } = this.#deps;
    const events: QueuedEvent[] = [];
    let before = first;
    for (; before < next && events.length < limits.eventBatchMax; before += 1)
      events.push(
        ...(JSON.parse(this.#rows().get(eventBatchTable, { name, number: before })?.json ?? '[]') as QueuedEvent[]),
      );
    const isCurrent = (): boolean =>
      raft.leadership()?.term === term &&
      eventQueuesOf(this.#rows()).some((queue) => queue.name === name && queue.first === first);
    const deliver = async (event: QueuedEvent, inner: AbortSignal): Promise<void> => {
      for (let failures = 0; isCurrent(); failures += 1) {
        const failure = await within(inner, limits.outboundMs, clock, (limited) =>
          this.#post(name, event, limited),
        ).catch(reasonOf);
        mustNotBeAborted(inner);
        if (failure === undefined) return;
        if (!this.failures.has(name)) log.warn('webhook.failed', { webhook: name, reason: failure });
        this.failures.set(name, failure);
        await sleep(backoffMs({ baseMs: 200, capMs: limits.webhookRetryMsMax }, failures, rng), clock, inner);
      }
      throw new OffshoreError('aborted');
    };
    const lanes = Array.from({ length: limits.webhookLanes }, (_, lane) =>
      events.filter(({ key }) => crc32(key) % limits.webhookLanes === lane),
    );
    await forEachLimit(lanes, lanes.length, (lane, inner) => forEachLimit(lane, 1, deliver, inner), signal);
    this.failures.delete(name);
    await proposer.one({ kind: 'events', change: { kind: 'dequeue', name, before } }, signal, 'frees');
  }

  /** Returns the reason of a failure. */
  async #post(name: string, event: QueuedEvent, signal: AbortSignal): Promise<string | undefined> {
    const endpoint = this.#deps.vault.read<WebhookEndpoint>(this.#rows(), `webhook ${name}`);
    if (endpoint === undefined) return 'Its URL was discarded by `secret rotate --stolen`. Add the webhook again';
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
    const { status, body } = await outboundHttp(
      { origin, method: 'POST', path: pathname + search, headers, body: [encodeJson(message)] },
      signal,
    );
    for await (const _ of body);
    return status >= 200 && status < 300 ? undefined : `${origin} responded with HTTP status ${status}`;
  }

  #rows(): Rows {
    return metaMachine(this.#deps.raft).rows;
  }
}

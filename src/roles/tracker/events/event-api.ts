// Routes for bucket notifications: root's list of webhooks, and the long poll behind `mc watch`.

import type { Hono } from 'hono';
import { sleep } from '../../../async/sleep.ts';
import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { BucketEvent } from '../../../model/bucket-event.ts';
import {
  s3EventsQuery,
  setWebhookRequest,
  type WebhookEndpoint,
  type WebhookInfo,
} from '../../../protocol/webhook-api.ts';
import { mustActor } from '../../../storage/meta/core/access/actor.ts';
import { PermissionChecker } from '../../../storage/meta/core/access/permission-checker.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import {
  eventBatchTable,
  type EventQueue,
  type EventQueueChange,
  eventQueuesOf,
} from '../../../storage/meta/core/s3/event-queues.ts';
import { mustNotBeLost } from '../../../storage/meta/lost-history.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { answerJson, frameOf, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { RoleDeps } from '../../role.ts';
import { nowOf, proposeAccessChange, readRows } from '../access/route-helpers.ts';
import type { AccountApiDeps } from '../accounts/account-api.ts';
import { mustLead } from '../must-lead.ts';
import { mustBucket } from '../s3/key-resolver.ts';
import { mustListPrefix } from '../s3/s3-api.ts';
import { RequestSlots } from '../shares/request-slots.ts';
import { metaMachine } from '../tracker-raft.ts';
import { waitForEntry } from '../wait-for-entry.ts';
import { batchNumberOf, batchRange } from './backlog.ts';
import { changedEntries } from './changed-paths.ts';
import { eventsOfEntry } from './derive-events.ts';
import type { EventSender } from './event-sender.ts';

export function mountEventApi(
  app: Hono,
  deps: AccountApiDeps,
  sender: Pick<EventSender, 'failureOf' | 'backlogs'>,
): void {
  const { raft, vault, proposer, clock } = deps;

  mount(app, 'webhooks', async (c, signal) => {
    mustLead(raft);
    const isRoot = frameOf(c).caller.parties.includes('root');
    const describe = (rows: Rows, { name, queued, dropped }: EventQueue): WebhookInfo => ({
      name,
      queued,
      dropped,
      ...(isRoot && {
        url: vault.read<WebhookEndpoint>(rows, `webhook ${name}`)?.url,
        failure: queued > 0 ? sender.failureOf(name) : undefined,
      }),
    });
    return answerJson(c, {
      webhooks: await readRows(deps, signal, (rows) => eventQueuesOf(rows).map((queue) => describe(rows, queue))),
    });
  });

  mount(app, 'setWebhook', async (c, signal) => {
    const { name, endpoint } = await readJson(c, setWebhookRequest, limits.jsonBodyBytesMax, signal);
    mustLead(raft);
    const propose = (change: EventQueueChange) => proposer.one({ kind: 'events', change }, signal, 'frees');
    const find = () => readRows(deps, signal, (rows) => eventQueuesOf(rows).find((queue) => queue.name === name));
    if (endpoint !== undefined) await propose({ kind: 'add', name });
    else if ((await find()) === undefined)
      throw new OffshoreError('not-found', {}, { message: `There is no webhook named ${name}` });
    await proposeAccessChange(
      c,
      deps,
      await deps.secretManager.secretChange(`webhook ${name}`, endpoint, signal),
      signal,
    );
    for (let queue = await find(); endpoint === undefined && queue !== undefined; queue = await find()) {
      const remaining = queue;
      const change = await readRows(deps, signal, (view) => removalStep(view, remaining, metaMachine(raft).level()));
      await propose(change).finally(() => change.kind === 'remove' && sender.backlogs.byWebhook.delete(name));
    }
    return answerJson(c, {});
  });

  const listeners = new RequestSlots('listeners', limits.watchersMax);
  mount(app, 's3Events', (c, signal) =>
    listeners.hold(frameOf(c).caller, async () => {
      const { bucket, prefix, after } = readQuery(c, s3EventsQuery);
      const hasNews = await waitForEntry(
        clock.monotonicMs() + limits.watchMs - limits.eventRestMs,
        after as LogIndex,
        deps,
        signal,
      );
      if (hasNews) await sleep(limits.eventRestMs, clock, signal);
      const by = mustExist(frameOf(c).caller.by, 'the route requires a user');
      return answerJson(
        c,
        await readRows(deps, signal, (view) =>
          eventsFor(view, { bucket, prefix, after: after as LogIndex }, mustActor(view, by, nowOf(deps))),
        ),
      );
    }),
  );
}

/** A long queue is removed in several entries. From level 6 on, its numbers can have gaps of any size. */
export async function removalStep(
  view: PinnedView,
  { name, first, next }: EventQueue,
  level: number,
): Promise<EventQueueChange> {
  if (next - first <= limits.eventBatchMax / 2) return { kind: 'remove', name };
  if (level < 6) return { kind: 'dequeue', name, before: next };
  const rows = await view.scan(eventBatchTable, batchRange(name, first, next), limits.eventBatchMax);
  const numbers = rows.map(({ body }) => batchNumberOf(body));
  return { kind: 'discard', name, numbers, before: (numbers.at(-1) ?? next - 1) + 1, dropped: 0 };
}

/** A listener learns only what a listing would show, so the events have no metadata. */
async function eventsFor(
  view: PinnedView,
  { bucket, prefix, after }: { readonly bucket: string; readonly prefix: string; readonly after: LogIndex },
  actor: Actor,
): Promise<{ readonly index: LogIndex; readonly events: readonly BucketEvent[] }> {
  const permissions = new PermissionChecker(view, actor);
  const mayList = mustListPrefix(view, permissions, mustBucket(view, bucket).ino, { bucket, prefix });
  mustNotBeLost(view, after);
  const events: BucketEvent[] = [];
  let examined = 0;
  for await (const entry of changedEntries(view, after)) {
    for await (const { event, directories } of eventsOfEntry(view, entry, (name) => name === bucket)) {
      if (event.key.startsWith(prefix) && directories.every(mayList))
        events.push({ ...event, ...(event.object && { object: { ...event.object, headers: [] } }) });
      if (++examined >= limits.listenedEventsMax) break;
    }
    if (++examined >= limits.listPageMax) return { index: entry.index, events };
  }
  return { index: view.index, events };
}

export function measureWebhooks(rows: Rows, { metrics }: Pick<RoleDeps, 'metrics'>): void {
  metrics.reset?.('offshore_webhook_queued_events');
  for (const { name, queued } of eventQueuesOf(rows))
    metrics.set('offshore_webhook_queued_events', { webhook: name }, queued);
}

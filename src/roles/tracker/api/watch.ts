// The watch route: an answer as soon as something changed, on any tracker. A request without news is answered after a while, so that neither side
// ever waits for one that is gone.

import type { Context, Hono } from 'hono';
import type { InferOutput } from 'valibot';
import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { type WatchAnswer, watchQuery } from '../../../protocol/watch-api.ts';
import { lostFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { ChangesPage } from '../../../storage/meta/query-types.ts';
import { answerJson, frameOf, mount, readQuery } from '../../http/exchange.ts';
import { waitForEntry } from '../wait-for-entry.ts';
import { RequestSlots } from '../shares/request-slots.ts';
import { metaMachine, readLocal, readState, type TrackerRaft } from '../tracker-raft.ts';
import { holderOf } from './holder.ts';
import { queriesForCaller } from '../access/route-helpers.ts';

export interface WatchApiDeps {
  readonly raft: TrackerRaft;
  readonly clock: Clock;
}

/** `leftOut`: the holder of leases that need not hear of its own changes. */
type Watch = InferOutput<typeof watchQuery> & { readonly leftOut: string | undefined };

export function mountWatchApi(app: Hono, deps: WatchApiDeps): void {
  const watchers = new RequestSlots('watches', limits.watchersMax);
  mount(app, 'watch', async (c: Context, signal): Promise<Response> => {
    const query = readQuery(c, watchQuery);
    const asked = { ...query, leftOut: query.whose === 'others' ? holderOf(c) : undefined };
    return watchers.hold(frameOf(c).caller, async () => answerJson(c, await news(c, asked, deps, signal)));
  });
}

/** Without `after` the present index, at once: where a watch begins. */
async function news(c: Context, { path, scope, after, until, leftOut }: Watch, { raft, clock }: WatchApiDeps, signal: AbortSignal): Promise<WatchAnswer> {
  if (after === undefined) {
    const { index } = await readState(raft, signal, (queries) => queries.index());
    const restores = metaMachine(raft).rows.get(lostFact, 'only')?.filter(({ from, to }) => from < to) ?? [];
    return { index, changes: [], ...(restores.length > 0 && { restores }) };
  }
  const look = (from: LogIndex): Promise<ChangesPage> => readLocal(raft, (queries) => queriesForCaller(c, queries).watched({ after: from, path, scope }));
  let from = after;
  let lookedMs = clock.monotonicMs();
  const endMs = lookedMs + limits.watchMs;
  // A request comes right after the answer to the one before: changes that follow each other quickly travel together, a single one at once.
  while (await waitForEntry(endMs, from, { raft, clock }, signal)) {
    // A watch that is far behind has a full page to read anyway.
    if (until === undefined && raft.status().applied - from < limits.listPageMax) await sleep(Math.max(0, lookedMs + limits.watchCollectMs - clock.monotonicMs()), clock, signal);
    lookedMs = clock.monotonicMs();
    const machine = metaMachine(raft);
    from = machine.holderEntries.lastConsecutive(undefined, from);
    const behindOwn = machine.holderEntries.lastConsecutive(leftOut, from);
    // A query would make the tracker write its state.
    const page = behindOwn >= machine.progress().index ? { index: behindOwn, changes: [] } : await look(behindOwn);
    // The holder may be waiting to hear that nothing came between its own changes.
    if (page.changes.length > 0 || behindOwn > from || page.index >= (until ?? Infinity)) return toAnswer(page);
    from = page.index;
  }
  // A tracker that was cut off hears of nothing: only a majority knows that there is nothing new.
  await raft.readBarrier(signal);
  // Such an index is from another cluster. Waiting for it would skip every change until then.
  if (from > raft.status().applied) throw new OffshoreError('pruned', { after, hint: 'Read the files again, and watch from now on.' }, { message: `Index ${after} is later than the newest log entry` });
  return toAnswer(await look(from));
}

function toAnswer({ index, changes }: ChangesPage): WatchAnswer {
  return { index, changes: changes.map(({ operation: _operation, ...shown }) => shown) };
}

// The feed route: which of a seeder's chunks became live or condemned. A request that includes its known layout version
// is a long poll: it returns on an event, a newer layout or a timeout. Seeders of the first release omit the version
// and get an immediate response.

import type { Context, Hono } from 'hono';
import type { InferOutput } from 'valibot';
import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { type FeedAnswer, feedQuery } from '../../../protocol/inventory-api.ts';
import { answerJson, mount, readQuery } from '../../http/exchange.ts';
import { waitForEntry } from '../wait-for-entry.ts';
import { readLocal, readState, readStored, type TrackerRaft } from '../tracker-raft.ts';

export interface FeedApiDeps {
  readonly raft: TrackerRaft;
  readonly clock: Clock;
}

type FeedRequest = InferOutput<typeof feedQuery>;

export function mountFeedApi(app: Hono, deps: FeedApiDeps): void {
  let waiting = 0;
  mount(app, 'feed', async (c: Context, signal): Promise<Response> => {
    const query = readQuery(c, feedQuery);
    const { known } = query;
    // Long polls beyond the maximum number of seeders get an immediate response too.
    if (known === undefined || waiting >= limits.seedersMax)
      return answerJson(c, await readFeed(query, deps.raft, signal));
    waiting += 1;
    try {
      return await answerJson(c, await longPollFeed({ ...query, known }, deps, signal));
    } finally {
      waiting -= 1;
    }
  });
}

async function readFeed({ seeder, after }: FeedRequest, raft: TrackerRaft, signal: AbortSignal): Promise<FeedAnswer> {
  return (await readState(raft, signal, (queries) => queries.feed(after, limits.feedPageMax, seeder))).value;
}

async function longPollFeed(
  { seeder, after, known }: FeedRequest & { readonly known: number },
  { raft, clock }: FeedApiDeps,
  signal: AbortSignal,
): Promise<FeedAnswer> {
  const deadlineMs = clock.monotonicMs() + limits.watchMs;
  let from = after;
  const readPage = (read: typeof readLocal): Promise<FeedAnswer> =>
    read(raft, async (queries) => {
      const layout = await queries.layoutVersion();
      return { ...(await queries.feed(from, limits.feedPageMax, seeder)), after, layout };
    });
  do {
    const page = await readPage(readStored);
    if (page.events.length > 0 || (page.layout ?? 0) > known) return page;
    from = page.index;
    // Most entries concern no chunk, so entries in quick succession are checked together.
    await sleep(limits.watchCollectMs, clock, signal);
  } while (await waitForEntry(deadlineMs, from, { raft, clock }, signal));
  // A partitioned tracker receives no entries: only a majority can confirm that there is nothing new.
  await raft.readBarrier(signal);
  return readPage(readLocal);
}

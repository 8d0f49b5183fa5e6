// The search for names in a tree: see tree-search.ts.

import type { Context, Hono } from 'hono';
import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { type FindAnswer, findQuery } from '../../../protocol/find-api.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { answerJson, frameOf, mount, readQuery } from '../../http/exchange.ts';
import { RequestSlots } from '../shares/request-slots.ts';
import { readState, type StateReader } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { searchTree } from '../tree-search.ts';
import { holderOf } from './holder.ts';
import { queriesForCaller } from '../access/route-helpers.ts';

export interface FindApiDeps {
  readonly raft: StateReader;
  readonly recalls: Pick<TreeRecalls, 'read'>;
  readonly clock: Clock;
}

export function mountFindApi(app: Hono, { raft, recalls, clock }: FindApiDeps): void {
  const searches = new RequestSlots('searches', limits.searchesMax);
  mount(app, 'find', async (c: Context, signal): Promise<Response> => {
    const { at, ...search } = readQuery(c, findQuery);
    const query = (queries: MetaQueries): ReturnType<typeof searchTree> => {
      const seen = queriesForCaller(c, queries);
      return searches.hold(frameOf(c).caller, () => searchTree(search, { stat: (path, follow) => seen.stat(path, follow, at), list: (path, page) => seen.list(path, page, at) }, clock));
    };
    const looks = [{ path: search.path, follow: 'never', extent: 'tree' } as const];
    const { index, value } = at === undefined ? await recalls.read({ holder: holderOf(c), reach: { looks } }, signal, query) : await readState(raft, signal, query);
    return answerJson(c, { index, ...value } satisfies FindAnswer);
  });
}

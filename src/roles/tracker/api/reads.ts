// The route for batched reads: one read barrier, and a separate result for each read.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import type { ManifestAnswer, NodeAnswer } from '../../../protocol/namespace-api.ts';
import { readsRequest, type SharedRead } from '../../../protocol/shared-api.ts';
import type { PathLookup } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { answer, frameOf, jsonAnswer, mount, readJson } from '../../http/exchange.ts';
import { queriesForCaller } from '../access/route-helpers.ts';
import { resultOf } from '../batched-result.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { holderOf } from './holder.ts';
import { toWireContent } from './namespace.ts';

export function mountReadsApi(app: Hono, { recalls }: { readonly recalls: Pick<TreeRecalls, 'beginReads'> }): void {
  mount(app, 'reads', async (c, signal) => {
    const readAll = recalls.beginReads(holderOf(c), signal);
    const { reads } = await readJson(c, readsRequest, limits.jsonBodyBytesMax, signal);
    const { isMediated = false } = frameOf(c).caller;
    const response = await readAll(async ({ index }, isUnleased, queries) => {
      const userQueries = queriesForCaller(c, queries);
      const find = async (read: SharedRead): Promise<NodeAnswer | ManifestAnswer | undefined> => {
        const { path } = read;
        if (!isUnleased(() => lookupOf(read))) return undefined;
        if (read.route === 'node') return { index, node: await userQueries.stat(path, read.follow) };
        const target = { kind: 'path', path, ...(read.follow && { follow: read.follow }) } as const;
        const file = await userQueries.manifest(target, { fromPage: 0, pages: 1 });
        if (file.body.kind === 'bundled' && file.bundles === 'hidden' && !isMediated) return undefined;
        return { index, node: file.node, content: toWireContent(file, 0) };
      };
      return jsonAnswer({ results: await Promise.all(reads.map((read) => resultOf(() => find(read)))) });
    });
    return answer(c, response);
  });
}

function lookupOf({ path, follow = 'final-symlink' }: SharedRead): PathLookup {
  return { path, follow, extent: 'itself' };
}

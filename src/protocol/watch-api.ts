// `GET /v1/watch`: what changed at or below a path, in the order of the log.

import * as v from 'valibot';
import { changeFields } from './history-api.ts';
import { queryIndex, queryPath } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { logIndex } from './schema/values.ts';

export const watchQuery = v.object({
  path: v.optional(queryPath, '/'),
  /** `itself`: the node, and the entries of a directory. `below`: everything in the tree. */
  scope: v.optional(v.picklist(['itself', 'below']), 'below'),
  after: v.optional(queryIndex),
  /** The request is answered as soon as the answer reaches this index, even without changes. */
  until: v.optional(queryIndex),
  /** `others`: the tracker may leave out what the client in the header `offshore-holder` changed under its leases. */
  whose: v.optional(v.picklist(['all', 'others']), 'all'),
});
export type WatchScope = v.InferOutput<typeof watchQuery>['scope'];

const watchedChange = v.object(changeFields);
export type WatchedChange = TypeOf<typeof watchedChange>;

/** Empty when nothing changed for a while: ask again, `after` this index. */
export const watchAnswer = v.object({
  index: logIndex,
  changes: v.array(watchedChange),
  /** Where a watch begins, in a cluster that was restored or recovered: the history between these indexes is lost. */
  restores: v.exactOptional(v.array(v.object({ from: logIndex, to: logIndex }))),
});
export type WatchAnswer = TypeOf<typeof watchAnswer>;

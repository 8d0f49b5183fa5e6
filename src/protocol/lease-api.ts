// `GET /v1/lease`: how the holder of a lease on a tree hears that it is recalled.

import * as v from 'valibot';
import type { Ino } from '../base/ids.ts';
import type { LeaseState } from '../model/tree-lease.ts';
import { queryNumber } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { whole } from './schema/values.ts';

/** `top`: inode of the directory. The header `offshore-holder` names the client that asks. */
export const leaseQuery = v.object({
  top: v.pipe(
    queryNumber,
    v.transform((top) => top as Ino),
  ),
});

/** `held` after a while without news: ask again. */
export const leaseAnswer = v.object({
  state: v.picklist(['held', 'recalled', 'gone'] satisfies readonly LeaseState[]),
});
export type LeaseAnswer = TypeOf<typeof leaseAnswer>;

/** `POST /v1/journals/discard`: how many journals were waiting for their replay. */
export const discardJournalsAnswer = v.object({ discarded: whole });
export type DiscardJournalsAnswer = TypeOf<typeof discardJournalsAnswer>;

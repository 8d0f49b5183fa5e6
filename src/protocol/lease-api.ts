// `GET /v1/lease`: a long poll that notifies the holder of a lease on a tree when it is recalled.

import * as v from 'valibot';
import type { Ino } from '../base/ids.ts';
import type { LeaseState } from '../model/tree-lease.ts';
import { queryNumber } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { whole } from './schema/values.ts';

/** `top`: the directory's inode. The header `offshore-holder` identifies the client. */
export const leaseQuery = v.object({
  top: v.pipe(
    queryNumber,
    v.transform((top) => top as Ino),
  ),
});

/** `held` means that the poll timed out without a change, and should be repeated. */
export const leaseAnswer = v.object({
  state: v.picklist(['held', 'recalled', 'gone'] satisfies readonly LeaseState[]),
});
export type LeaseAnswer = TypeOf<typeof leaseAnswer>;

/** `POST /v1/journals/discard`: how many journals were waiting for their replay. */
export const discardJournalsAnswer = v.object({ discarded: whole });
export type DiscardJournalsAnswer = TypeOf<typeof discardJournalsAnswer>;

// Helpers that read and write the single row with the cluster's access configuration.

import type { WallMillis } from '../../../../base/ids.ts';
import type { Actor, Requester, LeaderTime } from '../../../../model/access.ts';
import { type Context, refusal } from '../context.ts';
import { type AccessFact, accessFact } from './records.ts';

/** The user who requests a change, and the credential used. Both are undefined for the cluster's own changes. */
export interface ChangeRequester {
  readonly actor: Actor | undefined;
  readonly by: Requester | undefined;
}

export function mustAccessFact({ draft }: Context): AccessFact {
  const fact = draft.get(accessFact, 'only');
  if (fact === undefined) throw refusal('no-secret');
  return fact;
}

export function updateAccessFact(context: Context, change: Partial<AccessFact>): void {
  context.draft.put(accessFact, 'only', { ...mustAccessFact(context), ...change });
}

/** Clamps the time at zero: a board without a clock boots in 1970, and its clock may step back from there. */
export function leaderTimeOf({ age, enteredMs }: Context): LeaderTime {
  return { age, wallMs: Math.max(0, enteredMs) as WallMillis };
}

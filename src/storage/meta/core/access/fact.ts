// Helpers that read and write the single row with the cluster's access configuration.

import type { Actor, Requester, LeaderTime } from '../../../../model/access.ts';
import { type Context, refusal } from '../context.ts';
import { timeRecordOf } from '../time/time-record.ts';
import { believedTime, safeTime } from '../time/trusted-time.ts';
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
export function leaderTimeOf({ draft, age, enteredMs }: Context): LeaderTime {
  return believedTime(timeRecordOf(draft), { age, wallMs: enteredMs });
}

/** For what cannot be undone. */
export function safeTimeOf({ draft, age, enteredMs }: Context): LeaderTime {
  return safeTime(timeRecordOf(draft), { age, wallMs: enteredMs });
}

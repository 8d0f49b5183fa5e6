// Helpers that read and write the single row with the cluster's access configuration.

import type { WallMillis } from '../../../../base/ids.ts';
import type { Actor, Asker, Moment } from '../../../../model/access.ts';
import { type Context, refusal } from '../context.ts';
import { type AccessFact, accessFact } from './records.ts';

/** The user who requests a change, and the credential used. Both are undefined for the cluster's own changes. */
export interface Asking {
  readonly actor: Actor | undefined;
  readonly by: Asker | undefined;
}

export function mustFact({ draft }: Context): AccessFact {
  const fact = draft.get(accessFact, 'only');
  if (fact === undefined) throw refusal('no-secret');
  return fact;
}

export function changeFact(context: Context, change: Partial<AccessFact>): void {
  context.draft.put(accessFact, 'only', { ...mustFact(context), ...change });
}

/** Clamps the time at zero: a board without a clock boots in 1970, and its clock may step back from there. */
export function momentOf({ age, enteredMs }: Context): Moment {
  return { age, wallMs: Math.max(0, enteredMs) as WallMillis };
}

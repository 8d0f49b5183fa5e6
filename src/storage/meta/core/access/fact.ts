// The one row that says how a cluster is closed, for the changes that read and write it.

import type { WallMillis } from '../../../../base/ids.ts';
import type { Actor, Asker, Moment } from '../../../../model/access.ts';
import { type Context, refusal } from '../context.ts';
import { type AccessFact, accessFact } from './records.ts';

/** The user that asks for a change, and by which credential; both are absent for the cluster's own changes. */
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

/** A board without a clock starts in 1970, and may count backwards from there. */
export function momentOf({ age, enteredMs }: Context): Moment {
  return { age, wallMs: Math.max(0, enteredMs) as WallMillis };
}

// What operations would do if they came now: the real rules on a pinned state, and nothing is written. So whoever asks before acting is told the truth.

import { Turns } from '../../async/turns.ts';
import type { Clock } from '../../base/clock.ts';
import type { LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { Outcome } from '../../model/operation.ts';
import type { KvReader } from '../kv/kv.ts';
import { applyEntry } from './core/apply.ts';
import type { BatchCommand } from './core/command.ts';
import { Draft } from './core/draft.ts';
import { toBytes } from './core/records/key.ts';
import { treeLeasesFact } from './core/records/records-leases.ts';
import { clockOf, pinnedView } from './pinned-view.ts';

export async function rehearse(reader: KvReader, { batch, wallMs }: { readonly batch: BatchCommand; readonly wallMs: WallMillis }, deps: { readonly group: number; readonly sha256: Sha256; readonly clock: Clock }): Promise<readonly Outcome[]> {
  const view = pinnedView(reader, deps.group);
  const draft = new Draft({ get: (key) => reader.get(toBytes(key)) }, deps.group);
  // What is only tried waits for nobody.
  draft.remove(treeLeasesFact, 'only');
  draft.isRehearsal = true;
  const entry = { wallMs, clusterAge: clockOf(view), commands: [batch] };
  const steps = applyEntry(draft, { index: (view.index + 1) as LogIndex, entry }, deps.sha256);
  const turns = new Turns({ msMax: limits.applyBlockMsMax }, deps);
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) if (turns.over) await turns.next();
  const [result] = step.value;
  return result?.kind === 'batch' ? result.outcomes : [];
}

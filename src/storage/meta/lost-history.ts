// Refuses log indexes from the history that a restore of the cluster has discarded. A client that holds one has seen
// changes that no longer exist, so it must read the state again instead of continuing.

import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { lostFact } from './core/records/records-facts.ts';
import type { Rows } from './core/records/tables.ts';

/** Throws `pruned`, on which clients of every release start again. */
export function mustNotBeLost(rows: Rows, index: LogIndex): void {
  const lost = rows.get(lostFact, 'only')?.find(({ from, to }) => index > from && index < to);
  if (lost === undefined) return;
  throw new OffshoreError(
    'pruned',
    { index, oldest: lost.to, hint: `Read the files again. The restored history continues at index ${lost.to}.` },
    { message: `Index ${index} was lost when the cluster was restored to index ${lost.from}` },
  );
}

// Runs a query on the applied rows, including those not yet written to disk. When reads and changes alternate, pinning
// would cost one synced write of the state per read (docs/decisions/0282). This supports only single-row reads, and
// only until the state changes.

import type { LogIndex } from '../../base/ids.ts';
import type { KvPin } from '../kv/kv.ts';
import type { Rows } from './core/records/tables.ts';
import type { PinnedView } from './pinned-view.ts';

export interface AppliedRows extends Rows {
  /** The log index of the rows. Undefined while some rows may be ahead of others. */
  index(): LogIndex | undefined;
  hasUnwritten(): boolean;
}

const needsPin = new Error('The query must run on a pinned state');

/** Returns undefined if the query must run on a pinned state, even if the query caught the error that signals this. */
export async function tryOnApplied<Result>(
  rows: AppliedRows,
  query: (view: PinnedView, pin: KvPin) => Promise<Result>,
): Promise<{ readonly result: Result } | undefined> {
  const index = rows.index();
  if (index === undefined) return undefined;
  let isValid = true;
  const abort = (): never => {
    isValid = false;
    throw needsPin;
  };
  const reject = async (): Promise<never> => abort();
  const get: Rows['get'] = (table, name) => (isValid && rows.index() === index ? rows.get(table, name) : abort());
  try {
    const result = await query(
      { index, get, getMany: reject, scan: reject, count: reject },
      { get: abort, getMany: reject, page: reject, release: reject },
    );
    return isValid ? { result } : undefined;
  } catch (error) {
    if (isValid) throw error;
    return undefined;
  }
}

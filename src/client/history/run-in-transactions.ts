// Applies related changes: atomically if they fit in one transaction, otherwise in several. If a later transaction is
// refused, the error says how many changes were made.

import { OffshoreError } from '../../base/errors.ts';
import { partsOf } from '../../base/parts.ts';
import type { GroupedOperation, Operation, Outcome } from '../../model/operation.ts';

export async function runInTransactions(
  operations: readonly GroupedOperation[],
  groupMax: number,
  run: (operations: readonly Operation[]) => Promise<readonly Outcome[]>,
): Promise<void> {
  let applied = 0;
  for (const group of partsOf(operations, groupMax)) {
    const [outcome] = await run(group.length === 1 ? group : [{ kind: 'together', operations: group }]);
    if (outcome === undefined) throw new OffshoreError('bad-answer', {});
    if (!outcome.ok) {
      const { refused = 0, ...details } = outcome.details;
      const failed = group[Number(refused)];
      const partial = `Applied ${applied} of ${operations.length} changes before this error. To revert, run: undo`;
      throw new OffshoreError(outcome.code, {
        ...(failed !== undefined && 'path' in failed ? { path: failed.path } : {}),
        ...details,
        ...(applied === 0 ? {} : { hint: [details['hint'], partial].filter(Boolean).join(' ') }),
      });
    }
    applied += group.length;
  }
}

// The result of one request in a batched call: its own value or its own error.

import { isOffshoreError } from '../../base/errors.ts';
import { toProblem } from '../../protocol/problem.ts';
import type { SharedResult } from '../../protocol/shared-api.ts';

/**
 * The client resends a request without a result on its own. Access errors yield no result either, so that the separate
 * request logs them.
 */
export async function resultOf<Value>(work: () => Promise<Value | undefined>): Promise<SharedResult<Value>> {
  try {
    const value = await work();
    return value === undefined ? {} : { value };
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    return error.row.status === 401 || error.row.status === 403 ? {} : toProblem(error);
  }
}

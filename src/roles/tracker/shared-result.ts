// The result of one request within a shared call: its own value or its own error.

import { isOffshoreError } from '../../base/errors.ts';
import { toProblem } from '../../protocol/problem.ts';
import type { SharedResult } from '../../protocol/shared-api.ts';

/** A request without a result is sent again alone. So are refusals of access: they are logged there. */
export async function resultOf<Value>(work: () => Promise<Value | undefined>): Promise<SharedResult<Value>> {
  try {
    const value = await work();
    return value === undefined ? {} : { value };
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    return error.row.status === 401 || error.row.status === 403 ? {} : toProblem(error);
  }
}

// The client that sent a request, as a holder of leases on trees.

import type { Context } from 'hono';
import { isHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { isSealed } from '../../../storage/meta/core/records/records-leases.ts';

/** Undefined for a client that never had a lease. */
export function holderOf(c: Context): string | undefined {
  const holder = c.req.header(headerNames.holder);
  if (isSealed({ holder }))
    throw new OffshoreError('bad-request', { field: headerNames.holder, problem: 'is reserved for trackers' });
  if (holder === undefined || isHex(holder, 32)) return holder;
  throw new OffshoreError('bad-request', { field: headerNames.holder, problem: 'must be 32 lower-case hex digits' });
}

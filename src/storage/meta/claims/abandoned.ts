// Finds the resources that revoked keys and links still hold. The leader proposes them for expiry, and apply checks
// each one again.

import type { SessionId } from '../../../base/ids.ts';
import type { LeaderTime } from '../../../model/access.ts';
import { claimCountTable, claimTable, isRevoked } from '../core/claims/claims.ts';
import { readU64, readUtf8 } from '../core/records/key.ts';
import { sessionTable } from '../core/records/records-cluster.ts';
import { foundedFact } from '../core/records/records-facts.ts';
import { below } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import { memoizeRows } from '../memoize-rows.ts';
import { rowsOf } from './rows-of.ts';

export interface AbandonedResources {
  readonly sessions: SessionId[];
  /** Paths of advisory locks and WebDAV locks. */
  readonly paths: string[];
  readonly uploads: string[];
}

/** At most `limit` of each kind. */
export async function findAbandoned(view: PinnedView, now: LeaderTime, limit: number): Promise<AbandonedResources> {
  const found: AbandonedResources = { sessions: [], paths: [], uploads: [] };
  if ((view.get(foundedFact, 'only')?.level ?? 0) < 5) return found;
  const rows = memoizeRows(view);
  for await (const { body, row } of rowsOf(view, sessionTable))
    if (found.sessions.length < limit && isRevoked(rows, row.user, now))
      found.sessions.push(readU64(body, 0) as SessionId);
  const revoked = new Set<string | undefined>();
  for await (const { body } of rowsOf(view, claimCountTable, below('key '))) {
    const [, credential = ''] = readUtf8(body, 0).split(' ');
    if (isRevoked(rows, credential, now)) revoked.add(credential);
  }
  if (revoked.size === 0) return found;
  for await (const { body, row } of rowsOf(view, claimTable)) {
    if (!revoked.has(row.credential)) continue;
    const [resource, id = '', ...words] = readUtf8(body, 0).split(' ');
    const list = resource === 'upload' ? found.uploads : found.paths;
    if (list.length < limit) list.push(resource === 'upload' ? id : words.join(' '));
  }
  return found;
}

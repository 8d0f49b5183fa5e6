// Chooses the sessions to evict when the table is full: the least recently used sessions of the heaviest credential of
// the heaviest user. Their clients register again automatically. One key can thus use all sessions while there is no
// other demand, but cannot lock anyone out.

import type { SessionId } from '../../../base/ids.ts';
import { keyTable, linkTable } from '../core/access/records.ts';
import { isKeyId, linkIdOf } from '../core/claims/claims.ts';
import { readU64 } from '../core/records/key.ts';
import { sessionTable } from '../core/records/records-cluster.ts';
import type { Rows } from '../core/records/tables.ts';
import type { PinnedView } from '../pinned-view.ts';
import { memoizeRows } from '../memoize-rows.ts';
import { rowsOf } from './rows-of.ts';

interface SessionUsage {
  readonly id: SessionId;
  readonly credential: string;
  readonly usedAge: number;
}

/** Returns none if the requesting credential is itself the heaviest. */
export async function sessionsToEvict(
  view: PinnedView,
  requester: string,
  limit: number,
): Promise<readonly SessionId[]> {
  const all: SessionUsage[] = [];
  for await (const { body, row } of rowsOf(view, sessionTable))
    all.push({ id: readU64(body, 0) as SessionId, credential: row.user, usedAge: row.used });
  const rows = memoizeRows(view);
  const ofUser = largestGroup(all, ({ credential }) => userOf(rows, credential));
  const heaviest = largestGroup(ofUser, ({ credential }) => credential);
  if (heaviest[0]?.credential === requester) return [];
  return heaviest
    .sort((left, right) => left.usedAge - right.usedAge)
    .slice(0, Math.min(limit, Math.ceil(heaviest.length / 2)))
    .map(({ id }) => id);
}

function userOf(rows: Rows, credential: string): string {
  const link = linkIdOf(credential);
  if (link !== undefined) return rows.get(linkTable, link)?.user ?? '';
  return isKeyId(credential) ? (rows.get(keyTable, credential)?.user ?? '') : credential;
}

function largestGroup(sessions: readonly SessionUsage[], nameOf: (session: SessionUsage) => string): SessionUsage[] {
  const groups = new Map<string, SessionUsage[]>();
  let largest: SessionUsage[] = [];
  for (const session of sessions) {
    const name = nameOf(session);
    const group = groups.get(name) ?? [];
    groups.set(name, group);
    group.push(session);
    if (group.length > largest.length) largest = group;
  }
  return largest;
}

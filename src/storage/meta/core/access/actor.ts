// From the key or link that a request names to the user it acts for. Apply and queries both ask here, so a key that ended a moment ago counts for neither.
// Whether the caller knows the secret is for the tracker's gate to check.

import { unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { type Actor, type Asker, hasEnded, type Moment, nobody, type Scope } from '../../../../model/access.ts';
import { isAlmighty } from '../../../../model/permission.ts';
import type { Share } from '../../../../model/share.ts';
import { Refusal, refusal } from '../context.ts';
import { resolve, rootIno } from '../resolve.ts';
import type { Rows } from '../tables.ts';
import { accessFact, type KeyRow, keyTable, type LinkRow, linkTable, peopleFact, userTable } from './records.ts';
import { s3Actor } from '../s3/actor.ts';

/**
 * Undefined when nothing needs to be judged: for a request without a key in an open cluster. Throws `key-refused`, `link-over`, and `permission-denied` for
 * a request without a key in a closed cluster.
 */
export function actorOf(rows: Rows, asker: Asker | undefined, now: Moment): Actor | undefined {
  if (asker !== undefined) return mustActor(rows, asker, now);
  if (rows.get(accessFact, 'only')?.access === 'closed')
    throw refusal('permission-denied', { reason: 'the cluster is closed' });
  return undefined;
}

export function mustActor(rows: Rows, asker: Asker, now: Moment): Actor {
  if (asker.kind === 'link') return actorOfLink(rows, asker.id, now);
  if (asker.kind === 's3') {
    const caller = asker.id === '' ? undefined : mustActor(rows, { kind: 'key', id: asker.id }, now);
    return s3Actor(rows, asker, { caller, owner: (uid) => actorWithUid(rows, uid) });
  }
  const key = liveKey(rows, asker.id, now);
  const actor = key !== undefined && key.use !== 'metrics' ? actorNamed(rows, key.user, key.scopes) : undefined;
  if (actor === undefined) throw refusal('key-refused', { key: asker.id });
  if (asker.as === undefined) return actor;
  if (!isAlmighty(actor))
    throw refusal('permission-denied', { reason: 'only the key of root may ask for another user' });
  return actorWithUid(rows, asker.as === 0 ? nobody.uid : asker.as);
}

/** Undefined for a key that is unknown or has ended. Its user may be off. */
export function liveKey(rows: Rows, id: string, now: Moment): KeyRow | undefined {
  const key = rows.get(keyTable, id);
  const fact = rows.get(accessFact, 'only');
  if (key === undefined || fact === undefined || hasEnded(key.ends, now)) return undefined;
  return key.made >= fact.keysFrom || id === fact.firstKey ? key : undefined;
}

/** Undefined for a link that is unknown or has ended, by itself or with the key that made it. */
export function liveLink(rows: Rows, id: string, now: Moment): LinkRow | undefined {
  const link = rows.get(linkTable, id);
  if (link === undefined || hasEnded(link.ends, now) || link.made < (rows.get(accessFact, 'only')?.linksFrom ?? 0))
    return undefined;
  return link.key === undefined || liveKey(rows, link.key, now) !== undefined ? link : undefined;
}

function actorNamed(rows: Rows, name: string, scopes: readonly Scope[]): Actor | undefined {
  const user = rows.get(userTable, name);
  if (user?.state !== 'on') return undefined;
  return { name, uid: user.uid, gid: user.uid, groups: [user.uid, ...user.groups], scopes };
}

/** A uid that is no user of the cluster has a group of its own and no other. */
function actorWithUid(rows: Rows, uid: number): Actor {
  const name = rows.get(peopleFact, 'only')?.users.find(({ id }) => id === uid)?.name;
  if (name === undefined) return { name: `#${uid}`, uid, gid: nobody.uid, groups: [nobody.uid], scopes: [] };
  const actor = actorNamed(rows, name, []);
  if (actor === undefined) throw refusal('key-refused', { user: name });
  return actor;
}

/** A link allows what its maker may do now, at its path alone. */
function actorOfLink(rows: Rows, id: string, now: Moment): Actor {
  const link = liveLink(rows, id, now);
  const scopes = link?.key === undefined ? [] : (rows.get(keyTable, link.key)?.scopes ?? []);
  const maker = link === undefined ? undefined : actorNamed(rows, link.user, scopes);
  if (link === undefined || maker === undefined) throw refusal('link-over');
  return { ...maker, link: scopeOf(rows, link.share) };
}

function scopeOf(rows: Rows, share: Share): Scope {
  const rights = share.kind === 'read' ? (['read', 'list'] as const) : (['write'] as const);
  try {
    const found = resolve(rows, share.path, share.kind === 'write' ? 'never' : 'final-symlink');
    switch (found.kind) {
      case 'root':
        return { ino: rootIno, rights };
      case 'entry':
        return found.dirent.kind === 'directory' && share.kind !== 'write'
          ? { ino: found.dirent.ino, rights }
          : { ino: found.parent, name: found.name, rights };
      case 'vacant':
        return { ino: found.parent, name: found.name, rights: found.rest.length === 0 ? rights : [] };
      default:
        return unreachable(found);
    }
  } catch (error) {
    if (error instanceof Refusal) return { ino: 0 as Ino, rights: [] };
    throw error;
  }
}

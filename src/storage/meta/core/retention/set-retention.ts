// The rule of a directory: how long, and how many versions, are kept of what is below it. What follows from it is asked when something is due (`retention.ts`).

import type { Ino } from '../../../../base/ids.ts';
import { systemPath } from '../../../../model/console.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import { checkExpect } from '../namespace/attributes.ts';
import { type Context, refusal } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { inoOf, mustResolveThrough } from '../namespace/resolve.ts';
import { dropCarried } from './carry.ts';
import { isSettingValue } from '../settings.ts';
import { isWithin } from '../namespace/tree.ts';
import { lookUp } from '../leases/tree-footprint.ts';

export function setRetention(context: Context, operation: Extract<Operation, { kind: 'set-retention' }>): Outcome {
  const { path, retention } = operation;
  const ino = inoOf(mustResolveThrough(context.draft, path, operation));
  checkExpect(context, operation.expect, { ino, path });
  const inode = mustInode(context, ino);
  if (inode.kind !== 'directory') throw refusal('not-a-directory', { path });
  const { ageMs, versions } = retention ?? {};
  const fits = (ageMs === undefined || isSettingValue('history-age-ms', String(ageMs))) && (versions === undefined || isSettingValue('history-versions', String(versions)));
  if (!fits) throw refusal('bad-request', { reason: 'retention out of range', path });
  if (context.level >= 5) {
    if (context.actor === undefined || isUnrestrictedRoot(context.actor)) dropCarried(context, ino);
    // Every user can write there, and could take a directory that keeps nothing anywhere else.
    else if (isInSystemDirectory(context, ino)) throw refusal('permission-denied', { path, hint: `Only root can set the retention below ${systemPath}.` });
  }
  const { retention: _old, ...rest } = inode;
  putInode(context, ino, { ...rest, ...(ageMs === undefined && versions === undefined ? {} : { retention }), ctimeMs: context.wallMs }, 'fresh');
  return { ok: true, index: context.index, ino, version: context.index };
}

function isInSystemDirectory({ draft }: Context, ino: Ino): boolean {
  const system = lookUp(draft, { path: systemPath, follow: 'none' });
  return system?.kind === 'entry' && isWithin(draft, ino, system.dirent.ino);
}

// link(2): another name for a file or a symbolic link. All names are equal; the node goes when the last of them does.

import type { Operation, Outcome } from '../../../../model/operation.ts';
import { type Context, refusal } from '../context.ts';
import { giveName } from './names.ts';
import { checkName } from './path.ts';
import { detachNode } from './remove.ts';
import { mustResolve, resolve } from './resolve.ts';
import { checkDepth } from './tree.ts';
import { checkLink } from '../sharing/crossing.ts';

export function link(context: Context, operation: Extract<Operation, { kind: 'link' }>): Outcome {
  const { from, to, follow = 'never' } = operation;
  const { draft } = context;
  const source = mustResolve(draft, from, follow);
  if (source.kind === 'root' || source.dirent.kind === 'directory') throw refusal('is-a-directory', { path: from });
  const { ino } = source.dirent;
  const found = resolve(draft, to, follow);
  if (found.kind === 'root' || (found.kind === 'entry' && operation.replace === 'never')) throw refusal('exists', { path: to });
  if (found.kind === 'vacant' && found.rest.length > 0) throw refusal('not-found', { path: to });
  if (found.kind === 'entry' && found.dirent.ino === ino) throw refusal('same-file', { path: to, from });
  if (found.kind === 'entry' && found.dirent.kind === 'directory') throw refusal('is-a-directory', { path: to });
  checkName(found.name, to);
  checkDepth(draft, found.parent, { levels: 1, path: to });
  checkLink(context, { ino, from: source.parent, to: found.parent });
  if (found.kind === 'entry') detachNode(context, found);
  giveName(context, ino, found);
  return { ok: true, index: context.index, ino };
}

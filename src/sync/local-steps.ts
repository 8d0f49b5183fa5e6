// The steps that change the local disk without a transfer. Each checks that the disk still has what was planned for,
// and records its result in the trees.

import { mustExist } from '../base/assert.ts';
import { OffshoreError } from '../base/errors.ts';
import type { SyncContext } from './context.ts';
import { conflictName } from './core/conflict-name.ts';
import { childrenOf, isUntouched, isUnwritten, type Item, type LocalNode, pathOf } from './core/item.ts';
import type { Move } from './core/moves.ts';
import type { Removal } from './core/plan.ts';
import type { Trash } from './trash.ts';

export function makeLocalDirectory(item: Item, context: SyncContext): void {
  const { trees, deps } = context;
  const path = pathOf(item, 'local');
  context.prepareChangeIn(item.parent);
  deps.disk.makeDirectory(path);
  const made = deps.disk.stat(path);
  if (made?.kind !== 'directory') throw new OffshoreError('changed', { path });
  trees.set(item, 'local', made);
  trees.agree(item);
  // Listing it begins its watch.
  trees.setStale(item, 'local');
}

export function removeLocal({ item, local, leftovers }: Removal, context: SyncContext, trash: Trash): void {
  const path = pathOf(item, 'local');
  if (local?.kind === 'file') {
    context.prepareChangeIn(item.parent);
    trash.takeFile(path, local);
  } else {
    // An entry has failed to go.
    if ([...childrenOf(item)].some((child) => child.local !== undefined && !leftovers.includes(child))) return;
    context.prepareChangeIn(item);
    context.prepareChangeIn(item.parent);
    for (const child of leftovers) if (child.local !== undefined) trash.takeLeftover(pathOf(child, 'local'));
    context.deps.disk.removeDirectory(path);
  }
  context.trees.set(item, 'local', undefined);
  context.trees.forget(item);
}

export function moveLocal({ item, from, to }: Move, context: SyncContext): void {
  rename(from, { parent: mustExist(to.parent, 'the top is never a target'), key: to.key }, context);
  context.trees.moveBase(item, to);
}

/** The base must be gone, also from the saved state: the missing file must not look deleted. */
export function renameConflict(item: Item, context: SyncContext): void {
  const { deps } = context;
  const parent = mustExist(item.parent, 'the top is never in conflict');
  for (let attempt = 1; ; attempt += 1) {
    const name = conflictName(item.key, { machine: deps.machine, date: deps.today(), attempt });
    if (parent.children?.has(name) || deps.disk.stat(pathIn(parent, name)) !== undefined) continue;
    rename(item, { parent, key: name }, context);
    return;
  }
}

export function setLocalExecutable(item: Item, context: SyncContext): void {
  const { trees, deps } = context;
  const [path, local] = [pathOf(item, 'local'), mustBeUntouched(item, context)];
  const { isExecutable } = mustExist(item.remote, 'both sides have the file');
  deps.disk.setExecutable(path, { isExecutable });
  const after = deps.disk.stat(path);
  if (!isUnwritten(local, after) || after.isExecutable !== isExecutable) throw new OffshoreError('changed', { path });
  trees.set(item, 'local', { ...after, contentId: local.contentId });
  trees.agree(item);
}

function rename(from: Item, to: { readonly parent: Item; readonly key: string }, context: SyncContext): void {
  const { trees, hints, deps } = context;
  const path = pathIn(to.parent, to.key);
  const local = mustBeUntouched(from, context);
  context.prepareChangeIn(from.parent);
  context.prepareChangeIn(to.parent);
  deps.disk.rename(pathOf(from, 'local'), path);
  const target = trees.child(to.parent, to.key);
  trees.moveSide('local', from, target, { ...local, name: to.key });
  hints.local.add(path);
  // The watches below it still have their old paths.
  if (local.kind === 'directory') trees.setStale(target, 'local');
}

function mustBeUntouched(item: Item, { deps }: SyncContext): LocalNode {
  const [path, local] = [pathOf(item, 'local'), mustExist(item.local, 'the step is current')];
  if (!isUntouched(local, deps.disk.stat(path))) throw new OffshoreError('changed', { path });
  return local;
}

function pathIn(directory: Item, name: string): string {
  return directory.parent === undefined ? name : `${pathOf(directory, 'local')}/${name}`;
}

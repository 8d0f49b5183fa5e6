// Tells the kernel what others changed, as the cluster tells it here. While nobody says so, the kernel has to ask for everything itself.

import { sleep } from '../async/sleep.ts';
import { isOffshoreError, messageOf } from '../base/errors.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { WatchedChange } from '../protocol/watch-api.ts';
import type { KernelNode } from './core/node-table.ts';
import type { MountContext } from './mount-context.ts';

/** Ends by its signal only. */
export async function followChanges(context: MountContext, signal: AbortSignal): Promise<void> {
  const { remote, clock, warn } = context.deps;
  let after: LogIndex | undefined;
  while (!signal.aborted) {
    try {
      for await (const { index, changes } of remote.watch(context.table.rootPath, { scope: 'below', signal, ...(after === undefined ? {} : { after }) })) {
        context.hearing = 'well';
        after = index;
        for (const change of changes) tell(change, context);
        context.heardTo = index;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (context.hearing === 'well') warn(`cannot watch for changes by other clients, retrying: ${messageOf(error)}`);
      context.hearing = 'deaf';
      if (isOffshoreError(error, 'pruned')) {
        after = undefined;
        forgetNamesBelow(context.table.root, context);
      }
      await sleep(limits.mountFollowRestMs, clock, signal).catch(() => undefined);
    }
  }
}

function tell(change: WatchedChange, context: MountContext): void {
  const { index, ino, paths, what, exchanged } = change;
  if (context.isOwn(index, ino)) return;
  tellThroughFormerNames(change, context);
  const { table } = context;
  const places = paths.map((path) => table.placeOf(path));
  const [from, to] = places;
  const moved = from?.parent.children.get(from.name);
  // A change of attributes leaves names as they are. Linux before 6.2 would take a working directory for deleted.
  const isNamed = !what.startsWith('set-');
  for (const place of isNamed ? places : []) {
    const named = place?.parent.children.get(place.name);
    if (place === undefined || named === undefined) continue;
    void context.forgetName(place);
    // A file that another one replaces loses a link.
    if (named.ino !== ino) void context.attributes.invalidate(named);
  }
  // Not only the directory of the name: those above it may be new too, and are entries of the last one that is known.
  for (const path of paths) void context.attributes.invalidate(table.nearest(path));
  const node = table.ofIno(ino);
  if (node !== undefined) {
    node.isOutdated = true;
    void context.attributes.invalidate(node);
  }
  // Who stands in a directory, or has a file open, goes along with it.
  if (what === 'rename' && from !== undefined && to !== undefined && moved?.ino === ino) return exchanged === true ? table.swap(from, to) : table.move(from, to);
  if (!isNamed) return;
  // Otherwise `Locator` finds them when they are used. A call on a file checks its path; a call in a directory cannot.
  for (const place of places) {
    const known = place?.parent.children.get(place.name);
    const stays = known?.ino === ino ? what !== 'remove' && (what !== 'rename' || place === to) && what !== 'take-back' : known?.info.kind !== 'directory';
    if (place === undefined || known === undefined || stays) continue;
    forgetNamesBelow(known, context);
    if (known.places.length > 1) table.leave(place);
    else table.displace(known);
  }
  if (node === undefined) return;
  if (what === 'rename' && table.pathOf(node) === undefined) node.lastPath = paths[1] ?? node.lastPath;
  // It was removed here, and has a name again.
  if (node.info.links === 0 && (what === 'link' || what === 'attach' || what === 'take-back')) node.info = { ...node.info, links: 1 };
}

/** The mount may already have applied a later move of a directory on the change's path. */
function tellThroughFormerNames({ ino, paths, what }: WatchedChange, context: MountContext): void {
  const { table, formerNames } = context;
  const node = table.ofIno(ino);
  for (const path of paths) {
    for (const { parent, name, isLast } of formerNames.along(path)) {
      const named = parent.children.get(name);
      if (isLast || named === undefined) void context.attributes.invalidate(parent);
      if (!isLast || named === undefined || what.startsWith('set-')) continue;
      // An unrelated directory with the same name may be the working directory of a process.
      if (named !== node && named.info.kind === 'directory') continue;
      void context.forgetName({ parent, name });
      void context.attributes.invalidate(named);
      if (what !== 'rename') forgetNamesBelow(named, context);
    }
  }
  // The next changes use the directory's new name, which it may have left again by now.
  if (what === 'rename' && node?.info.kind === 'directory') formerNames.addPath(paths[1] ?? '', node);
}

/** A tree goes in one change, and programs may stand anywhere in it. */
function forgetNamesBelow(top: KernelNode, context: MountContext): void {
  const directories = new Set([top]);
  for (const parent of directories) {
    for (const [name, child] of parent.children) {
      void context.forgetName({ parent, name });
      if (child.children.size > 0) directories.add(child);
    }
  }
}

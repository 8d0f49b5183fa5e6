// Brings one side of the trees up to date: it looks up the hinted names, and lists the stale directories. An error is
// never an absence: a directory that cannot be listed stays stale, which pauses all that is in it.

import { forEachLimit } from '../async/for-each-limit.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { SyncContext } from './context.ts';
import { childrenOf, isDirectory, type Item, lineOf, type Nodes, pathOf, type Side } from './core/item.ts';
import type { Judge } from './core/moves.ts';
import type { HintTree } from './hints.ts';
import { isOutage } from './problems.ts';

export interface Observer<S extends Side> {
  readonly side: S;
  /** With `names`, only those entries. */
  list(
    directory: Item,
    names: ReadonlySet<string> | undefined,
    signal: AbortSignal,
  ): Promise<readonly NonNullable<Nodes[S]>[]>;
  onChanged?(item: Item): void;
}

type Visit = readonly [directory: Item, hints: HintTree | undefined];

export async function observe<S extends Side>(
  observer: Observer<S>,
  { context, judge }: { readonly context: SyncContext; readonly judge: Judge },
  signal: AbortSignal,
): Promise<void> {
  const { side } = observer;
  const { trees, hints, deps } = context;
  const isWanted = (item: Item): boolean =>
    item === trees.root ||
    (!item.key.endsWith('\0') &&
      judge(item) !== 'ignored' &&
      (item.local !== undefined || lineOf(item).every((each) => each === trees.root || judge(each) !== 'excluded')));

  const visit = async ([directory, hinted]: Visit, inner: AbortSignal): Promise<readonly Visit[]> => {
    const isStale = trees.stale[side].has(directory);
    const names = [...(hinted?.keys() ?? [])];
    const isWhole = isStale || names.some((name) => hasOtherSpellings(name, directory, side));
    try {
      const nodes = await observer.list(directory, isWhole ? undefined : new Set(names), inner);
      if (isStale) trees.failures.delete(directory);
      trees.passOnStale(directory, side);
      for (const item of trees.observe(directory, { side, names: isWhole ? undefined : names }, nodes))
        observer.onChanged?.(item);
    } catch (error) {
      if (directory === trees.root || isOutage(error)) throw error;
      trees.setStale(directory, side);
      context.fail(directory, side, error);
      return [];
    }
    const looked = isWhole ? [...childrenOf(directory)] : names.flatMap((name) => directory.children?.get(name) ?? []);
    return looked.flatMap((child): readonly Visit[] => {
      const node = child[side];
      if (node === undefined || !isDirectory(node)) return [];
      const below = hinted?.get(node.name) ?? hinted?.get(child.key);
      if (!trees.stale[side].has(child) && !below?.size) return [];
      if (isWanted(child)) return [[child, below]];
      trees.setStale(child, side);
      return [];
    });
  };

  const nowMs = deps.clock.monotonicMs();
  for (const item of trees.stale[side])
    if ((trees.failures.get(item)?.retryAtMs ?? 0) <= nowMs && isWanted(item)) hints[side].add(pathOf(item, side));
  if (hints[side].isEmpty && !trees.stale[side].has(trees.root)) return;
  await hints[side].consume(async (tree) => {
    for (let level: Visit[] = [[trees.root, tree]]; level.length > 0; ) {
      const next: Visit[] = [];
      const work = async (each: Visit, inner: AbortSignal): Promise<void> => {
        for (const below of await visit(each, inner)) next.push(below);
      };
      await forEachLimit(level, side === 'local' ? 1 : limits.listingsMax, work, signal);
      level = next;
    }
  });
}

/** Only a whole listing shows which spelling of such a name exists, or that several do. */
function hasOtherSpellings(name: string, directory: Item, side: Side): boolean {
  const known = directory.children?.get(name)?.[side]?.name ?? name;
  return known !== name || name.normalize('NFC') !== name || name.normalize('NFD') !== name;
}

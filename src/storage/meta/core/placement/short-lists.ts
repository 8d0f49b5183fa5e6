// When a list of copies may be shorter than its class requires (format level 6): the cluster has too few disks, or one
// disk of a mirror is absent. The planner and `apply` share these rules.

import type { SeederId } from '../../../../base/ids.ts';
import type { SeederInfo } from '../../../../model/layout.ts';
import { type StorageClass, widthOf } from '../../../../model/storage-class.ts';
import type { Settings } from '../settings.ts';

type Seeders = readonly Pick<SeederInfo, 'id' | 'state'>[];

/** The length of a complete list: the class's width, or for copies the number of seeders that stay, if that is less. */
export function attainableWidth(storageClass: StorageClass, seeders: Seeders): number {
  const width = widthOf(storageClass);
  return storageClass.kind === 'ec' ? width : Math.min(width, Math.max(1, seeders.filter(isStaying).length));
}

/** Whether the list may settle. A seeder that is only absent counts as staying, so a list without it never does. */
export function isCompleteList(
  storageClass: StorageClass,
  list: readonly SeederId[],
  { seeders, level }: { readonly seeders: () => Seeders; readonly level: number },
): boolean {
  if (list.length === widthOf(storageClass)) return true;
  const staying = level < 6 ? [] : seeders().filter(isStaying);
  return staying.length === list.length && staying.every(({ id }) => list.includes(id));
}

/** Whether the cluster has two disks, and stores files on one of them while the other is absent. */
export function isWritableMirror(seeders: Seeders, { degradedWrites }: Pick<Settings, 'degradedWrites'>): boolean {
  return degradedWrites === 'on' && seeders.filter(({ state }) => state !== 'removed').length === 2;
}

function isStaying({ state }: Seeders[number]): boolean {
  return state !== 'removed' && state !== 'draining';
}

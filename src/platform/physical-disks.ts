// Finds the disks that hold a directory. Partitions, logical volumes, subvolumes and datasets look like separate file
// systems, but fail together with their disk.

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { listMounts, type MountRow } from './mount-table.ts';

export interface DiskTables {
  readonly mounts: readonly Pick<MountRow, 'path' | 'type' | 'device' | 'source'>[];
  /** Where sysfs is mounted. */
  readonly sys: string;
}

/** `path` must have no symbolic links. A file system without a known disk, such as NFS, stands for itself. */
export function disksOf(path: string, tables: DiskTables = { mounts: listMounts(), sys: '/sys' }): readonly string[] {
  const mount = tables.mounts
    .toSorted((left, right) => left.path.length - right.path.length)
    .findLast((each) => each.path === '/' || `${path}/`.startsWith(`${each.path}/`));
  if (mount === undefined) return [];
  if (mount.type === 'zfs') return [`zfs ${mount.source.split('/')[0]}`];
  // Btrfs has a device number of its own, so its disk is found by name.
  const source =
    mount.source.startsWith('/dev/') && existsSync(mount.source) ? realpathSync(mount.source) : mount.source;
  const block = [
    `${tables.sys}/dev/block/${mount.device}`,
    `${tables.sys}/class/block/${source.replace('/dev/', '')}`,
  ].find(existsSync);
  return block === undefined ? [mount.device] : disksBelow(block);
}

function disksBelow(block: string): readonly string[] {
  const directory = realpathSync(block);
  if (existsSync(`${directory}/partition`)) return disksBelow(dirname(directory));
  const parts = existsSync(`${directory}/slaves`) ? readdirSync(`${directory}/slaves`) : [];
  return parts.length === 0
    ? [basename(directory)]
    : parts.flatMap((each) => disksBelow(`${directory}/slaves/${each}`));
}

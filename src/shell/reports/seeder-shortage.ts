// Checks whether there are enough seeders to store files, and says which ones to start or how to add one.

import { limits } from '../../base/limits.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import { minDurable, parseStorageClass, widthOf } from '../../model/storage-class.ts';
import type { ClassHealth, ClusterStatus, SeederStatus } from '../../protocol/status-api.ts';

export interface Shortage {
  readonly word: 'NO SEEDER' | 'READ-ONLY' | 'FULL';
  readonly text: string;
}

/**
 * Why no file can be stored now, or undefined if enough seeders accept writes. Only the leader knows which disks are
 * full.
 */
export function storageShortage({
  seeders,
  trackers,
}: Pick<ClusterStatus, 'seeders' | 'trackers'>): Shortage | undefined {
  if (seeders.length === 0) {
    const urls = trackers.map(({ url }) => url).join(',');
    return {
      word: 'NO SEEDER',
      text: `there is no seeder yet, so files cannot be stored. Add one: ${addSeederCommand(urls)} (in a closed cluster, start with: offshore invite seeder seeder-1)`,
    };
  }
  if (seeders.every((each) => !isOnline(each))) {
    return { word: 'NO SEEDER', text: `no seeder is up, so files cannot be stored: ${recoveryHint(seeders)}` };
  }
  const listed = seeders.filter(({ unlisted }) => unlisted !== true).length;
  const needed = Math.min(2, listed || seeders.length);
  const working = seeders.filter(isWorking);
  const accepting = working.filter(({ state }) => state !== 'draining');
  if (accepting.length > 0 && accepting.every(({ condition }) => condition === 'full')) {
    return { word: 'FULL', text: 'every seeder is full, so files cannot be stored: remove files or add a seeder' };
  }
  if (working.length < needed) {
    const writersText = working.length === 0 ? 'no seeder can write' : `only ${namesOf(working)} can write`;
    const fix = recoveryHint(seeders.filter((each) => !isWorking(each)));
    return {
      word: 'READ-ONLY',
      text: `files cannot be stored: ${writersText}, and each file needs ${needed === 2 ? 'two seeders' : 'one'}: ${fix}`,
    };
  }
  const writable = working.filter(({ condition }) => condition !== 'full');
  if (writable.length < needed) {
    const text = `only ${namesOf(writable)} has free space, and each file needs two seeders, so files cannot be stored: remove files or add a seeder`;
    return { word: 'FULL', text };
  }
  return undefined;
}

/** Reports erasure-coded classes that need more writable seeders than there are, although other classes work. */
export function blockedClasses({ classes, seeders }: Pick<ClusterStatus, 'classes' | 'seeders'>): string | undefined {
  const writable = seeders.filter((each) => isWorking(each) && each.condition !== 'full').length;
  const seedersInList = seeders.filter(({ unlisted }) => unlisted !== true).length;
  const blocked = classes.filter(({ storageClass }) => {
    const parsed = parseStorageClass(storageClass);
    return parsed !== undefined && minDurable(parsed, { bytes: limits.chunkBytesMax, seedersInList }) > writable;
  });
  if (blocked.length === 0) return undefined;
  return `Files of class ${blocked.map(({ storageClass }) => storageClass).join(', ')} cannot be stored`;
}

/** How to recover these seeders. Starting a seeder does not help if its disk is empty or has failed. */
export function recoveryHint(seeders: readonly SeederStatus[]): string {
  const wiped = seeders.filter((each) => each.wiped === true);
  const failed = seeders.filter((each) => !wiped.includes(each) && isOnline(each) && each.condition === 'closed');
  // The disks of `serve` start with their machine.
  const stopped = seeders.filter((each) => !wiped.includes(each) && !failed.includes(each));
  const machines = [...new Set(stopped.map(({ name }) => machineNameOf(name)))];
  return [
    ...(stopped.length === 0 ? [] : [`start ${machines.join(', ')}`]),
    ...wiped.map(({ name }) => `${name} is running with an empty disk (mount its disk, or: seeder replace ${name})`),
    ...failed.map(({ name }) => `${name} had a disk error (check the disk, then restart it)`),
  ].join('; ');
}

/** The command that adds a seeder, with the known values filled in. */
export function addSeederCommand(trackerUrls: string): string {
  return `offshore --role=seeder --id=seeder-1 --listen=HOST:7101 --data=DIR --trackers=${trackerUrls}`;
}

/** Reports classes that need more seeders than the cluster has. Repair cannot fix this. */
export function tooFewSeedersText(
  classes: readonly ClassHealth[],
  seeders: readonly SeederStatus[],
): string | undefined {
  const widest = Math.max(0, ...classes.map(({ storageClass }) => widthOfName(storageClass)));
  if (widest <= seeders.length) return undefined;
  const names = classes.map(({ storageClass }) => storageClass).filter((name) => widthOfName(name) === widest);
  const countText = seeders.length === 1 ? 'there is only 1' : `there are only ${seeders.length}`;
  if (seeders.every(({ name }) => machineNameOf(name) !== name))
    return `${names.join(', ')} needs ${widest} disks, but ${countText}: add a disk or a machine`;
  return `${names.join(', ')} needs ${widest} seeders, but ${countText}: add ${widest - seeders.length}`;
}

function widthOfName(name: string): number {
  const storageClass = parseStorageClass(name);
  return storageClass === undefined ? 0 : widthOf(storageClass);
}

function namesOf(seeders: readonly SeederStatus[]): string {
  return seeders.map(({ name }) => name).join(', ');
}

export function isWorking(seeder: SeederStatus): boolean {
  return isOnline(seeder) && seeder.condition !== 'closed';
}

export function isOnline({ state }: SeederStatus): boolean {
  return state !== 'down' && state !== 'suspect' && state !== 'maintenance';
}

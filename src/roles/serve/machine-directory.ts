// The directories of `serve`. Each holds one seeder in `seeder-N`. The first also holds the other roles and
// `machine.json`, by which it is found again in any order. Nothing here writes into a directory with other contents.

import { existsSync, statSync } from 'node:fs';
import * as v from 'valibot';
import { mustExist } from '../../base/assert.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { listText } from '../../base/human-format.ts';
import { listPrivate, readPrivate, writePrivate } from '../../platform/private-files.ts';
import type { TypeOf } from '../../protocol/schema/typed.ts';
import { validNodeName } from '../../protocol/schema/values.ts';
import { serveError, type ServeOptions } from './serve-options.ts';

const machineFile = v.object({
  name: v.string(),
  /** The trackers of its invitation. Empty on the machine that created the cluster. */
  trackers: v.array(v.object({ name: validNodeName, url: v.string() })),
  /** The last path of disk 1, disk 2 and so on, so that a new disk at the same path takes over the number. */
  disks: v.array(v.string()),
  /** As of the last start. */
  address: v.optional(v.string()),
  publicUrl: v.optional(v.string()),
});
export type MachineFile = TypeOf<typeof machineFile>;

export interface Disk {
  readonly directory: string;
  readonly number: number;
}

export interface DirectorySurvey {
  /** The directory that has, or will have, `machine.json`. */
  readonly home: string;
  readonly file: MachineFile | undefined;
  readonly disks: readonly Disk[];
  readonly warnings: readonly string[];
}

/** A failed or missing disk is only a warning, so that the machine's other disks keep working. Throws `bad-option`. */
export function surveyDirectories({ directories, unattended, join }: ServeOptions): DirectorySurvey {
  const homes = directories.filter((directory) => existsSync(`${directory}/machine.json`));
  if (homes.length > 1)
    throw serveError(
      `${listText(homes)} belong to different machines`,
      'Serve each with its own command and --base-port.',
    );
  const home = homes[0] ?? mustExist(directories[0], 'a directory is required');
  const file = readMachineFile(home);
  const warnings: string[] = [];
  const usable = directories.flatMap((directory) => {
    try {
      const number = diskNumberOf(directory);
      if (number !== undefined || !unattended) return [{ directory, number }];
      warnings.push(
        `${directory} is empty and is not used. Mount its disk, or run "offshore service add" again for a new disk.`,
      );
    } catch (error) {
      if (file === undefined || (!unattended && !isOffshoreError(error, 'local-io'))) throw error;
      warnings.push(`${messageOf(error)}. This disk is not used.`);
    }
    return [];
  });
  if (file === undefined && (unattended || (!join && usable.some(({ number }) => number !== undefined))))
    throw serveError(
      'None of the directories contains machine.json',
      "Mount the machine's first disk. If it is lost, replace the machine (docs/three-pcs.md).",
    );
  const taken = new Set(usable.flatMap(({ number }) => number ?? []));
  const disks = usable.map(({ directory, number: own }) => {
    const former = (file?.disks ?? directories).indexOf(directory) + 1;
    const number = own ?? (former > 0 && !taken.has(former) ? former : Math.max(file?.disks.length ?? 0, ...taken) + 1);
    taken.add(number);
    return { directory, number };
  });
  if (taken.size < disks.length)
    throw serveError('Two of the directories contain the same seeder', 'One is a copy, or belongs to another machine.');
  return { home, file, disks, warnings };
}

/** Two copies on one disk protect nothing. */
export function sameDiskWarnings(disks: readonly Disk[]): readonly string[] {
  const devices = disks.map(({ directory }) => statSync(directory).dev);
  const shared = disks.filter((_, at) => devices.some((device, other) => other !== at && device === devices[at]));
  return shared.length === 0
    ? []
    : [
        `${listText(shared.map(({ directory }) => directory))} share a file system, so one failure can destroy several copies.`,
      ];
}

export function readMachineFile(home: string): MachineFile | undefined {
  const text = readPrivate(`${home}/machine.json`);
  const parsed = v.safeParse(v.optional(v.pipe(v.string(), v.parseJson(), machineFile)), text);
  if (!parsed.success) throw new OffshoreError('state-damaged', {}, { message: `${home}/machine.json is damaged` });
  return parsed.output;
}

export function writeMachineFile(home: string, file: MachineFile): void {
  if (JSON.stringify(readMachineFile(home)) !== JSON.stringify(file))
    writePrivate(`${home}/machine.json`, `${JSON.stringify(file, undefined, 2)}\n`);
}

/** Undefined for a directory that is empty or does not exist. */
function diskNumberOf(directory: string): number | undefined {
  if (existsSync(directory) && !statSync(directory).isDirectory()) throw serveError(`${directory} is not a directory`);
  const names = listPrivate(directory).filter((name) => name !== 'lost+found');
  const seeders = names.flatMap((name) => /^seeder-([1-9]\d?)$/.exec(name)?.[1] ?? []);
  if (seeders.length === 1 && !names.includes('cluster.json')) return Number(seeders[0]);
  if (names.length === 0 || names.includes('machine.json')) return undefined;
  throw serveError(
    `${directory} is not empty`,
    `OFFSHORE stores data in its own format. Name a new directory, such as ${directory}/offshore, and upload your files afterwards.`,
  );
}

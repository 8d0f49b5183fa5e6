// The directories of `serve`. Each holds one seeder in `seeder-N`. The first also holds the other roles and
// `machine.json`, by which it is found again in any order. Nothing here writes into a directory with other contents.

import { existsSync, statSync } from 'node:fs';
import * as v from 'valibot';
import { mustExist } from '../../base/assert.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { listText } from '../../base/human-format.ts';
import type { NodeName } from '../../base/ids.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import { listPrivate, readPrivate, writePrivate } from '../../platform/private-files.ts';
import type { TypeOf } from '../../protocol/schema/typed.ts';
import { validNodeName } from '../../protocol/schema/values.ts';
import { orUndefined, listedNameOf, newestTrustOf } from '../access/node-files.ts';
import { rejoinOrRecoverText } from './machine-advice.ts';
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
  /** The value of `--address`, which `address` may have replaced since. */
  addressOption: v.optional(v.string()),
  /** The network interface of `address`. */
  interface: v.optional(v.string()),
  formerNames: v.optional(v.array(v.string())),
  /** A hash of the invitation with which it joined last, because that may stay in its environment. */
  invitation: v.optional(v.string()),
  /** It has recovered the cluster, and has not yet looked for missing contents in the backups. */
  isRefillDue: v.optional(v.literal(true)),
  /** While it follows a backup, its tracker's directory is disposable. */
  standby: v.optional(v.picklist(['following', 'promoted'])),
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
export function surveyDirectories(options: ServeOptions): DirectorySurvey {
  const { directories, unattended, join, recover, restore } = options;
  const homes = directories.filter((directory) => existsSync(`${directory}/machine.json`));
  if (homes.length > 1)
    throw serveError(
      `${listText(homes)} belong to different machines`,
      'Serve each with its own command and --base-port.',
    );
  const home = homes[0] ?? mustExist(directories[0], 'a directory is required');
  const file = homes.length === 0 ? undefined : (readMachineFile(home) ?? rebuiltMachineFile(home));
  const warnings: string[] = [];
  const usable = directories.flatMap((directory) => {
    try {
      const number = diskNumberOf(directory, options);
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
  const hasData = usable.some(({ number }) => number !== undefined);
  if (file === undefined && (unattended || (hasData && !join && !recover && restore === undefined)))
    throw serveError(
      'None of the directories contains machine.json',
      `Mount the machine's first disk, unless it is lost. ${rejoinOrRecoverText(formerNameOf(directories) ?? 'NAME', options)}`,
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

/** Undefined if it is missing or damaged. */
export function readMachineFile(home: string): MachineFile | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), machineFile), readPrivate(`${home}/machine.json`));
  return parsed.success ? parsed.output : undefined;
}

export function seederDirectoryOf({ directory, number }: Disk): string {
  return `${directory}/seeder-${number}`;
}

/** The name of the machine that has used these directories, as its nodes know it. */
export function formerNameOf(directories: readonly string[]): string | undefined {
  const nodes = directories.flatMap((directory) =>
    (orUndefined(() => listPrivate(directory)) ?? []).map((node) => `${directory}/${node}`),
  );
  const trust = newestTrustOf(nodes);
  return nodes.flatMap((data) => listedNameOf(data, trust) ?? []).map(machineNameOf)[0];
}

function rebuiltMachineFile(home: string): MachineFile {
  const name = formerNameOf([home]);
  if (name === undefined) throw new OffshoreError('state-damaged', {}, { message: `${home}/machine.json is damaged` });
  const trackers = newestTrustOf([`${home}/tracker`, `${home}/gateway`])?.nodes.flatMap((node) =>
    node.role === 'tracker' && node.state !== 'removed' && node.name !== name
      ? [{ name: node.name as NodeName, url: node.url }]
      : [],
  );
  return { name, trackers: trackers ?? [], disks: [] };
}

export function writeMachineFile(home: string, file: MachineFile): void {
  if (JSON.stringify(readMachineFile(home)) !== JSON.stringify(file))
    writePrivate(`${home}/machine.json`, `${JSON.stringify(file, undefined, 2)}\n`);
}

/** Undefined for a directory that is empty or does not exist. */
function diskNumberOf(directory: string, options: ServeOptions): number | undefined {
  if (existsSync(directory) && !statSync(directory).isDirectory()) throw serveError(`${directory} is not a directory`);
  const names = listPrivate(directory).filter((name) => name !== 'lost+found');
  const seeders = names.flatMap((name) => /^seeder-([1-9]\d?)$/.exec(name)?.[1] ?? []);
  if (seeders.length === 1 && !names.includes('cluster.json')) return Number(seeders[0]);
  // A recovery that was interrupted may have left nothing but the tracker.
  const isRecovering = names.join() === 'tracker' && options.recover;
  if (names.length === 0 || names.includes('machine.json') || isRecovering) return undefined;
  throw serveError(
    `${directory} is not empty`,
    `OFFSHORE stores data in its own format. Name a new directory, such as ${directory}/offshore, and upload your files afterwards.`,
  );
}

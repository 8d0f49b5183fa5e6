// Finds the trackers, seeders and copies of the names in directories that a person has named, and refuses a mixture of
// clusters. It only reads.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { AssertionError } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterId, Incarnation } from '../../base/ids.ts';
import { listPrivate, readPrivate } from '../../platform/private-files.ts';
import { decodeSeederIdentity } from '../seeder/identity.ts';
import { nameCopyPath } from '../tracker/recovery/name-copies.ts';

export interface SeederDisk {
  readonly data: string;
  readonly cluster: ClusterId;
  readonly incarnation: Incarnation;
}

export interface DiskContents {
  readonly trackers: readonly string[];
  readonly seeders: readonly SeederDisk[];
  readonly backupFiles: readonly string[];
}

/** A path may be a directory of `serve` or of one node, or a tracker backup. A tracker that is named is used alone. */
export function findDiskContents(paths: readonly string[]): DiskContents {
  const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  const isTracker = (path: string): boolean => existsSync(`${path}/states`) || existsSync(`${path}/raft-log`);
  const directories = paths.filter((path) => !isFile(path));
  const children = directories.flatMap((path) =>
    listPrivate(path).flatMap((name) => (/^(?:tracker|seeder)(?:-\d+)?$/.test(name) ? `${path}/${name}` : [])),
  );
  const named = directories.filter(isTracker);
  const seeders = [...directories, ...children].flatMap((data) => readSeederDisk(data) ?? []);
  const foreign = seeders.find(({ cluster }) => cluster !== seeders[0]?.cluster);
  if (foreign !== undefined) throw foreignDiskError(foreign.data, seeders[0]?.data ?? '');
  const copies = named.length > 0 ? [] : seeders.map(({ data }) => nameCopyPath(data)).filter(isFile);
  return {
    trackers: named.length > 0 ? named : children.filter(isTracker),
    seeders,
    backupFiles: [...paths.filter(isFile), ...copies],
  };
}

export function foreignDiskError(path: string, other: string): OffshoreError {
  return new OffshoreError(
    'wrong-cluster',
    { hint: 'Name only the directories of one cluster. Nothing was changed.' },
    { message: `${path} and ${other} belong to different clusters` },
  );
}

/** The seeder and its store each record who they are, so one damaged file does not matter. */
export function readSeederDisk(data: string): SeederDisk | undefined {
  if (!existsSync(`${data}/store`)) return undefined;
  try {
    const { membership, incarnation } = decodeSeederIdentity(readFileSync(`${data}/identity`), data);
    if (membership.kind === 'member') return { data, cluster: membership.cluster, incarnation };
  } catch (error) {
    if (error instanceof AssertionError) throw error;
  }
  const [, cluster, incarnation] =
    / ([0-9a-f]{64}) ([0-9a-f]{32})/.exec(readPrivate(`${data}/store/store.identity`) ?? '') ?? [];
  return incarnation === undefined
    ? undefined
    : { data, cluster: cluster as ClusterId, incarnation: incarnation as Incarnation };
}

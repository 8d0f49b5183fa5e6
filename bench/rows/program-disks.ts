// The file systems on which programs are benchmarked: a mounted cluster, the local disk, bindfs, MooseFS and GlusterFS.
// Only one runs at a time, and its data is removed afterwards.

import { mkdir, rm } from 'node:fs/promises';
import type { ClusterOptions } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import type { Groups } from '../harness/process-usage.ts';
import { Bindfs, bindfsPackages } from '../references/bindfs.ts';
import { Glusterfs, glusterfsPackages } from '../references/glusterfs.ts';
import { Moosefs, moosefsPackages } from '../references/moosefs.ts';
import type { MountedReference, ReferenceOptions } from '../references/mounted-reference.ts';

export interface Disk {
  readonly groups: Groups;
  /** Starts a new client, whose cache is empty, and returns its mount point. */
  mount(): Promise<string>;
  /** Resolves once all data is flushed. */
  unmount(): Promise<void>;
}

type DiskCallback = (disk: Disk) => Promise<void>;

export interface Peer {
  readonly name: string;
  /** The target: the maximum ratio of our time to this peer's time. */
  readonly aim: number;
  /** Whether it waits for the disk when a program syncs. */
  readonly durability: string;
  readonly packages: readonly string[];
  start(bench: Bench, options: ReferenceOptions): Promise<MountedReference>;
}

export const peers: readonly Peer[] = [
  {
    name: 'bindfs',
    aim: 1.5,
    durability: 'passes each sync on to the disk',
    packages: bindfsPackages,
    start: (...args) => Bindfs.start(...args),
  },
  {
    name: 'MooseFS',
    aim: 1,
    durability: 'does not wait for the disk when SQLite commits',
    packages: moosefsPackages,
    start: (...args) => Moosefs.start(...args),
  },
  {
    name: 'GlusterFS',
    aim: 1,
    durability: 'passes each sync on to its disks',
    packages: glusterfsPackages,
    start: (...args) => Glusterfs.start(...args),
  },
];

export async function onOwnCluster(bench: Bench, use: DiskCallback, options: ClusterOptions = {}): Promise<void> {
  await withOwnCluster(bench, options, async (cluster) => {
    await cluster.warmUp();
    await use(cluster);
  });
}

export async function onLocalDisk(bench: Bench, use: DiskCallback): Promise<void> {
  await withCleanup(`${bench.folder}/local`, async (folder) => {
    await mkdir(folder);
    await use({ groups: new Map(), mount: async () => folder, unmount: async () => undefined });
  });
}

export async function onPeer(
  bench: Bench,
  { peer, closedFiles }: { readonly peer: Peer } & Pick<ReferenceOptions, 'closedFiles'>,
  use: DiskCallback,
): Promise<void> {
  bench.install(peer.packages);
  await withCleanup(`${bench.folder}/peer`, async (folder) => {
    await using system = await peer.start(bench, { folder, closedFiles });
    await use(system);
  });
}

async function withCleanup(folder: string, use: (folder: string) => Promise<void>): Promise<void> {
  try {
    await use(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

// Uploads and downloads a large file and trees of small files with each system's own client: the `offshore` command, or
// cp on a MooseFS or GlusterFS mount.

import { rm } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Trial } from '../harness/contender.ts';
import { withOwnCluster, type OwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { mustBeEqual, writeRandomTree } from '../harness/random-tree.ts';
import type { Result } from '../harness/result.ts';
import { Glusterfs, glusterfsPackages } from '../references/glusterfs.ts';
import { Moosefs, moosefsPackages } from '../references/moosefs.ts';
import type { MountedReference, ReferenceOptions } from '../references/mounted-reference.ts';
import type { Row } from './row.ts';
import { smallKiB } from './small-trees.ts';

/**
 * Disk usage per round, as a multiple of the large file's size. Both systems store three copies, and MooseFS uses at
 * least 64 KiB per file.
 */
const diskUsageFactor = 10;

interface DataSet {
  readonly put: Race;
  readonly get: Race;
  write(folder: string): Promise<unknown>;
}

/**
 * Files are written through one mount and read through another, so that the client's page cache cannot serve the reads.
 */
interface ReferenceMounts {
  readonly system: System;
  readonly writeMount: string;
  readonly readMount: string;
}

/** `sync` exists for systems that do not make a file durable on close. */
type System = MountedReference & { sync?(): Promise<void> };

interface ReferenceSystem {
  /** The name shown in the results. */
  readonly reference: string;
  /** The target speedup for uploading the smallest files. Defaults to 1. */
  readonly smallestPutAim?: number;
  start(bench: Bench, options: ReferenceOptions): Promise<System>;
}

export const moosefs: Row = {
  name: 'moosefs',
  about:
    'upload and download of a large file and of small files; reference: cp on a mounted MooseFS 3 with three copies, synced',
  packages: moosefsPackages,
  run: (bench) =>
    compareSystem(bench, { reference: 'MooseFS, cp', smallestPutAim: 5, start: (...args) => Moosefs.start(...args) }),
};

export const glusterfs: Row = {
  name: 'glusterfs',
  about: 'the same workload as moosefs; reference: cp on a mounted GlusterFS 10 with three copies, then sync',
  packages: glusterfsPackages,
  run: (bench) =>
    compareSystem(bench, { reference: 'GlusterFS, cp, sync -f', start: (...args) => Glusterfs.start(...args) }),
};

async function compareSystem(
  bench: Bench,
  { reference, smallestPutAim = aim, start }: ReferenceSystem,
): Promise<readonly Result[]> {
  const { mib, files } = bench.sizes;
  const sets = [
    largeFile(bench, { reference, bytes: mib * 1024 * 1024 }),
    ...smallKiB.map((kib, at) => smallTree(bench, { reference, files, kib, putAim: at === 0 ? smallestPutAim : aim })),
  ];
  let round = 0;
  for (const rounds of bench.stints((diskUsageFactor * mib) / 1024)) {
    await using system = await start(bench, { folder: `${bench.folder}/reference-${round}`, closedFiles: 'stored' });
    const theirs = { system, writeMount: await system.mount('writing'), readMount: await system.mount('reading') };
    await withOwnCluster(bench, {}, async (cluster) => {
      await cluster.warmUp();
      for (const end = round + rounds; round < end; round += 1)
        for (const [number, set] of sets.entries())
          await compareDataSet(bench, { set, name: `set-${number}-${round}`, cluster, theirs });
    });
  }
  return sets.flatMap(({ put, get }) => [put.result(), get.result()]);
}

interface DataSetRun {
  readonly set: DataSet;
  readonly name: string;
  readonly cluster: OwnCluster;
  readonly theirs: ReferenceMounts;
}

async function compareDataSet(bench: Bench, { set, name, cluster, theirs }: DataSetRun): Promise<void> {
  const [source, target] = [`${bench.folder}/source`, `${bench.folder}/target`];
  await set.write(source);
  const copy = (from: string, to: string): Promise<string> =>
    bench.clients.run({ name: 'cp', program: 'cp', args: ['-r', from, to] });
  const trial = (groups: Trial['groups'], work: () => Promise<unknown>, check?: () => Promise<void>): Trial => ({
    groups,
    work: async () => void (await work()),
    ...(check === undefined ? {} : { check }),
  });
  const check = async (): Promise<void> => {
    await mustBeEqual(bench, { source, copy: target });
    await rm(target, { recursive: true });
  };
  await set.put.round({
    ours: trial(
      () => cluster.groups,
      () => cluster.command('put', '-q', '-r', source, `/${name}`),
    ),
    reference: trial(
      () => theirs.system.groups,
      async () => {
        await copy(source, `${theirs.writeMount}/${name}`);
        await theirs.system.sync?.();
      },
    ),
  });
  await set.get.round({
    ours: trial(
      () => cluster.groups,
      () => cluster.command('get', '-q', '-r', `/${name}`, target),
      check,
    ),
    reference: trial(
      () => theirs.system.groups,
      () => copy(`${theirs.readMount}/${name}`, target),
      check,
    ),
  });
  await rm(source, { recursive: true });
}

const aim = 1;

function largeFile(
  bench: Bench,
  { reference, bytes }: { readonly reference: string; readonly bytes: number },
): DataSet {
  const race = (verb: string): Race =>
    new Race(
      { reference, aim, name: `${verb} ${bench.sizes.mib} MiB`, unit: 'MB/s', amount: bytes / 1e6, bytes },
      bench,
    );
  return { put: race('put'), get: race('get'), write: (path) => writeRandomFile(path, bytes) };
}

interface SmallTree {
  readonly reference: string;
  readonly files: number;
  readonly kib: number;
  readonly putAim: number;
}

function smallTree(bench: Bench, { reference, files, kib, putAim }: SmallTree): DataSet {
  const bytes = kib * 1024;
  const race = (verb: 'put' | 'get'): Race =>
    new Race(
      {
        reference,
        aim: verb === 'put' ? putAim : aim,
        name: `${verb} ${files} files of ${kib} KiB`,
        unit: 'files/s',
        amount: files,
        bytes: files * bytes,
      },
      bench,
    );
  return { put: race('put'), get: race('get'), write: (path) => writeRandomTree(path, { files, bytes }) };
}

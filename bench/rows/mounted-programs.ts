// Times everyday programs on a mounted cluster, compared with the local disk and with other mounted file systems.

import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { mustExist } from '../../src/base/assert.ts';
import { programs as testedPrograms } from '../../test/programs/programs.ts';
import { whyNoMount } from '../../test/support/mounted-cluster.ts';
import type { Bench, Sizes } from '../harness/bench.ts';
import { pageCachePackages, evictFiles } from '../harness/page-cache.ts';
import type { Trial } from '../harness/contender.ts';
import { writeRandomTree } from '../harness/random-tree.ts';
import type { Result } from '../harness/result.ts';
import { type Entrant, Tournament } from '../harness/tournament.ts';
import { Unavailable } from '../harness/unavailable.ts';
import { type Disk, onLocalDisk, onOwnCluster, onPeer, peers } from './program-disks.ts';
import type { Row } from './row.ts';

interface Task {
  readonly name: string;
  /** The number of 4 KiB files in the tree that is generated for `prepare`. */
  readonly files?: number;
  /** The number of repetitions, passed to the script as COUNT. */
  readonly count?: number;
}

interface Program {
  /** The name of the script in bench/programs. */
  readonly script: string;
  readonly about: string;
  readonly packages: readonly string[];
  /** How often the program calls fsync. */
  readonly syncs: 'each step' | 'rarely';
  readonly task: (sizes: Sizes) => Task;
}

const fileBytes = 4096;
/** A program may take this many times as long as with an earlier release. */
const earlierAim = 1.1;

const programs: readonly Program[] = [
  {
    script: 'git',
    about: 'git clone',
    packages: ['git'],
    syncs: 'rarely',
    task: ({ files }) => ({ name: `git clone of ${2 * files} files`, files: 2 * files }),
  },
  {
    script: 'npm',
    about: 'npm ci, offline',
    packages: testedPrograms.npm.packages,
    syncs: 'rarely',
    task: () => ({ name: 'npm ci of this project, offline' }),
  },
  {
    script: 'tar',
    about: 'tar x of small files',
    packages: ['tar'],
    syncs: 'rarely',
    task: ({ files }) => ({ name: `tar x of ${2 * files} files`, files: 2 * files }),
  },
  {
    script: 'make',
    about: 'make -j4 of a C program',
    packages: testedPrograms.make.packages,
    syncs: 'rarely',
    task: () => ({ name: 'make -j4 of 200 C files' }),
  },
  {
    script: 'postgres',
    about: 'initdb and pgbench -i',
    packages: testedPrograms.postgres.packages,
    syncs: 'each step',
    task: () => ({ name: 'initdb and pgbench -i' }),
  },
  {
    script: 'sqlite',
    about: 'sequential SQLite commits',
    packages: testedPrograms.sqlite.packages,
    syncs: 'each step',
    task: ({ files }) => ({ name: `${tenthOf(files)} commits of SQLite`, count: tenthOf(files) }),
  },
  {
    script: 'ls',
    about: 'ls -l of a large directory, twice',
    packages: [],
    syncs: 'rarely',
    task: ({ files }) => ({ name: `ls -l of ${3 * files} files, twice`, count: 3 * files }),
  },
  {
    script: 'rm',
    about: 'rm -rf of small files',
    packages: ['tar'],
    syncs: 'rarely',
    task: ({ files }) => ({ name: `rm -rf of ${2 * files} files`, files: 2 * files }),
  },
  {
    script: 'cp',
    about: 'cp and sync of a large file',
    packages: [],
    syncs: 'each step',
    task: ({ mib }) => ({ name: `cp and sync of ${mib} MiB` }),
  },
  {
    script: 'reads',
    about: 'random reads of 4 KiB in a large file',
    packages: ['perl-base'],
    syncs: 'rarely',
    task: ({ files, mib }) => ({
      name: `${tenthOf(files)} random reads of 4 KiB in ${mib} MiB`,
      count: tenthOf(files),
    }),
  },
];

export const mountedPrograms: readonly Row[] = programs.map((program) => ({
  name: `mount-${program.script}`,
  about: `${program.about}, on a mount; references: the local disk, bindfs, mounted MooseFS 3 and GlusterFS 10`,
  packages: [...program.packages, ...pageCachePackages],
  run: (bench) => benchmarkProgram(bench, program),
}));

function tenthOf(files: number): number {
  return Math.ceil(files / 10);
}

export async function prepareProgram(
  bench: Bench,
  script: string,
): Promise<{ readonly name: string; readonly run: RunPhase }> {
  const { task } = mustExist(
    programs.find((each) => each.script === script),
    'the program exists',
  );
  const skipReason = whyNoMount();
  if (skipReason !== undefined) throw new Unavailable(skipReason);
  const { name, files, count = 0 } = task(bench.sizes);
  const inputDir = `${bench.folder}/kit-${script}`;
  await mkdir(inputDir);
  if (files !== undefined) await writeRandomTree(`${inputDir}/tree`, { files, bytes: fileBytes });
  const run: RunPhase = async (phase, cwd) => {
    const env = {
      KIT: inputDir,
      PROJECT: resolve('.'),
      COUNT: String(count),
      MIB: String(bench.sizes.mib),
      LC_ALL: 'C.UTF-8',
    };
    await bench.clients.run({ program: 'bash', args: [resolve('bench/programs/run.sh'), script, phase], cwd, env });
  };
  await run('prepare', inputDir);
  return { name, run };
}

async function benchmarkProgram(bench: Bench, { script, syncs }: Program): Promise<readonly Result[]> {
  const { name, run } = await prepareProgram(bench, script);
  const runOn =
    (host: (use: (disk: Disk) => Promise<void>) => Promise<void>): Entrant['run'] =>
    (contender) =>
      host((disk) => contender.measure(trialOn(disk, run, bench)));
  // For a fair comparison, every system must store the data that a program syncs.
  const closedFiles = syncs === 'each step' ? 'stored' : 'write-back';
  const tournament = new Tournament(
    { name, unit: 's', better: 'less', amount: 1 },
    {
      ours: { name: 'offshore', run: runOn((use) => onOwnCluster(bench, use)) },
      others: [
        { name: 'the local disk', run: runOn((use) => onLocalDisk(bench, use)) },
        ...(bench.earlier === undefined ? [] : [bench.earlier]).map((program) => ({
          name: 'the earlier release',
          aim: earlierAim,
          run: runOn((use) => onOwnCluster(bench, use, { program })),
        })),
        ...(bench.earlier === undefined ? peers : []).map((peer) => ({
          name: peer.name,
          aim: peer.aim,
          ...(syncs === 'each step' ? { note: `${peer.name} ${peer.durability}` } : {}),
          run: runOn((use) => onPeer(bench, { peer, closedFiles }, use)),
        })),
      ],
    },
    bench,
  );
  for (let round = 0; round < bench.sizes.rounds; round += 1) await tournament.round();
  return tournament.results();
}

type RunPhase = (phase: 'prepare' | 'place' | 'work' | 'check', cwd: string) => Promise<void>;

/** Stores the program's input, then evicts the page cache and remounts, so that the timed run starts cold. */
export function trialOn(disk: Disk, run: RunPhase, bench: Bench, name = 'program'): Trial {
  let directory = '';
  return {
    groups: () => disk.groups,
    prepare: async () => {
      directory = `${await disk.mount()}/${name}`;
      await mkdir(directory);
      await run('place', directory);
      await disk.unmount();
      await evictFiles(bench);
      await disk.mount();
    },
    work: async () => {
      const startMs = performance.now();
      await run('work', directory);
      return (performance.now() - startMs) / 1000;
    },
    check: () => run('check', directory),
  };
}

// Off-site backups beside restic, with the same files and the same target. Restic reads local files, and the runner reads
// them from a closed cluster. Every turn finds its input in the page cache. A runner normally keeps running, so the round
// after a change is measured both in a running process and in a new one.

import { appendFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { S3User } from '../../test/s3/s3-user.ts';
import { openBackupShell } from '../harness/backup-shell.ts';
import type { Bench } from '../harness/bench.ts';
import { writeMixedTree } from '../harness/mixed-tree.ts';
import { type OwnCluster, withOwnCluster } from '../harness/own-cluster.ts';
import { pageCachePackages } from '../harness/page-cache.ts';
import { Race } from '../harness/race.ts';
import type { Result } from '../harness/result.ts';
import { singleDriveMinio } from '../references/object-stores.ts';
import type { Row } from './row.ts';

const about =
  'first backup, a round after one change, and restore, of five times --mib in twice --files; reference: restic';
const packages = ['restic', ...pageCachePackages];

interface Target {
  readonly url: string;
  /** Where its objects are on the disk. */
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
}

export const backupToDirectory: Row = {
  name: 'backup',
  about,
  packages,
  async run(bench) {
    const directory = `${bench.folder}/target`;
    await mkdir(directory);
    return compare({ url: directory, directory, env: {} }, bench);
  },
};

export const backupToMinio: Row = {
  name: 'backup-s3',
  about: 'the same, to a bucket of MinIO, if it is on the PATH',
  packages,
  async run(bench) {
    let results: readonly Result[] = [];
    await singleDriveMinio.serve(bench, async (endpoint) => {
      await new S3User(endpoint.url, endpoint).must('PUT', '/target');
      const env = { AWS_ACCESS_KEY_ID: endpoint.id, AWS_SECRET_ACCESS_KEY: endpoint.secret };
      results = await compare(
        { url: `${endpoint.url}/target`, directory: `${bench.folder}/store/0/target`, env },
        bench,
      );
    });
    return results;
  },
};

async function compare(target: Target, bench: Bench): Promise<readonly Result[]> {
  const { folder, sizes } = bench;
  const bytes = 5e6 * sizes.mib;
  writeMixedTree(`${folder}/files`, { bytes, documents: 2 * sizes.files });
  const transfer = { unit: 'MB/s', amount: bytes / 1e6, bytes, reference: 'restic', aim: 1 } as const;
  const round = { unit: 'ms', better: 'less', amount: 1, reference: 'restic' } as const;
  const races = {
    first: new Race({ ...transfer, name: 'first backup' }, bench),
    change: new Race({ ...round, name: 'a round after one changed file', aim: 0.2 }, bench),
    command: new Race({ ...round, name: 'the same, with the start of a new process' }, bench),
    restore: new Race({ ...transfer, name: 'restore' }, bench),
  };
  await withOwnCluster(bench, {}, async (cluster) => {
    // A backup reads one copy, so more copies would only take space.
    await cluster.command('policy', 'set', 'copies=1', '/');
    await cluster.command('put', '-rq', `${folder}/files`, '/files');
    const secret = await cluster.command('secret', 'show');
    await writeFile(`${folder}/secret`, secret);
    await cluster.live.must(['secret', 'check'], { stdin: secret });
    for (let round = 0; round < sizes.rounds; round += 1) await runRound({ round, races, target, cluster }, bench);
  });
  return Object.values(races).map((race) => race.result());
}

interface Round {
  readonly round: number;
  readonly races: Readonly<Record<'first' | 'change' | 'command' | 'restore', Race>>;
  readonly target: Target;
  readonly cluster: OwnCluster;
}

async function runRound({ round, races, target, cluster }: Round, { folder, clients }: Bench): Promise<void> {
  const [ownUrl, resticUrl] = [
    `${target.url}/${round}-offshore`,
    `${target.url.replace(/^http/, 's3:http')}/${round}-restic`,
  ];
  const env = {
    ...target.env,
    OFFSHORE_TRACKER: cluster.live.trackerUrls.join(),
    OFFSHORE_SECRET_FILE: `${folder}/secret`,
    RESTIC_PASSWORD_FILE: `${folder}/secret`,
    RESTIC_REPOSITORY: resticUrl,
    XDG_CACHE_HOME: `${folder}/cache`,
  };
  const run = async (program: string, args: readonly string[], name = program): Promise<void> =>
    void (await clients.run({ name, program, args, env, cwd: folder }));
  const offshore = (...args: readonly string[]) => run(process.execPath, [cluster.live.program, ...args], 'offshore');
  const restic = (...args: readonly string[]) => run('restic', args);
  const cache = (path: string) => () => run('vmtouch', ['-qt', path]);
  const [ours, reference] = [{ groups: () => cluster.groups }, { groups: () => new Map() }];
  const [ownBackup, resticBackup] = [() => offshore('backup', 'now'), () => restic('backup', 'files')];

  await offshore('backup', 'add', 'bench', ownUrl);
  await restic('init');
  await races.first.round({
    ours: { ...ours, prepare: cache(cluster.live.dir), work: ownBackup },
    reference: { ...reference, prepare: cache('files'), work: resticBackup },
  });
  await using shell = openBackupShell(cluster.live.program, env);
  // A running runner has made a round before.
  await offshore('touch', '/files');
  await shell.backUp();
  for (let change = 0; change < 6; change += 1) {
    const path = `/files/documents/0/0/${change}`;
    await appendFile(folder + path, 'One more line.\n'.repeat(100));
    await offshore('put', folder + path, path);
    const [race, work] = change === 0 ? [races.command, ownBackup] : [races.change, shell.backUp];
    await race.round({ ours: { ...ours, work: timed(work) }, reference: { ...reference, work: timed(resticBackup) } });
  }
  const compared = new Set<string>();
  // The time includes the flush to the disk, which one program might otherwise leave to the kernel.
  const restoreOf = (name: string, work: () => Promise<void>) => ({
    ...reference,
    prepare: () => mkdir(`${folder}/restored`).then(cache(`${target.directory}/${round}-${name}`)),
    work: () => work().then(() => run('sync', ['-f', '.'])),
    async check() {
      if (!compared.has(name)) await run('diff', ['-rq', 'files', 'restored/files']);
      compared.add(name);
      await rm(`${folder}/restored`, { recursive: true });
    },
  });
  for (let turn = 0; turn < 3; turn += 1)
    await races.restore.round({
      ours: restoreOf('offshore', () => offshore('--backup', ownUrl, 'get', '-r', '/files', 'restored')),
      reference: restoreOf('restic', () => restic('restore', 'latest', '--target', 'restored')),
    });
  for (const name of compared) await rm(`${target.directory}/${round}-${name}`, { recursive: true });
}

function timed(work: () => Promise<void>): () => Promise<number> {
  return async () => {
    const startMs = performance.now();
    await work();
    return performance.now() - startMs;
  };
}

// Measures S3 uploads and downloads against nginx, with curl as the client of both. OFFSHORE stores three copies; nginx
// writes to three servers and reads from one.

import { readdir, rm, writeFile } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import { addS3Key } from '../../test/s3/s3-user.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import type { Trial } from '../harness/contender.ts';
import { mustBeEqual, writeRandomTree } from '../harness/random-tree.ts';
import { nginxPackages } from '../references/nginx.ts';
import { NginxTrio } from '../references/nginx-trio.ts';
import type { Row } from './row.ts';

const smallBytes = 4096;
const concurrency = 32;

export const s3: Row = {
  name: 's3',
  about: 'S3 upload and download of one large and many small objects; reference: nginx',
  packages: nginxPackages,
  async run(bench: Bench) {
    const { mib, files, rounds } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const [putReference, getReference] = ['nginx DAV × 3, sync -f', 'nginx sendfile'];
    const large = (name: string, reference: string, overrides = {}): Race =>
      new Race({ name: `S3 ${name}`, unit: 'MB/s', amount: bytes / 1e6, bytes, reference, ...overrides }, bench);
    const small = (verb: string, reference: string): Race =>
      new Race(
        {
          name: `S3 ${verb} ${files} objects of 4 KiB`,
          unit: 'files/s',
          amount: files,
          bytes: files * smallBytes,
          reference,
        },
        bench,
      );
    const races = {
      put: large(`PUT ${mib} MiB`, putReference),
      fast: large(`PUT ${mib} MiB, etag fast`, 'offshore put', { aim: 0.6 }),
      get: large(`GET ${mib} MiB`, getReference, { aim: 0.5 }),
      putSmall: small('PUT', putReference),
      getSmall: small('GET', getReference),
    };
    const [source, target] = [`${bench.folder}/source`, `${bench.folder}/target`];
    await using trio = await NginxTrio.start(bench);
    await withOwnCluster(bench, { s3: 1 }, async (cluster) => {
      const { id, secret } = await addS3Key(cluster.live);
      const signing = `aws-sigv4 = "aws:amz:us-east-1:s3"\nuser = "${id}:${secret}"\nheader = "x-amz-content-sha256: UNSIGNED-PAYLOAD"\n`;
      for (const command of ['add md5', 'add fast', 'etag fast fast'])
        await cluster.command('s3', ...command.split(' '));
      await cluster.warmUp();
      let lists = 0;
      /** Uploads or downloads every file of the source directory, with `url` as the prefix. */
      const transfer = async (direction: 'up' | 'down', url: string, options = ''): Promise<void> => {
        const names = (await readdir(source, { recursive: true })).filter((name) => name.includes('file'));
        const lines = names.map(
          (name) =>
            `url = "${url}/${name}"\n${direction === 'up' ? `upload-file = "${source}` : `output = "${target}`}/${name}"\n`,
        );
        lists += 1;
        const list = `${bench.folder}/list-${lists}`;
        await writeFile(list, options + lines.join(''));
        await bench.clients.run({
          name: 'curl',
          program: 'curl',
          args: [
            '-sSf',
            '--no-progress-meter',
            '--create-dirs',
            '-Z',
            '--parallel-immediate',
            '--parallel-max',
            String(concurrency),
            '-K',
            list,
          ],
        });
      };
      const check = (): Promise<void> =>
        mustBeEqual(bench, { source, copy: target }).then(() => rm(target, { recursive: true }));
      const ours = (direction: 'up' | 'down', path: string): Trial => ({
        groups: () => cluster.groups,
        work: () => transfer(direction, `${cluster.live.url('s3-1')}/${path}`, signing),
      });
      const uploadAndDownload = async (up: Race, down: Race, name: string): Promise<void> => {
        const uploadToAll = async (): Promise<void> => {
          await Promise.all(trio.urls.map((url) => transfer('up', url)));
          await bench.clients.run({ name: 'sync', program: 'sync', args: ['-f', bench.folder] });
        };
        await up.round({
          ours: ours('up', `md5/${name}`),
          reference: { groups: () => trio.groups, work: uploadToAll },
        });
        await down.round({
          ours: { ...ours('down', `md5/${name}`), check },
          reference: { groups: () => trio.groups, work: () => transfer('down', trio.urls[0] ?? ''), check },
        });
        await trio.clear();
      };
      for (let round = 0; round < rounds; round += 1) {
        await writeRandomTree(source, { files, bytes: smallBytes });
        await uploadAndDownload(races.putSmall, races.getSmall, `small-${round}`);
        for (const name of await readdir(source)) await rm(`${source}/${name}`, { recursive: true });
        await writeRandomFile(`${source}/file`, bytes);
        await uploadAndDownload(races.put, races.get, `large-${round}`);
        // Generate new content, because the same bytes would be deduplicated.
        for (const path of [`${source}/file`, target]) await writeRandomFile(path, bytes);
        const put = async (): Promise<void> => void (await cluster.command('put', '-q', target, `/large-${round}`));
        await races.fast.round({
          ours: ours('up', `fast/large-${round}`),
          reference: { groups: () => cluster.groups, work: put },
        });
        for (const path of [source, target]) await rm(path, { recursive: true });
      }
    });
    return Object.values(races).map((race) => race.result());
  },
};

// Concurrent `writeFile` calls of the library beside `put -r`. Each is a new process that reads a tree from the local disk.

import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { writeRandomTree } from '../harness/random-tree.ts';
import type { Row } from './row.ts';

const program = `const [library, trackers, source, target] = process.argv.slice(1);
const { readdirSync, readFileSync } = require('node:fs');
require(library).connect({ trackers }).then(async (fs) => {
  const directories = readdirSync(source).map((name) => '/' + name);
  await Promise.all(directories.map((path) => fs.mkdir(target + path, { recursive: true })));
  const files = directories.flatMap((path) => readdirSync(source + path).map((name) => path + '/' + name));
  await Promise.all(files.map((path) => fs.writeFile(target + path, readFileSync(source + path))));
  await fs.close();
});`;

export const library: Row = {
  name: 'library',
  about: 'concurrent writeFile calls of 4 KiB; reference: put -r',
  packages: [],
  async run(bench) {
    const { files, rounds } = bench.sizes;
    const source = `${bench.folder}/source`;
    const race = new Race(
      {
        name: `${files} files of 4 KiB`,
        unit: 'files/s',
        amount: files,
        ours: 'writeFile',
        reference: 'put -r',
        aim: 0.8,
      },
      bench,
    );
    await withOwnCluster(bench, {}, async (cluster) => {
      const trial = (work: () => Promise<unknown>) => ({
        groups: () => cluster.groups,
        prepare: () => writeRandomTree(source, { files, bytes: 4096 }),
        work: async () => void (await work()),
        check: () => rm(source, { recursive: true }),
      });
      const args = ['-e', program, resolve('.'), cluster.live.trackerUrls.join(','), source];
      await cluster.warmUp();
      for (let round = 0; round < rounds; round += 1)
        await race.round({
          ours: trial(() =>
            bench.clients.run({ name: 'writeFile', program: process.execPath, args: [...args, `/written-${round}`] }),
          ),
          reference: trial(() => cluster.command('put', '-rq', source, `/put-${round}`)),
        });
    });
    return [race.result()];
  },
};

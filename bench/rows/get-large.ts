// A large file comes down: ours verified chunk by chunk, the reference as nginx sends static files, unverified.

import { rename } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Trial } from '../harness/contender.ts';
import { checkFetched } from '../harness/fetched-file.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { Nginx, nginxPackages } from '../references/nginx.ts';
import { portsOfReferences } from '../references/ports.ts';
import type { Row } from './row.ts';

export const getLarge: Row = {
  name: 'get-large',
  about: 'verified download of one large file; reference: nginx with sendfile, and curl',
  packages: nginxPackages,
  async run(bench: Bench) {
    const { mib } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const race = new Race({ name: `get ${mib} MiB`, unit: 'MB/s', amount: bytes / 1e6, bytes, reference: 'nginx sendfile, curl', aim: 0.8 }, bench);
    const [source, target] = [`${bench.folder}/source`, `${bench.folder}/target`];
    await using nginx = await Nginx.start({ name: 'nginx', folder: `${bench.folder}/nginx`, port: portsOfReferences(bench) });
    for (const rounds of bench.stints(3 * mib / 1024)) {
      await withOwnCluster(bench, {}, async (cluster) => {
        await cluster.warmUp();
        for (let round = 0; round < rounds; round += 1) {
          const hash = await writeRandomFile(source, bytes);
          await cluster.command('put', '-q', source, `/large-${round}`);
          await rename(source, `${nginx.files}/large`);
          const into = (groups: Trial['groups'], work: () => Promise<unknown>): Trial => ({ groups, work: async () => void await work(), check: () => checkFetched(target, hash) });
          await race.round({
            ours: into(() => cluster.groups, () => cluster.command('get', '-q', `/large-${round}`, target)),
            reference: into(() => nginx.groups, () => bench.clients.run({ name: 'curl', program: 'curl', args: ['-sSf', '-o', target, `${nginx.url}/large`] })),
          });
        }
      });
    }
    return [race.result()];
  },
};

// A large file goes up: ours durably in three copies, the reference to three nginx servers at once and then to their disks.

import { rm } from 'node:fs/promises';
import { writeRandomFile } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { NginxTrio } from '../references/nginx-trio.ts';
import { nginxPackages } from '../references/nginx.ts';
import type { Row } from './row.ts';

export const putLarge: Row = {
  name: 'put-large',
  about: 'upload of one large file; reference: PUT to three nginx servers, then sync -f',
  packages: nginxPackages,
  async run(bench: Bench) {
    const { mib } = bench.sizes;
    const bytes = mib * 1024 * 1024;
    const race = new Race({ name: `put ${mib} MiB`, unit: 'MB/s', amount: bytes / 1e6, bytes, reference: 'nginx DAV × 3, sync -f', aim: 1 }, bench);
    const again = new Race({ name: `put ${mib} MiB that are there already`, unit: 'MB/s', amount: bytes / 1e6, bytes, reference: 'nginx DAV × 3, sync -f', note: 'deduplication: existing chunks are not uploaded' }, bench);
    await using trio = await NginxTrio.start(bench);
    for (const rounds of bench.stints(3 * mib / 1024)) {
      await withOwnCluster(bench, {}, async (cluster) => {
        await cluster.warmUp();
        for (let round = 0; round < rounds; round += 1) {
          const source = `${bench.folder}/source`;
          await writeRandomFile(source, bytes);
          const reference = { groups: () => trio.groups, work: () => trio.put(source, 'large'), check: () => trio.clear() };
          await race.round({ ours: { groups: () => cluster.groups, work: () => put(source, `/large-${round}`) }, reference });
          await again.round({ ours: { groups: () => cluster.groups, work: () => put(source, `/again-${round}`) }, reference });
          await rm(source);
        }
        async function put(from: string, to: string): Promise<void> {
          await cluster.command('put', '-q', from, to);
        }
      });
    }
    return [race.result(), again.result()];
  },
};

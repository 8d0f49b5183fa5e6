// Downloads one file from three seeders, each behind its own slow link. The download should use all three links.

import { resolve } from 'node:path';
import { MiB } from '../../src/base/limits.ts';
import { pause, writeRandomFile } from '../../test/cluster/live-cluster.ts';
import { Contender } from '../harness/contender.ts';
import { checkFetched } from '../harness/fetched-file.ts';
import { OwnNetwork, ownNetworkPackages } from '../harness/own-network.ts';
import { Service } from '../harness/service.ts';
import type { Row } from './row.ts';

const linkMBPerSecond = 12.5;
const seeders = [1, 2, 3] as const;

export const threeLinks: Row = {
  name: 'three-links',
  about: `one large download from three seeders in network namespaces, each with a link of ${8 * linkMBPerSecond} Mbit/s`,
  packages: ownNetworkPackages,
  async run(bench) {
    const { folder } = bench;
    const bytes = Math.ceil(bench.sizes.mib / 2) * MiB;
    using hub = new OwnNetwork();
    const tracker = `http://${hub.host}:7001`;
    const offshore = (...args: readonly string[]) => ({
      program: process.execPath,
      args: [resolve('dist/offshore'), ...args],
    });
    const command = (...args: readonly string[]): Promise<string> =>
      bench.clients.run({ ...hub.enter(offshore(...args)), env: { OFFSHORE_TRACKER: tracker, HOME: folder } });
    const services: Service[] = [];
    const start = async (name: string, network: OwnNetwork, ...args: readonly string[]): Promise<void> => {
      const node = offshore(`--id=${name}`, `--listen=${network.host}:7001`, `--data=${folder}/${name}`, ...args);
      const isReady = async (): Promise<boolean> => (await command('status', '--json').catch(String)).includes(name);
      services.push(await Service.start({ name, ...network.enter(node), log: `${folder}/${name}.log`, isReady }));
    };
    const download = new Contender('offshore', { amount: bytes / 1e6, bytes }, bench);
    try {
      await start('tracker', hub, '--role=tracker', `--peers=tracker=${tracker}`);
      const branches = seeders.map((number) => hub.branch(number));
      for (const [at, branch] of branches.entries())
        await start(`seeder-${at + 1}`, branch, '--role=seeder', `--trackers=${tracker}`, `--host=host-${at + 1}`);
      await pause(5000);
      const hash = await writeRandomFile(`${folder}/source`, bytes);
      await command('put', '-q', '--durability', '3', `${folder}/source`, '/file');
      for (const branch of branches) branch.limitSending(8 * linkMBPerSecond);
      for (let round = 0; round < bench.sizes.rounds; round += 1) {
        await download.measure({
          groups: () => new Map(services.map(({ name, group }) => [name, group])),
          work: async () => void (await command('get', '-q', '/file', `${folder}/target`)),
          check: () => checkFetched(`${folder}/target`, hash),
        });
      }
    } finally {
      await Promise.all(services.map((service) => service.kill()));
    }
    const name = `get ${bytes / MiB} MiB; one link carries ${linkMBPerSecond} MB/s`;
    return [{ name, unit: 'MB/s', better: 'more', ours: download.side(), figureAim: 2.4 * linkMBPerSecond }];
  },
};

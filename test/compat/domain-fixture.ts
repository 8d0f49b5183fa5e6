// The disks of a cluster that has a domain with a certificate for 20 years, and the two CAs that its clients trust.

import { writeFileSync } from 'node:fs';
import { withCluster } from '../cluster/live-cluster.ts';
import { MockInternet } from '../domain/mock-internet.ts';
import { pack, shape } from './fixture.ts';

export const domainFiles = { disks: 'domain.tar.gz', root: 'domain-root.pem', devices: 'devices-root.pem' };
export const domainName = 'smith.dedyn.io';

/** Call it last: it leaves the mocks' addresses in the environment. */
export async function writeDomainFixture(fixture: string): Promise<void> {
  const internet = await MockInternet.start({ seconds: 20 * 365 * 86_400 });
  Object.assign(process.env, internet.variables);
  await withCluster({ ...shape, gateways: 1 }, async (cluster) => {
    await cluster.must(['domain', 'set', domainName], { stdin: internet.providers.token });
    writeFileSync(`${fixture}/${domainFiles.devices}`, (await cluster.must(['secret', 'ca'])).stdout);
    writeFileSync(`${fixture}/${domainFiles.root}`, internet.root);
    await cluster.must(['secret', 'rotate', '--yes']);
    await cluster.cluster('stop', 'seeder-1', 'tracker-1');
    await pack(cluster.dir, `${fixture}/${domainFiles.disks}`);
  }).finally(() => internet.close());
}

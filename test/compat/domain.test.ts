// A new gateway presents the certificates that the trackers of every version stored.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pause, withCluster } from '../cluster/live-cluster.ts';
import { servedCertificate } from '../domain/served-certificate.ts';
import { domainFiles, domainName } from './domain-fixture.ts';
import { fixturesFolder, shape, unpack } from './fixture.ts';

for (const version of readdirSync(fixturesFolder)) {
  const pathOf = (name: string): string => join(fixturesFolder, version, name);
  if (!existsSync(pathOf(domainFiles.disks))) continue;

  test(`the domain and the CA for devices of ${version} are still trusted`, () =>
    withCluster(
      { ...shape, gateways: 1, shell: 'in-process', prepare: (dir) => unpack(pathOf(domainFiles.disks), dir) },
      async (cluster) => {
        const { hostname: host, port } = new URL(cluster.url('gateway-1'));
        const isTrusted = async (servername: string, root: string): Promise<boolean> =>
          (await servedCertificate({ host, port: Number(port), servername, ca: readFileSync(pathOf(root), 'utf8') }))
            .isTrusted;
        while (!(await isTrusted(domainName, domainFiles.root))) await pause(100);
        assert.ok(await isTrusted('offshore', domainFiles.devices));
        assert.is(JSON.parse((await cluster.run(['domain', '--json'])).stdout).name, domainName);
      },
    ));
}

test.run();

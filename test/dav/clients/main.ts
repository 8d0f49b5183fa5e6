// `npm run prove -- dav-clients`: programs that speak WebDAV against a cluster of real processes. clients.sh runs each, and compares what comes back.
// Debian's packages curl, cadaver, rclone, gvfs-backends and dbus must be installed; the client `webdav` is fetched from npm into a temporary folder.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { withCluster } from '../../cluster/live-cluster.ts';
import { writeClientsTree } from '../../support/clients-tree.ts';
import { toldOptions } from '../../support/told-options.ts';
import { DavUser } from '../dav-user.ts';

const { names } = toldOptions(
  {
    name: 'dav-clients',
    about: 'Real WebDAV clients against a real cluster.',
    names: ['curl', 'cadaver', 'rclone', 'gvfs', 'webdav'],
  },
  {},
);

const failed = await withCluster({ gateways: 1 }, async (cluster, over) => {
  await cluster.must(['user', 'add', 'ann']);
  const { url, key } = await DavUser.withKey(cluster, '--user', 'ann', '--path', '/home/ann');
  writeClientsTree(cluster.path('tree'), 100);
  const scripts = resolve('test/dav/clients');
  const env = {
    ...process.env,
    URL: `${url}/dav/home/ann`,
    KEY_ID: key?.id,
    KEY_SECRET: key?.secret,
    TREE: cluster.path('tree'),
    SCRIPTS: scripts,
    no_proxy: '127.0.0.1',
    LC_ALL: 'C.UTF-8',
  };
  let count = 0;
  for (const name of names) {
    mkdirSync(cluster.path(name));
    const [code] = await once(
      spawn('bash', [`${scripts}/clients.sh`, name], { cwd: cluster.path(name), env, stdio: 'inherit', signal: over }),
      'exit',
    );
    process.stdout.write(`${name}: ${code === 0 ? 'the same' : 'FAILED'}\n`);
    if (code !== 0) count += 1;
  }
  return count;
});
process.stdout.write(`${names.length - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

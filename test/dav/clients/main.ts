// `npm run prove -- dav-clients`: runs third-party WebDAV clients against a closed cluster, with the recipes of
// docs/webdav.md. Requires the Debian packages curl, cadaver, rclone, gvfs-backends, libglib2.0-bin and dbus.
// The client `webdav` is installed from npm into a temporary directory.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { withCluster } from '../../cluster/live-cluster.ts';
import { readRecipe } from '../../s3/clients/recipes.ts';
import { writeSampleTree } from '../../support/sample-tree.ts';
import { toldOptions } from '../../support/told-options.ts';
import { DavUser } from '../dav-user.ts';

const { names } = toldOptions(
  {
    name: 'dav-clients',
    about: 'Runs third-party WebDAV clients against a closed cluster.',
    names: ['curl', 'cadaver', 'rclone', 'gvfs', 'webdav'],
  },
  {},
);

const failed = await withCluster({ gateways: 1 }, async (cluster, signal) => {
  await cluster.must(['user', 'add', 'ann']);
  const { url, key } = await DavUser.withKey(cluster, '--user', 'ann', '--path', '/home/ann');
  writeSampleTree(cluster.path('tree'), 100);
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
  const placeholders = { URL: env.URL, NAME: key?.id, PASSWORD: key?.secret };
  let failures = 0;
  for (const name of names) {
    mkdirSync(cluster.path(name));
    const recipe = readRecipe({ page: 'docs/webdav.md', client: name }, placeholders);
    const [code] = await once(
      spawn('bash', [`${scripts}/clients.sh`, name], {
        cwd: cluster.path(name),
        env: { ...env, RECIPE: recipe },
        stdio: 'inherit',
        signal,
      }),
      'exit',
    );
    process.stdout.write(`${name}: ${code === 0 ? 'passed' : 'FAILED'}\n`);
    if (code !== 0) failures += 1;
  }
  return failures;
});
process.stdout.write(`${names.length - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

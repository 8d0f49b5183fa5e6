// `npm run prove -- s3-clients`: programs that speak S3 against a cluster of real processes. Each has a script beside this file, which compares what comes back.
// Debian's packages awscli, rclone, s3cmd, restic and s3fs must be installed; the AWS SDK for JavaScript is fetched from npm into a temporary folder.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { withCluster } from '../../cluster/live-cluster.ts';
import { text, toldOptions } from '../../support/told-options.ts';
import { S3User } from '../s3-user.ts';
import { writeClientsTree } from '../../support/clients-tree.ts';

const options = toldOptions(
  {
    name: 's3-clients',
    about: 'Real S3 clients against a real cluster.',
    names: ['aws', 'rclone', 's3cmd', 'restic', 's3fs', 'boto3', 'javascript'],
  },
  { python: text('python3', 'a Python with boto3 1.36 or later, which sends checksums by default') },
);

const failed = await withCluster({ s3: 1 }, async (cluster, over) => {
  const { url, key } = await S3User.add(cluster, 'ann');
  writeClientsTree(cluster.path('tree'), 1100);
  let count = 0;
  for (const name of options.names) {
    const home = cluster.path(name);
    mkdirSync(home);
    const env = {
      ...process.env,
      ENDPOINT: url,
      AWS_ACCESS_KEY_ID: key?.id,
      AWS_SECRET_ACCESS_KEY: key?.secret,
      AWS_DEFAULT_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true',
      no_proxy: '127.0.0.1',
      AWS_CONFIG_FILE: `${home}/none`,
      AWS_CA_BUNDLE: undefined,
      XDG_CACHE_HOME: `${home}/cache`,
      TREE: cluster.path('tree'),
      SCRIPTS: resolve('test/s3/clients'),
      PYTHON: options.python,
      OFFSHORE: resolve('dist/offshore'),
      DISKS: cluster.dir,
      LEADER: await cluster.leader(),
    };
    const beganMs = performance.now();
    const [code] = await once(
      spawn('bash', [resolve('test/s3/clients/clients.sh'), name], { cwd: home, env, stdio: 'inherit', signal: over }),
      'exit',
    );
    process.stdout.write(
      `${name}: ${code === 0 ? 'the same' : 'FAILED'} (${Math.round((performance.now() - beganMs) / 1000)} s)\n`,
    );
    if (code !== 0) count += 1;
  }
  return count;
});

process.stdout.write(`${options.names.length - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

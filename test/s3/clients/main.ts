// `npm run prove -- s3-clients`: runs third-party S3 clients against a closed cluster, with the recipes of docs/s3.md.
// Requires root, OpenTofu 1.10 or later, and the Debian packages awscli, rclone, s3cmd, restic, s3fs, rsync, pgbackrest
// and postgresql. The AWS SDK for JavaScript is installed from npm into a temporary directory.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { withCluster } from '../../cluster/live-cluster.ts';
import { encryptCluster } from '../../encryption/turn-on.ts';
import { writeSampleTree } from '../../support/sample-tree.ts';
import { freePorts } from '../../support/free-ports.ts';
import { text, toldOptions } from '../../support/told-options.ts';
import { S3User } from '../s3-user.ts';
import { readRecipe } from './recipes.ts';

const options = toldOptions(
  {
    name: 's3-clients',
    about: 'Runs third-party S3 clients against a closed cluster.',
    names: ['aws', 'rclone', 's3cmd', 'restic', 's3fs', 'boto3', 'javascript', 'roles', 'opentofu', 'pgbackrest'],
  },
  {
    python: text('python3', 'a Python interpreter with boto3 1.36 or later, and pyiceberg[pyarrow,sql-sqlite]'),
    tofu: text('tofu', 'the name or absolute path of OpenTofu 1.10 or later'),
  },
);

/** Clients must not use the developer's own accounts, or contact a metadata service or an update check. */
const isolatedEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:AWS|TF_|PG|RCLONE_|RESTIC_)/.test(name))),
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  AWS_EC2_METADATA_DISABLED: 'true',
  S3CMD_CONFIG: '/dev/null',
  TF_CLI_CONFIG_FILE: '/dev/null',
  CHECKPOINT_DISABLE: '1',
  no_proxy: '127.0.0.1,localhost',
};

const failed = await withCluster({ s3: 1 }, async (cluster, signal) => {
  await encryptCluster(cluster);
  const { url, key } = await S3User.add(cluster, 'ann');
  writeSampleTree(cluster.path('tree'), 1100);
  const scripts = resolve('test/s3/clients');
  let failures = 0;
  for (const client of options.names) {
    const cwd = cluster.path(client);
    mkdirSync(cwd);
    // pgBackRest requires HTTPS, so its script starts a second S3 role on this port.
    const { hostname, port } = new URL(client === 'pgbackrest' ? `https://localhost:${await freePorts(1)}` : url);
    const placeholders = {
      URL: url,
      HOST: hostname,
      PORT: port,
      BUCKET: client,
      DIRECTORY: 'mountpoint',
      KEY_ID: key?.id,
      SECRET: key?.secret,
    };
    const env = {
      ...isolatedEnv,
      RECIPE: readRecipe({ page: 'docs/s3.md', client }, placeholders),
      ENDPOINT: url,
      PORT: port,
      AWS_ACCESS_KEY_ID: key?.id,
      AWS_SECRET_ACCESS_KEY: key?.secret,
      XDG_CACHE_HOME: `${cwd}/cache`,
      TREE: cluster.path('tree'),
      SCRIPTS: scripts,
      PYTHON: options.python,
      TOFU: options.tofu,
      OFFSHORE: cluster.program,
      TRACKERS: cluster.trackerUrls.join(','),
      DISKS: cluster.dir,
      LEADER: await cluster.leader(),
    };
    const startMs = performance.now();
    const child = spawn('bash', [`${scripts}/clients.sh`, client], { cwd, env, stdio: 'inherit', signal });
    const [code] = await once(child, 'exit');
    const seconds = Math.round((performance.now() - startMs) / 1000);
    process.stdout.write(`${client}: ${code === 0 ? 'passed' : 'FAILED'} (${seconds} s)\n`);
    if (code !== 0) failures += 1;
  }
  return failures;
});

process.stdout.write(`${options.names.length - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

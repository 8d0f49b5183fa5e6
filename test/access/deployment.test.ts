// Starts nodes the way the packaged systemd units, the compose file and `service add` do, and checks the keys and
// certificates that they use.

import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tlsDial } from '../../src/platform/tls/dial.ts';
import { tlsContext } from '../../src/platform/tls/settings.ts';
import { isPortFree } from '../../src/roles/local-cluster/node-process.ts';
import { toPem } from '../../src/base/certificate-file.ts';
import { curve, hasKeyIds, issueCertificate, serverName } from '../../src/security/certificate.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster, type Ran, startOffshore } from '../cluster/live-cluster.ts';
import { freeBasePort, freePorts } from '../support/free-ports.ts';
import { missingForMount } from '../support/mounted-cluster.ts';
import { skip, skipIf } from '../support/skip.ts';
import { ShellUser } from './shell-user.ts';

let cluster: LiveCluster;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, capacity: '256M', shell: 'in-process' });
});

test.after(() => cluster?.down());

/** Runs a node for the duration of `use`, then stops it and returns its exit code and output. */
async function whileRunning(
  args: readonly string[],
  env: Record<string, string>,
  port: number,
  use: () => Promise<void>,
): Promise<Ran> {
  const { child, done } = startOffshore(args, { env, timeoutMs: 300_000 });
  try {
    await cluster.must(['health', '--url', `http://127.0.0.1:${port}`, '--timeout', '100s']);
    await use();
  } finally {
    child.kill('SIGTERM');
    await done;
  }
  return done;
}

/** Reads a role's command line from packaging/compose, with each variable set to its default. */
function composeCommand(role: string, disk: string): string[] {
  const [, list = ''] =
    new RegExp(`command: (\\["--role=${role}".*\\])`).exec(readFileSync('packaging/compose/compose.yml', 'utf8')) ?? [];
  return JSON.parse(list.replace('/disk', disk).replace(/\$\{\w+:-(\w*)\}/g, '$1')) as string[];
}

function trackerEnv(port: number): Record<string, string> {
  return { OFFSHORE_ID: 't', OFFSHORE_LISTEN: `127.0.0.1:${port}`, OFFSHORE_PEERS: `t=http://127.0.0.1:${port}` };
}

function serverCertificate(port: number): Promise<X509Certificate> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, servername: serverName, rejectUnauthorized: false }, () => {
      resolve(new X509Certificate(socket.getPeerCertificate().raw));
      socket.destroy();
    }).on('error', reject);
  });
}

test('a tracker whose disk is not mounted does not create a new cluster, and a misspelt variable is logged', async () => {
  for (const unit of ['offshore', 'offshore-tracker']) {
    const text = readFileSync(`packaging/systemd/${unit}.service`, 'utf8');
    assert.match(text, /^Environment=OFFSHORE_MARKER_FILE=\/var\/lib\/offshore-markers\//m);
    assert.match(text, /^StateDirectory=.* offshore-markers$/m);
  }
  const [port, disk] = [await freePorts(1), cluster.path('disk')];
  const args = ['--role=tracker', `--data=${disk}`];
  const env = { ...trackerEnv(port), OFFSHORE_MARKER_FILE: cluster.path('markers/tracker'), OFFSHORE_CAPACTY: '1G' };
  const { stderr } = await whileRunning(args, env, port, async () => undefined);
  assert.match(stderr, /option\.ignored.*OFFSHORE_CAPACTY.*did you mean OFFSHORE_CAPACITY/);

  renameSync(disk, `${disk}-unmounted`);
  const refused = await startOffshore(args, { env }).done;

  assert.is(refused.code, 1);
  assert.match(refused.stderr, 'is empty, but this tracker has run before');
  assert.not.ok(existsSync(disk));
  renameSync(`${disk}-unmounted`, disk);
  await whileRunning(args, env, port, async () => undefined);
});

test("the compose file's tracker requires a secret, and creates a closed cluster with it", async () => {
  const [port, disk] = [await freePorts(1), cluster.path('compose-tracker')];
  const args = composeCommand('tracker', disk);
  assert.match((await startOffshore(args, { env: trackerEnv(port) }).done).stderr, 'has no data and no secret');

  mkdirSync(`${disk}/secrets`, { recursive: true });
  writeFileSync(`${disk}/secrets/1`, (await cluster.must(['secret', 'make'])).stdout);

  await whileRunning(args, trackerEnv(port), port, async () => {
    assert.is((await fetch(`http://127.0.0.1:${port}/v1/list?path=/`)).status, 403);
  });
});

test("the compose file's gateway joins, can change its address, and serves a custom certificate for the host `offshore`", async () => {
  const port = await freePorts(2);
  const args = composeCommand('gateway', cluster.path('compose-gateway'));
  const env = { OFFSHORE_INVITE: (await cluster.must(['invite', 'gateway', 'www'])).stdout };
  await whileRunning([...args, `--listen=127.0.0.1:${port}`], env, port, async () => undefined);
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: curve });
  const subject = { role: 'gateway', name: 'owner' } as const;
  const pem = cluster.path('owner.pem');
  writeFileSync(
    pem,
    toPem(issueCertificate(subject, publicKey, { subject, privateKey })) +
      privateKey.export({ type: 'pkcs8', format: 'pem' }),
  );

  await whileRunning(
    [...args, `--listen=127.0.0.1:${port + 1}`, `--certificate=${pem}`, `--certificate-key=${pem}`],
    env,
    port + 1,
    async () => {
      await cluster.comesToSay(['node', 'ls'], 0, new RegExp(`www .*:${port + 1}\\n`));
      assert.match((await serverCertificate(port + 1)).subject, 'CN=owner');
      const { socket, peer } = tlsDial(() => tlsContext(undefined))({ host: '127.0.0.1', port: port + 1 });
      const [leaf = new Uint8Array(0)] = (await peer)?.chain ?? [];
      socket.destroy();
      assert.match(new X509Certificate(leaf).subject, 'CN=www');
    },
  );
});

test('service add accepts an invitation quoted in an email, and its unit can write the access log and bind a privileged port', async () => {
  const invitation = (await cluster.must(['invite', 'gateway', 'second'])).stdout;
  const { stdout, stderr } = await cluster.must(
    ['service', 'add', '--dry-run', '--listen=127.0.0.1:443', '--data', '/srv/g', '--access-log', 'logs/a.log'],
    {
      stdin: `Hello,\r\n\r\n> ${invitation.replace(/.{70}/g, '$&\r\n> ')}Regards\r\n`,
      env: { OFFSHORE_SERVE: 'links' },
    },
  );

  assert.match(stdout, `\nReadWritePaths=/srv/g ${cluster.path('logs')}\n`);
  assert.match(stdout, `--access-log ${cluster.path('logs/a.log')}\n`);
  assert.match(stdout, '\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n');
  assert.match(stderr, 'OFFSHORE_SERVE is ignored here; use --serve');
});

test('a detached mount authenticates with the key in OFFSHORE_KEY or OFFSHORE_KEY_FILE', async () => {
  skipIf(missingForMount());
  await cluster.must(['user', 'add', 'alice']);
  const key = (await (await ShellUser.add(cluster, 'bob')).must(['key', 'add'])).stdout;
  const [mnt, file] = [cluster.path('mnt'), cluster.path('bob.key')];
  mkdirSync(mnt);
  writeFileSync(file, key, { mode: 0o600 });
  for (const env of [{ OFFSHORE_KEY: key }, { OFFSHORE_KEY_FILE: 'bob.key' }]) {
    await cluster.must(['mount', '--detach', mnt], { env: { ...env, XDG_STATE_HOME: cluster.path('state') } });
    try {
      assert.equal(readdirSync(`${mnt}/home/bob`), []);
      assert.throws(() => readdirSync(`${mnt}/home/alice`), /EACCES/);
    } finally {
      await cluster.must(['umount', '--lazy', mnt]);
    }
  }
});

test('nodes replace certificates that lack key identifiers, and a tracker keeps its endorsements', async () => {
  await cluster.must(['secret', 'rotate']);
  const nodes = ['tracker-1', 'seeder-1'];
  const stored = (node: string): { certificate: { number: number; pem: string } } =>
    JSON.parse(readFileSync(`${cluster.dir}/${node}/trust.json`, 'utf8'));
  await cluster.cluster('stop', ...nodes);
  for (const node of nodes) {
    const { certificate, ...rest } = stored(node);
    const leafBytes = new X509Certificate(certificate.pem).raw;
    leafBytes.fill(0, leafBytes.indexOf('551d0e', 0, 'hex') + 7, leafBytes.indexOf('551d0e', 0, 'hex') + 27);
    const pem = certificate.pem.replace(/^.*?-----END CERTIFICATE-----\n/s, toPem(leafBytes));
    assert.not.ok(hasKeyIds(pem));
    writeFileSync(
      `${cluster.dir}/${node}/trust.json`,
      JSON.stringify({ ...rest, certificate: { number: 2, pem }, crc: undefined }),
    );
  }

  await cluster.cluster('start', ...nodes);

  await until(
    'new certificates',
    100,
    async () => nodes.find((node) => !hasKeyIds(stored(node).certificate.pem)) ?? true,
  );
  assert.is(stored('tracker-1').certificate.pem.match(/BEGIN/g)?.length, 2);
  await cluster.must(['put', '-', '/large'], { stdin: 'x'.repeat(100_000) });
});

test('node ls shows the new address of a tracker that moved', async () => {
  const port = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  await cluster.cluster('stop', 'seeder-1', 'tracker-1');
  const args = [
    '--role=tracker',
    '--id=tracker-1',
    `--listen=127.0.0.1:${port}`,
    `--peers=tracker-1=${url}`,
    `--data=${cluster.dir}/tracker-1`,
  ];
  await whileRunning(args, {}, port, () =>
    cluster.comesToSay(['node', 'ls', '--tracker', url], 0, new RegExp(`tracker-1 .*:${port}\\n`)),
  );
});

test('scripts/start rejects an unknown option before it starts anything', async () => {
  const disks = cluster.path('never');
  const args = [
    'scripts/start.mjs',
    '--disks',
    disks,
    '--base-port',
    String(await freeBasePort()),
    '--base-prot',
    '9000',
  ];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });

  assert.is(status, 2);
  assert.match(stderr, 'unknown option --base-prot');
  assert.not.ok(existsSync(disks));
});

test('a local cluster runs on ::1, and a subcommand warns about flags that it ignores', async () => {
  if (!(await isPortFree(0, '::1'))) skip('kernel feature', 'there is no IPv6 loopback address');
  const [port, dir] = [await freeBasePort(), ['--dir', cluster.path('six')]];
  const env = { OFFSHORE_TRACKER: `http://[::1]:${port + 1}` };
  const clusterFlags = ['--trackers=1', '--seeders=1', '--gateways=1', '--capacity=256M', `--base-port=${port}`];
  try {
    assert.is(
      (await cluster.must(['cluster', 'up', '--detach', '--address', '::1', ...clusterFlags, ...dir])).stdout,
      `OFFSHORE_TRACKER=${env.OFFSHORE_TRACKER}\n`,
    );
    const text = 'y'.repeat(100_000);
    await cluster.must(['put', '-', '/a'], { stdin: text, env });
    const link = (await cluster.must(['share', '/a'], { env })).stdout.trim();
    assert.is(await (await fetch(link)).text(), text);
  } finally {
    const { stderr } = await cluster.run(['cluster', 'down', '--seeders=2', ...dir]);
    assert.match(stderr, '--seeders is ignored: it applies only to "cluster up"');
  }
});

test.run();

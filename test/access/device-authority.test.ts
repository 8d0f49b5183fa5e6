// The CA that devices install, as real TLS clients see it: it outlasts new secrets, restarts and upgrades, a theft
// replaces it, and its key cannot vouch for other sites.

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toPem } from '../../src/base/certificate-file.ts';
import { curve, issueCertificate } from '../../src/security/certificate.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { chainForName, chainToRoot, createDeviceAuthority } from '../../src/security/device-authority.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { until } from '../cluster/cluster-status.ts';
import { freePorts } from '../support/free-ports.ts';
import { requireProgram } from '../support/skip.ts';

let cluster: LiveCluster;
/** What a device installed from the console, and what an earlier release told people to install. */
let installed: string;
let firstRoot: string;

const frontends = ['gateway-1', 's3-1'];
const domain = 'files.example.test';
const portOf = (node: string): number => Number(new URL(cluster.url(node)).port);
const get = async (node: string, path: string): Promise<string> => (await fetch(cluster.url(node) + path)).text();
const download = (): Promise<string> => get('gateway-1', '/assets/offshore-ca.crt');
const fetchRoots = async (): Promise<string> => JSON.parse(await get('tracker-1', '/v1/authority')).certificate;

/** Connects as a program that trusts only `ca`. Returns the number of the issuing secret, or OpenSSL's complaint. */
function handshake(port: number, ca: string, servername?: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, ca, ...(servername && { servername }) }, () => {
      resolve(`trusted, secret ${socket.getPeerCertificate().issuer.CN}`);
      socket.destroy();
    }).on('error', (error) => resolve(error.message));
  });
}

async function mustBecomeTrusted(ports: readonly number[], cas: readonly string[], secret: number): Promise<void> {
  for (const port of ports)
    for (const ca of cas)
      await until(`trust in port ${port}`, 100, async () => {
        const result = await handshake(port, ca);
        return result === `trusted, secret ${secret}` || result;
      });
}

/** A node asks for its certificate when it starts, and otherwise only every 30 s. */
async function restart(...nodes: readonly string[]): Promise<void> {
  await cluster.cluster('stop', ...nodes);
  await cluster.cluster('start', ...nodes);
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 0, gateways: 1, s3: 1, domain, shell: 'in-process' });
  await until('the download', 100, async () => (await download()).includes('BEGIN CERTIFICATE') || 'no CA');
  [installed, firstRoot] = [await download(), await fetchRoots()];
});

test.after(() => cluster?.down());

test('the gateway offers the CA without a login, and `secret ca` prints the same one with its fingerprint', async () => {
  const { stdout, stderr } = await cluster.must(['secret', 'ca']);

  assert.is(stdout, installed);
  assert.match(stderr, new X509Certificate(installed).fingerprint256);
  await mustBecomeTrusted(frontends.map(portOf), [installed, firstRoot], 1);
});

test('the CA covers the name of `cluster up --domain`, whichever role would have connected first', async () => {
  for (const port of frontends.map(portOf))
    await until(`trust in port ${port}`, 100, async () => {
      const result = await handshake(port, installed, domain);
      return result === 'trusted, secret 1' || result;
    });
});

test('a certificate without a chain, as earlier releases issued it, is kept and gets the chain', async () => {
  const path = `${cluster.dir}/gateway-1/trust.json`;
  await cluster.cluster('stop', 'gateway-1');
  const { trust, certificate } = JSON.parse(readFileSync(path, 'utf8'));
  const pem = toPem(new X509Certificate(certificate.pem).raw);
  writeFileSync(path, JSON.stringify({ trust, certificate: { number: 1, pem } }));

  await cluster.cluster('start', 'gateway-1');

  await mustBecomeTrusted([portOf('gateway-1')], [installed], 1);
  assert.ok(JSON.parse(readFileSync(path, 'utf8')).certificate.pem.startsWith(pem));
});

test('an installed CA outlasts more rotations than a chain has endorsements, and a restart of every node', async () => {
  await cluster.must(['secret', 'rotate']);
  const fetchedLater = await fetchRoots();
  for (let rotation = 0; rotation < 17; rotation += 1) await cluster.must(['secret', 'rotate']);

  await restart('tracker-1', ...frontends);

  await mustBecomeTrusted(frontends.map(portOf), [installed, firstRoot, fetchedLater], 19);
  assert.is(await download(), installed);
});

test('a gateway that joins after a rotation is trusted too, also by a strict verifier', async () => {
  requireProgram('openssl');
  const port = await freePorts(1);
  const env = { OFFSHORE_INVITE: (await cluster.must(['invite', 'gateway', 'late'])).stdout };
  const words = ['--role=gateway', '--id=late', `--data=${cluster.path('late')}`, `--listen=127.0.0.1:${port}`];
  const { child, done } = cluster.start(words, { env });
  try {
    await mustBecomeTrusted([port], [installed, firstRoot], 19);
    writeFileSync(cluster.path('ca.pem'), installed);
    const strict = [
      '-x509_strict',
      '-verify_return_error',
      '-verify_ip',
      '127.0.0.1',
      '-CAfile',
      cluster.path('ca.pem'),
    ];
    execFileSync('openssl', ['s_client', '-connect', `127.0.0.1:${port}`, ...strict], { input: '', stdio: 'pipe' });
  } finally {
    child.kill();
    await done;
  }
});

test('`secret rotate --stolen` replaces the CA, and says so', async () => {
  const { stderr } = await cluster.must(['secret', 'rotate', '--stolen', '--yes']);
  const replacement = (await cluster.must(['secret', 'ca'])).stdout;
  await restart(...frontends);

  assert.match(stderr, "The cluster's CA is replaced. Remove the old one from every device");
  await mustBecomeTrusted(frontends.map(portOf), [replacement], 20);
  for (const old of [installed, firstRoot])
    for (const node of frontends) assert.not.match(await handshake(portOf(node), old), 'trusted, secret');
  assert.is(await download(), replacement);
});

test("with the secret, a certificate can be issued for the cluster's own names, but for no other site", async () => {
  const secret = ClusterSecret.generate(1);
  const devices = createDeviceAuthority(secret, 'files.example.test');
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: curve });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  const resultFor = async (hostName: string): Promise<string> => {
    const leaf = issueCertificate({ role: 'gateway', name: 'g', hostName }, publicKey, secret.issuer);
    const server = createServer({ key, cert: toPem(leaf) + chainToRoot(devices, secret) });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return handshake((server.address() as AddressInfo).port, devices.root, hostName).finally(() => server.close());
  };

  for (const name of ['files.example.test', 'nas.local']) assert.is(await resultFor(name), 'trusted, secret 1');
  for (const name of ['bank.test', 'example.test', 'myfiles.example.test']) {
    assert.not.match(await resultFor(name), 'trusted, secret');
    assert.is(chainForName(devices, secret, name), '');
  }
});

test.run();

// `offshore domain` on a machine that runs `serve`, with Pebble and mock DNS providers. The tests share one cluster.

import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { pause } from '../cluster/live-cluster.ts';
import { MockInternet } from '../domain/mock-internet.ts';
import { servedCertificate } from '../domain/served-certificate.ts';
import { missingProgram, skipGroupIf } from '../support/skip.ts';
import { ServedCluster } from './served-cluster.ts';

const test = suite('domain');
const name = 'smith.dedyn.io';
let internet: MockInternet;
let cluster: ServedCluster;

const start = (...options: string[]) => cluster.start('pc1', ['--log-level=debug', ...options], '', internet.variables);
const set = (...args: string[]) => cluster.run(['domain', 'set', ...args], { stdin: `${internet.providers.token}\n` });
const shown = async () => JSON.parse((await cluster.run(['domain', '--json'])).stdout || '{}');
const linkBase = async () => /https?:\S+/.exec((await cluster.must(['config', 'get', 'gateway'])).stdout)?.[0] ?? '';
const served = (servername: string, offset = 200, ca = internet.root) =>
  servedCertificate({ host: cluster.machine().address, port: cluster.basePort + offset, servername, ca });

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await pause(100);
}

skipGroupIf(missingProgram('pebble'), () => {
  test.before(async () => {
    [internet, cluster] = await Promise.all([MockInternet.start(), ServedCluster.up([])]);
    await start('--domain=files.example.test');
  });
  test.after(() => Promise.all([cluster.down(), internet.close()]).then(() => undefined));

  test("the cluster's own authority certifies the name of --domain, and serve prints that fingerprint", async () => {
    const response = await fetch(`${cluster.trackerUrls[0]}/v1/authority`);
    const { certificate: ca } = (await response.json()) as { certificate: string };
    const gateway = await served('files.example.test', 200, ca);
    assert.ok(gateway.isTrusted);
    assert.match(cluster.machine().welcome, gateway.fingerprint);
    await until(async () => (await served('files.example.test', 100, ca)).isTrusted);
    const devices = (await cluster.must(['secret', 'ca'])).stdout;
    assert.ok((await served('files.example.test', 200, devices)).isTrusted);
    assert.not.ok((await served('bank.example.test', 200, ca)).isTrusted);
  });

  test('a wrong name or token is refused, and nothing is stored', async () => {
    const wrong = await cluster.run(['domain', 'set', name], { stdin: 'not-the-token-0123456789\n' });
    assert.equal([wrong.code, /deSEC does not accept the token/.test(wrong.stderr)], [1, true], wrong.stderr);
    assert.match((await set('miller.dedyn.io')).stderr, /does not have miller\.dedyn\.io/);
    assert.match((await set(`https://${name}`)).stderr, /must be a domain name/);
    assert.equal([await shown(), internet.orders], [{}, 0]);
  });

  test('links get the name only when the router lets it resolve, and other names keep their certificate', async () => {
    const before = await served('offshore');
    Object.assign(internet.providers, { hidesAddresses: true, lateQueries: 1 });
    const blocked = await set('Smith.dedyn.io');
    assert.equal(
      [blocked.code, /DNS rebind protection/.test(blocked.stdout)],
      [1, true],
      blocked.stdout + blocked.stderr,
    );
    assert.match(await linkBase(), 'files.example.test');

    internet.providers.hidesAddresses = false;
    assert.is((await set(name)).code, 0);
    assert.is(await linkBase(), `https://${name}:${cluster.basePort + 200}`);
    assert.equal(
      [internet.providers.addresses.get(name), internet.providers.texts.size, internet.orders],
      ['127.0.0.1', 0, 1],
    );
    for (const offset of [200, 100]) await until(async () => (await served(name, offset)).isTrusted);
    assert.equal(await served('offshore'), before);
    assert.match(
      (await cluster.run(['status'])).stdout,
      `domain ${name}: points at 127.0.0.1, certificate valid until`,
    );
  });

  test('a damaged copy of the certificate is fetched again, also with --certificate, and no log has the token', async () => {
    internet.providers.isFailing = true;
    assert.match((await set(name)).stderr, /HTTP status 403: Account locked: Token …/);
    internet.providers.isFailing = false;
    const { stdout, stderr } = await cluster.stop('pc1', 'SIGTERM');
    assert.match(stdout + stderr, 'domain.issued');
    assert.not.match(stdout + stderr, internet.providers.token);
    const copy = cluster.path('pc1/gateway/domain.json');
    writeFileSync(copy, readFileSync(copy).subarray(0, 100));
    await start(`--certificate=${internet.serverFiles.chain}`, `--certificate-key=${internet.serverFiles.key}`);
    await until(async () => (await served(name)).isTrusted);
    const own = new X509Certificate(readFileSync(internet.serverFiles.chain));
    assert.is((await served('other.example.test')).fingerprint, own.fingerprint256);
  });

  test('the domain survives a new secret, but after a theft it needs a new token', async () => {
    await cluster.must(['secret', 'rotate', '--yes']);
    await until(async () => (await shown()).state === 'ok');
    await cluster.must(['secret', 'rotate', '--stolen', '--yes']);
    const { state, problem } = await shown();
    assert.is(state, 'paused');
    assert.match(problem, `offshore domain set ${name}`);
    const old = await served(name);
    assert.ok(old.isTrusted);
    assert.is((await set(name)).code, 0);
    await until(async () => (await served(name)).fingerprint !== old.fingerprint);
    assert.ok((await served(name)).isTrusted);
  });

  test('a recovered cluster keeps the domain, and a restored one takes it over only when it is set again', async () => {
    const secret = (await cluster.must(['secret', 'show'])).stdout;
    await cluster.must(['secret', 'check'], { stdin: secret });
    await cluster.must(['backup', 'add', 'usb', cluster.path('usb')]);
    await cluster.must(['backup', 'now', 'usb']);
    await cluster.must(['backup', 'fetch', cluster.path('usb'), cluster.path('cluster.backup')], { stdin: secret });
    await cluster.stop('pc1');
    await cluster.start('pc1', ['--recover', '--yes'], secret, internet.variables);
    assert.is((await shown()).state, 'ok');

    await cluster.stop('pc1');
    rmSync(cluster.path('pc1'), { recursive: true });
    await start('--restore=cluster.backup', '--address=127.0.0.2');
    const { state, problem } = await shown();
    assert.equal([state, problem.endsWith(`offshore domain set ${name}`)], ['paused', true]);
    assert.is(internet.providers.addresses.get(name), '127.0.0.1');
    assert.is((await set(name)).code, 0);
    assert.is(internet.providers.addresses.get(name), '127.0.0.2');
  });

  test('--public points a DuckDNS name at the router, and remove takes it out of links', async () => {
    const duck = 'smith.duckdns.org';
    const { address, url, isPublic } = JSON.parse((await set('--public', '--json', duck)).stdout);
    assert.equal(
      [address, url, isPublic],
      [internet.providers.routerAddress, `https://${duck}:${cluster.basePort + 200}`, true],
    );
    await until(async () => (await served(duck)).isTrusted);

    await cluster.must(['domain', 'remove']);
    assert.equal([await shown(), await linkBase()], [{}, cluster.gatewayUrl()]);
    await until(async () => !(await served(duck)).isTrusted);
  });
});

test.run();

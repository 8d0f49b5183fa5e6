// `npm run prove -- domain` gives three machines a name and short-lived certificates, and lets machines and the DNS
// provider fail. Requires root, pebble, certutil and Chromium, and takes about ten minutes.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { resolve } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { mustExist } from '../../src/base/assert.ts';
import type { DomainStatus } from '../../src/model/domain.ts';
import type { Machine } from '../bad-days/home.ts';
import { pause } from '../cluster/live-cluster.ts';
import { BrowserTab } from '../console/browser.ts';
import { text, toldOptions, whole } from '../support/told-options.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { connectedHome, launchTrustingBrowser, routerAddress } from './home-internet.ts';
import { servedCertificate } from './served-certificate.ts';

const options = toldOptions(
  { name: 'domain', about: 'A trusted name on three machines, while machines and the DNS provider fail.' },
  {
    seconds: whole(240, 'the lifetime of certificates', 120),
    pictures: text('.build/domain', 'the directory for screenshots'),
    program: text('dist/offshore', 'the executable'),
  },
);
const name = 'smith.dedyn.io';

await inIsolatedNetwork(async (directory) => {
  const { seconds, pictures = '' } = options;
  const { home, internet } = await connectedHome({ directory, seconds, program: resolve(options.program ?? '') });
  const { providers } = internet;
  const alarms: string[] = [];
  const receiver = createServer(async (request, response) => {
    alarms.push(await textOf(request));
    response.end();
  });
  await once(receiver.listen(8080, routerAddress), 'listening');
  const browser = await launchTrustingBrowser(internet);
  const outputs: (() => string)[] = [];
  let passed = 0;

  const ok = (line: string): void => {
    passed += 1;
    process.stdout.write(`ok ${line}\n`);
  };
  /** Returns the seconds that it took. */
  const until = async (what: string, secondsMax: number, isMet: () => unknown): Promise<number> => {
    const startMs = Date.now();
    while (!(await isMet())) {
      assert.ok(Date.now() - startMs < secondsMax * 1000, `${what}: not within ${secondsMax} s`);
      await pause(500);
    }
    return Math.round((Date.now() - startMs) / 1000);
  };
  const status = async (): Promise<{ leader?: string; domain?: DomainStatus }> =>
    JSON.parse((await home.run(['status', '--json', '--timeout=5s'])).stdout || '{}');
  const leader = async (): Promise<Machine> => {
    for (;;) {
      const now = (await status()).leader;
      const machine = home.running.find((each) => each.name === now);
      if (machine !== undefined) return machine;
    }
  };
  const served = ({ host }: Machine, port = 7200) =>
    servedCertificate({ host: host.address, port, servername: name, ca: internet.root }).catch(() => undefined);
  const areTrusted = async (): Promise<boolean> =>
    (await Promise.all(home.running.flatMap((each) => [served(each), served(each, 7100)]))).every(
      (each) => each?.isTrusted,
    );
  const start = async (machine: Machine): Promise<void> => {
    await machine.serve(['--log-level=debug', ...machine.typedOptions(), ...machine.host.directories]);
    outputs.push(mustExist(machine.process, 'it was started').text);
  };
  const replaceLeader = async (): Promise<void> => {
    const old = await leader();
    await old.stop();
    await leader();
    await start(old);
  };
  const logIn = async (tab: BrowserTab): Promise<void> => {
    await tab.page.goto(`/${new URL((await home.must(['console'])).stdout.trim()).hash}`);
    await tab.button(/^Log in as/).click();
    await tab.page.getByRole('navigation', { name: 'Main' }).waitFor();
  };
  const openByName = async (): Promise<BrowserTab> => {
    const tab = await BrowserTab.open(browser, `https://${name}:7200`);
    await logIn(tab);
    return tab;
  };

  try {
    await home.setUp([1, 1, 1]);
    for (const machine of home.machines) await start(machine);
    await home.waitUntilHealthy();
    const address = `https://${home.machines[0]?.host.address}:7200`;
    await assert.rejects((await browser.newPage()).goto(address), /ERR_CERT_AUTHORITY_INVALID/);
    ok('without a domain, this Chromium warns');

    // Only this tab ignores the warning, as the owner does once.
    const owner = await BrowserTab.open(browser, address, { ignoreHTTPSErrors: true });
    mkdirSync(pictures, { recursive: true });
    await logIn(owner);
    await owner.navigate('/cluster/alarms');
    await owner.fill({ 'Webhook URL': `http://${routerAddress}:8080/`, 'Delay in minutes': '0.25' });
    await owner.button('Save').click();
    await owner.waitForText('Saved the alarm settings.');
    await owner.navigate('/cluster/settings');
    await owner.button('Set up a domain').click();
    await owner.fill({ Name: name, Token: 'not-the-token-0123456789' });
    await owner.button('Get a certificate').click();
    await owner.waitForText(/deSEC does not accept the token/);
    await owner.page.screenshot({ path: `${pictures}/form.png` });
    await owner.fill({ Token: providers.token });
    providers.lateQueries = 3;
    await owner.button('Get a certificate').click();
    await owner.page.getByRole('link', { name, exact: true }).scrollIntoViewIfNeeded();
    await owner.page.screenshot({ path: `${pictures}/settings.png` });
    await owner.close();
    await until('all gateways and S3 roles have the certificate', 30, areTrusted);
    await (await openByName()).close();
    ok(`after the console's form, Chromium logs in at https://${name}:7200 without a warning`);

    await home.must(['put', '-', '/hello.txt'], 'hello');
    const link = mustExist(/https:\S+/.exec((await home.must(['share', '/hello.txt'])).stdout), 'it prints a link')[0];
    assert.equal(new URL(link).hostname, name);
    const first = mustExist(
      home.machines.find(({ host }) => host.address === providers.addresses.get(name)),
      'the name points at a machine',
    );
    await first.stop();
    const movedSeconds = await until('the name moves', 60, () => providers.addresses.get(name) !== first.host.address);
    await until('the link works again', 60, async () => {
      const context = await browser.newContext();
      const response = await (await context.newPage()).goto(link).catch(() => undefined);
      await context.close();
      return response?.ok();
    });
    await start(first);
    await home.waitUntilHealthy();
    assert.equal(providers.addressUpdates, 2);
    ok(`${movedSeconds} s after ${first.name} stopped, the name moved; a link works, and the name does not move back`);

    const before = (await served(first))?.fingerprint;
    assert.equal(internet.orders, 1, 'the machine is too slow for this lifetime: raise --seconds');
    await replaceLeader();
    await until('the renewal', seconds, async () => {
      const all = await Promise.all(home.running.map((each) => served(each)));
      assert.ok(
        all.every((each) => each?.isTrusted !== false),
        'a gateway presented an expired certificate',
      );
      return all.every((each) => each !== undefined && each.fingerprint !== before);
    });
    assert.equal(internet.orders, 2);
    await (await openByName()).close();
    ok(`another leader renewed the certificate of ${seconds} s with one order, and all gateways present it`);

    for (const machine of home.machines) await machine.stop();
    await start(first);
    await until('a gateway without a leader presents its copy', 30, areTrusted);
    for (const machine of home.machines) if (machine !== first) await start(machine);
    await home.waitUntilHealthy();
    ok('after a power cut, one machine presents the certificate without a leader');

    providers.isFailing = true;
    await until('the alarm', 2 * seconds, () =>
      alarms.some((each) => /domain .* needs attention.*Account locked/.test(each)),
    );
    assert.equal((await home.run(['status'])).code, 1);
    ok(`a failing provider caused the alarm: ${alarms.at(-1)}`);

    // Setting the domain again ends the backoff, so only the hourly limit is left.
    providers.isFailing = false;
    providers.lateQueries = 0;
    for (let round = 0; round < 4; round += 1) {
      await replaceLeader();
      await home.run(['domain', 'set', round % 2 === 0 ? 'jones.dedyn.io' : name], providers.token);
    }
    await replaceLeader();
    const limited = await home.run(['domain', 'set', 'smith.duckdns.org'], providers.token);
    assert.match(limited.text, /limit of 5 orders an hour/);
    assert.equal(internet.orders, 5);
    ok('Pebble counted 5 orders, although the domain was set five more times, each under a new leader');

    const logs = [...outputs.map((output) => output()), ...alarms, limited.text, (await home.must(['logs'])).text].join(
      '\n',
    );
    for (const event of ['domain.failed', 'domain.issued', 'domain.pointed']) assert.ok(logs.includes(event), event);
    assert.ok(!logs.includes(providers.token), 'a log contains the token');
    const disks = home.machines.flatMap(({ host }) => host.directories);
    assert.throws(() => execFileSync('grep', ['-rqF', providers.token, ...disks]), { status: 1 });
    ok(`the token is in none of ${logs.split('\n').length} lines of debug logs and alarms, and on no disk`);
    process.stdout.write(`${passed} passed, 0 failed\n`);
  } catch (error) {
    home.note(`${JSON.stringify((await status()).domain)}\n${alarms.join('\n')}\n${internet.log.slice(-3000)}`);
    for (const output of outputs)
      home.note(
        output()
          .split('\n')
          .filter((line) => /domain\.|duty\.failed|raft\.role-changed|offshore:/.test(line))
          .join('\n'),
      );
    throw Object.assign(error as Error, { details: home.transcript.join('\n') });
  } finally {
    await browser.close();
    await internet.close();
    await home.close();
  }
});

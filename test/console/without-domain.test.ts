// A cluster without a domain: Chromium trusts the CA that the console offers, and links say that they work only at home.

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { requireProgram, skipIf } from '../support/skip.ts';
import { BrowserTab, launch, missingBrowser } from './browser.ts';

let cluster: LiveCluster;
let anna: ShellUser;

const remedy = 'offshore domain set NAME --public';
const setGateway = (url: string) => cluster.must(['config', 'set', 'gateway', url]);

async function withBrowser(use: (browser: Browser) => Promise<unknown>, home?: string): Promise<void> {
  const { HOME = '' } = process.env;
  // Chromium reads its certificates from the home directory.
  process.env['HOME'] = home ?? HOME;
  const browser = await launch().finally(() => Object.assign(process.env, { HOME }));
  await use(browser).finally(() => browser.close());
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 0, gateways: 1, shell: 'in-process' });
  anna = await ShellUser.add(cluster, 'anna');
  await anna.script('mkdir /home/anna/Photos');
});

test.after(() => cluster?.down());

test('the login page leads to the CA, and Chromium that has installed it does not warn, even after a rotation', async () => {
  skipIf(missingBrowser);
  requireProgram('certutil');
  const url = cluster.url('gateway-1').replace('http:', 'https:');
  const [file, home] = [cluster.path('offshore-ca.crt'), cluster.path('laptop')];
  await withBrowser(async (browser) => {
    assert.match(await (await browser.newPage()).goto(url).then(String, String), 'ERR_CERT_AUTHORITY_INVALID');
    const tab = await BrowserTab.open(browser, url, { ignoreHTTPSErrors: true });
    const { page } = tab;
    await page.goto('/');
    await page.getByText('Why did my browser warn me?').click();
    await page.getByRole('link', { name: 'Stop the warning on this device' }).click();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByText('Download the cert').first().click(),
    ]);
    await download.saveAs(file);
    assert.is(download.suggestedFilename(), 'offshore-ca.crt');
    await tab.waitForText(new X509Certificate(readFileSync(file)).fingerprint256);
    const systems = ['Windows', 'macOS', 'iPhone and iPad', 'Android', 'Linux', 'Firefox'];
    assert.equal(await page.locator('summary').allTextContents(), systems);
    await tab.close();
  });
  mkdirSync(`${home}/.pki/nssdb`, { recursive: true });
  execFileSync('certutil', ['-d', `sql:${home}/.pki/nssdb`, '-N', '--empty-password']);
  execFileSync('certutil', ['-d', `sql:${home}/.pki/nssdb`, '-A', '-t', 'C,,', '-n', 'offshore', '-i', file]);

  await cluster.must(['secret', 'rotate']);
  await cluster.cluster('stop', 'gateway-1');
  await cluster.cluster('start', 'gateway-1');

  await withBrowser(async (browser) => {
    const page = await browser.newPage();
    // The gateway may still present the certificate of the old secret.
    while ((await (await page.goto(url))?.securityDetails())?.issuer !== '2') await page.goto('about:blank');
  }, home);
});

test('the shell says on standard error and in --json that a link works only at home', async () => {
  await setGateway('https://192.168.1.20:7200');
  for (const line of ['share /home/anna/Photos', 'console']) {
    const { stdout, stderr } = await anna.must(line.split(' '));
    assert.match(stdout, /^https:\S+\n$/, line);
    assert.match(stderr, new RegExp(`works only at home.*\n.*docs/anywhere.md.*${remedy}`), line);
    assert.is(JSON.parse((await anna.must([...line.split(' '), '--json'])).stdout).reach, 'network', line);
  }
  assert.match((await cluster.must(['user', 'add', 'ben'])).stderr, 'works only at home');

  await setGateway('https://192.0.2.1');
  assert.not.match((await anna.must(['share', '/home/anna/Photos'])).stderr, 'only');
});

test('a name is looked up, and a resolver that never responds causes no warning', async () => {
  await setGateway('https://smith.dedyn.io');
  const reachWith = async (lookup: string): Promise<string> => {
    writeFileSync(cluster.path('resolver.cjs'), `require('node:dns/promises').lookup = ${lookup};`);
    const env = { ...anna.env, NODE_OPTIONS: `--require ${cluster.path('resolver.cjs')}` };
    return JSON.parse((await cluster.start(['share', '--json', '/home/anna/Photos'], { env }).done).stdout).reach;
  };

  const reaches = [
    await reachWith("async () => [{ address: '192.168.1.20' }]"),
    await reachWith('() => new Promise(() => {})'),
  ];

  await setGateway('https://192.0.2.1');
  assert.equal(reaches, ['network', 'anywhere']);
});

test("the console's list and dialog of links say so too, and Connect an app leads to the CA", async () => {
  skipIf(missingBrowser);
  await setGateway('https://nas.local:7200');
  await withBrowser(async (browser) => {
    const tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(anna);
    await tab.navigate('/links');
    await tab.waitForText('Each link works only at home');
    await tab.button('Copy link').first().click();
    await tab.page
      .locator('dialog')
      .getByText(/This link works only at home.*domain set NAME --public/)
      .waitFor();
    await tab.navigate('/connect');
    await tab.page.getByRole('link', { name: 'Trust this cluster' }).click();
    await tab.waitForText('SHA-256 fingerprint');
    await tab.close();
  });
});

test.run();

// `npm run prove -- first-day` follows the manual from an empty machine to a phone, a guest and a laptop outside the
// home. No program runs as root, and the outside browser trusts only the mock certificate authority.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import { system } from '../../bad-days/host.ts';
import { pause } from '../../cluster/live-cluster.ts';
import { BrowserTab, launch, phone as phoneOptions } from '../../console/browser.ts';
import { paintPhotos } from '../../console/sample.ts';
import { MockInternet } from '../../domain/mock-internet.ts';
import { createOwner, openLoginLink, saveSecret, takeLink } from '../../serve/console-steps.ts';
import { codeOf } from '../../support/authenticator-app.ts';
import { pathOfProgram } from '../../support/installed.ts';
import { toldOptions } from '../../support/told-options.ts';
import { UnprivilegedUser } from '../../support/unprivileged-user.ts';
import { inIsolatedNetwork } from '../../three-pcs/isolated-network.ts';
import { readBlocks } from '../../three-pcs/page-blocks.ts';
import { createInternet, homeAddress, inLaptop, publicAddress, publicName, World } from '../world.ts';

toldOptions({ name: 'first-day', about: 'From nothing to a phone and a laptop outside the home. Requires root.' }, {});

const name = 'smith.dedyn.io';
const url = `https://${name}:7200`;
const password = 'correct horse';
const ok = (line: string): boolean => process.stdout.write(`ok ${line}\n`);

/** The router forwards port 7200, and drops all else but DNS. */
async function connectHome(directory: string): Promise<MockInternet> {
  createInternet(directory);
  new World(directory).setDirectRoute('dropped', '7200');
  system('nft', 'insert rule ip home receive udp dport 53 accept; insert rule ip home send udp sport 53 accept');
  writeFileSync(`${directory}/resolv.conf`, `nameserver ${publicAddress}\n`);
  system('mount', '--bind', `${directory}/resolv.conf`, '/etc/resolv.conf');
  const internet = await MockInternet.start({ address: publicAddress, dnsPort: 53 });
  internet.providers.routerAddress = publicAddress;
  return internet;
}

/** Returns the setup link. The process ends with the namespaces. */
async function startServer(server: UnprivilegedUser, { variables }: MockInternet): Promise<string> {
  const NODE_EXTRA_CA_CERTS = `${server.home}/ca.pem`;
  writeFileSync(NODE_EXTRA_CA_CERTS, readFileSync(variables['NODE_EXTRA_CA_CERTS'] ?? ''));
  const { stdout } = await server.bash(
    `set -e; offshore serve --address ${homeAddress} ~/offshore </dev/null >log 2>&1 &
until grep 'setup#' log || ! kill -0 $!; do sleep 0.2; done`,
    { ...variables, NODE_EXTRA_CA_CERTS },
  );
  return stdout.trim() || assert.fail(readFileSync(`${server.home}/log`, 'utf8'));
}

/** At home, where the owner continues past the warning once. Returns the key of her second factor. */
async function setUp(owner: BrowserTab, link: string, token: string, directory: string): Promise<string> {
  await openLoginLink(owner, link);
  await saveSecret(owner, `${directory}/secret`);
  await createOwner(owner, 'Anna Berg', password);
  await owner.button('Set up a domain').click();
  await owner.fill({ Name: name, Token: token });
  await owner.page.getByLabel(/Point the name at my router/).check();
  await owner.button('Get a certificate').click();
  await owner.page.getByRole('link', { name, exact: true }).waitFor();
  await owner.navigate('/account');
  await owner.button('Turn on').click();
  const secret = await owner.page.locator('dialog pre').innerText();
  await owner.fill({ 'Code from the app': codeOf(secret) });
  await owner.pressKeys('Enter');
  await owner.waitForText('Save your recovery codes');
  return secret;
}

function launchOutside(directory: string, internet: MockInternet): Promise<Browser> {
  const executablePath = `${directory}/chromium`;
  const script = `#!/bin/sh\nexec ${inLaptop.join(' ')} ${pathOfProgram('chromium')} "$@"`;
  writeFileSync(executablePath, script, { mode: 0o755 });
  const env = { PATH: process.env['PATH'] ?? '', HOME: internet.browserHome() };
  return chromium.launch({ executablePath, env, args: ['--disable-gpu', '--disable-quic', '--no-proxy-server'] });
}

/** Returns a guest's link to the photo's folder. */
async function sharePhoto(phone: BrowserTab, secret: string, photo: string): Promise<string> {
  await phone.page.goto('/');
  await phone.fill({ Username: 'anna', Password: password });
  await phone.button('Log in').tap();
  await phone.fill({ 'Code from your authenticator app, or a recovery code': codeOf(secret, 1) });
  await phone.button('Log in').tap();
  const [chooser] = await Promise.all([phone.page.waitForEvent('filechooser'), phone.button('Upload').tap()]);
  await chooser.setFiles(photo);
  await phone.waitForText('Uploaded 1 file');
  await phone.choose(/^Actions for IMG/, 'Share');
  await phone.button('Create link').tap();
  await phone.page.locator('dialog pre').waitFor();
  assert.doesNotMatch(await phone.page.locator('dialog').innerText(), /works only|only works|on this machine only/);
  return takeLink(phone);
}

async function useLaptop(laptop: UnprivilegedUser, browser: BrowserTab): Promise<void> {
  const page = readFileSync('docs/anywhere.md', 'utf8').replaceAll(`https://${publicName}`, url);
  const [BROWSER, opened] = [`${laptop.home}/open`, `${laptop.home}/opened`];
  writeFileSync(BROWSER, `#!/bin/sh\necho "$1" >${opened}.new; mv ${opened}.new ${opened}`, { mode: 0o755 });
  for (const { commands, expected } of readBlocks(page).filter(({ machines }) => machines.includes('laptop'))) {
    const running = laptop.bash(`set -euo pipefail; ${commands}`, { BROWSER });
    if (commands.includes('offshore login')) {
      while (!existsSync(opened)) assert.equal(await Promise.race([running, pause(50)]), undefined);
      await browser.page.goto(readFileSync(opened, 'utf8').trim());
      await browser.button('Connect').tap();
    }
    const { code, stdout, stderr } = await running;
    assert.equal(code, 0, `${commands}\n${stdout}${stderr}`);
    if (expected !== undefined) assert.equal(stdout, expected.text);
  }
  const { code, stderr } = await laptop.bash(`set -e; head -c 50M /dev/urandom >large
offshore put large /home/anna/; offshore get /home/anna/large copy; cmp large copy
! curl -s --max-time 2 http://${homeAddress}:7001/healthz`);
  assert.equal(code, 0, stderr);
}

await inIsolatedNetwork(async (directory) => {
  const internet = await connectHome(directory);
  for (const each of ['server', 'laptop']) mkdirSync(`${directory}/${each}`);
  const server = await UnprivilegedUser.start(`${directory}/server`);
  const laptop = await UnprivilegedUser.start(`${directory}/laptop`, inLaptop);
  const [atHome, outside] = [await launch('192.168.1.*'), await launchOutside(directory, internet)];
  try {
    const owner = await BrowserTab.open(atHome, `https://${homeAddress}:7200`, { ignoreHTTPSErrors: true });
    const secret = await setUp(owner, await startServer(server, internet), internet.providers.token, directory);
    await owner.close();
    ok(`an ordinary user's serve has an administrator with a second factor, and the name ${name}`);

    await assert.rejects((await outside.newPage()).goto(`https://${publicAddress}:7200`), /ERR_CERT_/);
    ok('outside, Chromium warns about the bare address');

    await paintPhotos(atHome, directory, 1, 800);
    const phone = await BrowserTab.open(outside, url, phoneOptions);
    const link = await sharePhoto(phone, secret, `${directory}/IMG_2041.jpg`);
    ok(`a phone outside logs in at ${url} without a warning, uploads a photo and shares it`);

    const guest = await BrowserTab.open(outside, url, phoneOptions);
    assert.ok(link.startsWith(`${url}/shared/`), link);
    const response = await guest.page.goto(link);
    assert.deepEqual(await response?.body(), readFileSync(`${directory}/IMG_2041.jpg`));
    ok("a guest's phone outside opens the link without a warning");

    await useLaptop(laptop, phone);
    await phone.close();
    ok("an ordinary user's laptop outside logs in through the browser, copies and mounts");
    process.stdout.write('5 passed, 0 failed\n');
  } catch (error) {
    const pages = [atHome, outside].flatMap((each) => each.contexts()).flatMap((context) => context.pages());
    const texts = await Promise.all(pages.map((page) => page.innerText('body')));
    const log = readFileSync(`${server.home}/log`, 'utf8').slice(-2000);
    throw Object.assign(error as Error, { details: [...texts, log].join('\n---\n') });
  } finally {
    await Promise.all([atHome.close(), outside.close(), internet.close()]);
  }
});

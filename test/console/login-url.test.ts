// `offshore login URL` with Chromium as the user's browser.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { browserCommand } from '../../src/roles/shell/browser-login.ts';
import { ShellUser } from '../access/shell-user.ts';
import { executable, LiveCluster, pause } from '../cluster/live-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { BrowserTab, launch, missingBrowser, phone } from './browser.ts';

let cluster: LiveCluster;
let browser: Browser;
let anna: ShellUser;

/** Starts the command with its input open, as on a terminal. `url` is the link that it prints. */
async function startLogin(machine: string, variables: Readonly<Record<string, string>>) {
  const laptop = new ShellUser(cluster, machine);
  const args = [executable, 'login', '--name', machine, cluster.url('gateway-1')];
  const child = spawn(process.execPath, args, {
    env: { ...process.env, SSH_CONNECTION: '', DISPLAY: '', ...laptop.env, ...variables },
  });
  let text = '';
  child.stderr.on('data', (part) => (text += part));
  const done = once(child, 'close').then(([code]) => assert.is(code, 0, text));
  while (!/#\S+\n/.test(text)) await Promise.race([done, pause(20)]);
  return { laptop, child, done, url: /http\S+/.exec(text)?.[0] ?? '' };
}

test('each system opens the browser with its own program, and without a shell', () => {
  const url = 'https://a.test/connect#port=1&state=2';
  assert.equal(browserCommand(url, {}, 'linux'), ['xdg-open', url]);
  assert.equal(browserCommand(url, {}, 'darwin'), ['open', url]);
  assert.equal(browserCommand(url, {}, 'win32'), ['rundll32', 'url.dll,FileProtocolHandler', url]);
});

skipGroupIf(missingBrowser, () => {
  test.before(async () => {
    [cluster, browser] = await Promise.all([
      LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '256M', shell: 'in-process' }),
      launch(),
    ]);
    anna = await ShellUser.add(cluster, 'anna');
  });

  test.after(async () => {
    await Promise.all([browser?.close(), cluster?.down()]);
  });

  test('a person logs in, approves, and the command has a key; a wrong state does not get that far', async () => {
    const opened = cluster.path('opened');
    writeFileSync(cluster.path('browser'), `#!/bin/sh\necho "$1" >${opened}.new && mv ${opened}.new ${opened}`, {
      mode: 0o755,
    });
    const { laptop, child, done, url } = await startLogin('<b>laptop', { BROWSER: cluster.path('browser') });
    while (!existsSync(opened)) await pause(20);
    assert.is(readFileSync(opened, 'utf8'), `${url}\n`);
    const tab = await BrowserTab.open(browser, cluster.url('gateway-1'), phone);
    await tab.page.goto(url.replace(/state=[^&]{4}/, 'state=AAAA'));
    await tab.page.getByText('Log in with a link').click();
    await tab.fill({ 'Login link': (await anna.must(['console'])).stdout.trim() });
    await tab.button('Use link').click();
    await tab.button('Connect').click();
    await tab.waitForText('This is not the login that the command is waiting for');
    assert.is(child.exitCode, null);
    assert.not.match((await anna.must(['key', 'ls'])).stdout, 'laptop');

    await tab.page.goto(url);
    await tab.page.getByRole('heading', { name: 'Connect <b>laptop?' }).waitFor();
    assert.equal(await tab.accessibilityViolations(), []);
    await tab.button('Connect').click();
    await tab.waitForText('You are logged in');
    await done;
    assert.is((await laptop.must(['whoami'])).stdout, 'anna\n');
    assert.match((await anna.must(['key', 'ls'])).stdout, '<b>laptop');
    await tab.close();
  });

  test('over SSH the page shows an invitation to paste, also if the link has a port that is no number', async () => {
    const { laptop, child, done, url } = await startLogin('server', { SSH_CONNECTION: 'yes', BROWSER: 'false' });
    assert.not.match(url, 'port=');
    const tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'), phone)).logIn(anna);
    await tab.page.goto(`${url}&port=80@127.0.0.2`);
    await tab.button('Connect').click();
    child.stdin.write(`${await tab.page.locator('pre').innerText()}\n`);
    assert.equal(await tab.accessibilityViolations(), []);
    await done;
    assert.is((await laptop.must(['whoami'])).stdout, 'anna\n');
    await tab.button('Done').click();
    await tab.page.getByRole('navigation', { name: 'Main' }).waitFor();
    await tab.close();
  });
});

test.run();

// Runs the console in Chromium under a sub-path of a reverse proxy, and checks its messages for rejected operations,
// risky changes and failures.

import { rename } from 'node:fs/promises';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster, pause, writeRandomFile } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { skipGroupIf } from '../support/skip.ts';
import { launch, BrowserTab, missingBrowser } from './browser.ts';
import { writeDatedFile } from './sample.ts';

let cluster: LiveCluster;
let browser: Browser;
let proxy: Server;
let anna: ShellUser;
let tab: BrowserTab;
let origin: string;

/** Deliberately the same as one of the console's own routes. */
const base = '/files';
/** URLs that were requested outside the base path. */
const escapedRequests: string[] = [];

function startProxy(gateway: string): Promise<Server> {
  const server = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming;
    if (!url.startsWith(`${base}/`)) {
      escapedRequests.push(url);
      return void outgoing.writeHead(404).end();
    }
    const upstream = request(gateway, { method, headers, path: url.slice(base.length) }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    outgoing.on('close', () => upstream.destroy());
    incoming.pipe(upstream.on('error', () => outgoing.destroy()));
  });
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
}

const clickLink = (name: string): Promise<void> => tab.page.getByRole('link', { name, exact: true }).first().click();
const clickInDialog = (name: string): Promise<void> => tab.button(name, tab.page.getByRole('dialog')).click();

/** Waits until the status line at the bottom matches `text`, and returns the whole line. */
function noticeWith(text: string | RegExp): Promise<string> {
  return tab.page.locator('footer [role=status] .line > span').filter({ hasText: text }).innerText();
}

async function openLoginLink(link: string): Promise<void> {
  await tab.page.goto('about:blank');
  await tab.page.goto(link);
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, gateways: 1, capacity: '512M', shell: 'in-process' });
  proxy = await startProxy(cluster.url('gateway-1'));
  origin = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await cluster.must(['config', 'set', 'gateway', origin + base]);
  anna = await ShellUser.add(cluster, 'anna', '--group', 'operators');
  // The gateway reloads its settings only every few seconds.
  while (!(await new DavUser(origin).request('GET', `${base}/`)).text.includes(`${base}/assets/`)) await pause(250);
});

test.after(async () => {
  await browser?.close();
  proxy?.closeAllConnections();
  proxy?.close();
  await cluster?.down();
});

test('WebDAV listings, moves and locks use URLs that include the sub-path', async () => {
  const user = new DavUser(origin, (await DavUser.withKey(cluster, '--user', 'anna')).key);
  const folder = `${base}/dav/home/anna/dav`;
  await user.expectStatus(201, 'MKCOL', folder);
  const token = await user.lock(201, `${folder}/a`);
  assert.match((await user.expectStatus(423, 'PUT', `${folder}/a`)).text, `<D:href>${folder}/a<`);
  await user.expectStatus(201, 'MOVE', `${folder}/a`, {
    destination: `${origin}${folder}/b`,
    if: `<${origin}${folder}/a> (${token})`,
  });
  assert.equal(await user.list(folder), [`${folder}/`, `${folder}/b`]);
  assert.equal(await user.list(`${base}/`), [`${base}/`, `${base}/dav/`, `${base}/past/`]);
  assert.equal(await user.list(`${base}/past/`), [`${base}/past/`]);
});

function declareBrowserTests(): void {
  test('opening a used login link again offers to continue the session', async () => {
    browser = await launch();
    tab = await BrowserTab.open(browser, origin);
    const link = (await anna.must(['console'])).stdout.trim();
    await openLoginLink(link);
    await tab.button('Log in as anna').click();
    await tab.row('dav').waitFor();
    await openLoginLink(link);
    await tab.button('Continue as anna').waitFor();
    assert.equal(await tab.accessibilityViolations(), []);
    await tab.button('Continue as anna').click();
    await tab.row('dav').waitFor();
  });

  test('uploading, previewing, sharing and reloading work under a sub-path, and the page shows where a small file is stored', async () => {
    const { page } = tab;
    writeDatedFile(cluster.path('notes.md'), `[onward](dav)\n\n${'word '.repeat(6000)}`, 0);
    await tab.drop(cluster.path('notes.md'));
    await tab.waitForText('Uploaded 1 file');
    await clickLink('notes.md');
    await page.reload();
    await tab.waitForText(/^Stored on (?!the trackers)/);
    assert.is(await page.getByRole('link', { name: 'onward' }).getAttribute('href'), `${base}/browse/home/anna/dav`);
    await tab.button('Share').click();
    await tab.button('Create link').click();
    assert.match(await page.locator('dialog pre').innerText(), `${origin}${base}/shared/`);
    await clickInDialog('Close');
    await clickLink('Back to the folder');
    await tab.choose('Account of anna', 'Connect an app');
    await tab.button('Create key').click();
    await tab.waitForText(`${origin}${base}/dav/home/anna`);
  });

  test('a failed restore shows the reason, and does not offer Undo', async () => {
    await anna.script('cd /home/anna; mv notes.md dav; rm dav/notes.md');
    await cluster.must(['quota', 'set', '--space', '1K', '/home/anna/dav']);
    await clickLink('Trash');
    await tab.button('Restore', tab.row('notes.md')).click();
    await tab.waitForText(/Could not restore “notes.md”.*quota/i);
    assert.is(await tab.button('Undo').count(), 0);
  });

  test('replacing a file counts only the difference in size against a quota', async () => {
    await anna.must(['mkdir', '/home/anna/tight']);
    await cluster.must(['quota', 'set', '--space', '100K', '/home/anna/tight']);
    await anna.must(['put', '-', '/home/anna/tight/report'], { stdin: 'a'.repeat(80_000) });
    await tab.page.goto(`${base}/browse/home/anna/tight`);
    const replaceWith = async (bytes: number): Promise<string> => {
      writeDatedFile(cluster.path('report'), 'b'.repeat(bytes), 0);
      await tab.drop(cluster.path('report'));
      await clickInDialog('Replace');
      return noticeWith(/uploaded/i);
    };
    assert.is(await replaceWith(90_000), 'Uploaded 1 file to “tight”.');
    assert.match(await replaceWith(120_000), 'Not enough space for 30 KB');
  });

  test('a resumed upload is not rejected because of the space that its own pieces use', async () => {
    const { page } = tab;
    await writeRandomFile(cluster.path('film'), 9 * 2 ** 20);
    await page.goto(`${base}/browse/home/anna`);
    await page.route('**/api/publish', (route) => route.abort());
    await tab.drop(cluster.path('film'));
    await tab.waitForText('waiting for the gateway');
    await page.reload();
    await page.unroute('**/api/publish');
    // Simulate disks that the uploaded pieces have filled.
    await page.route('**/api/room', (route) =>
      route.fulfill({
        contentType: 'application/x-ndjson',
        body: '{"item":{"usedBytes":0,"freeBytes":1000}}\n{"end":true}\n',
      }),
    );
    await tab.drop(cluster.path('film'));
    const resumed = await noticeWith(/uploaded/i);
    writeDatedFile(cluster.path('new'), 'n'.repeat(2000), 0);
    await tab.button('Dismiss').click();
    await tab.drop(cluster.path('new'));
    const fresh = await noticeWith(/uploaded/i);
    await page.unroute('**/api/room');
    assert.is(resumed, 'Uploaded 1 file to “My files”.');
    assert.match(fresh, 'Not enough space');
  });

  test('an undo that reverts only some changes is reported as partial', async () => {
    // A smaller operation would be undone atomically, in one transaction.
    const count = limits.togetherOperationsMax + 1;
    for (let at = 0; at < count; at += 1) writeDatedFile(cluster.path(`many/${at}`), '', 0);
    await tab.drop(cluster.path('many'));
    await tab.waitForText(`Uploaded ${count} files`);
    await anna.script('echo changed | put -f - /home/anna/many/7');
    await tab.button('Undo').click();
    const notice = await noticeWith(/undone/i);
    assert.match(notice, 'Some changes could not be undone. 7: ', notice);
    const remaining = (await anna.script('ls /home/anna/many')).trim().split('\n');
    assert.ok(remaining.includes('7') && remaining.length < count, remaining.join(' '));
  });

  test('shortening the retention of history warns about what would be deleted', async () => {
    await openLoginLink((await cluster.must(['console'])).stdout.trim());
    await tab.button('Log in as root').click();
    await clickLink('Settings');
    await tab.page.getByText('Advanced').click();
    await tab.button('Change history-age').click();
    await tab.page.getByLabel(/Default:/).fill('0');
    await clickInDialog('Save');
    await tab.waitForText(/This deletes .*removed file.* permanently/);
    await clickInDialog('Cancel');
  });

  test('a user whose invitation fails is reported as added, without a login link', async () => {
    const { page } = tab;
    await clickLink('People');
    await page.route('**/api/invite', (route) => route.abort(), { times: 1 });
    await tab.button('Invite a person').click();
    await tab.fill({ 'Full name': 'Carl' });
    await clickInDialog('Invite');
    await tab.waitForText('The gateway is not responding');
    assert.is(await page.getByRole('dialog').count(), 0, 'the form must not offer to add the user again');
    assert.match(await noticeWith('carl'), 'carl was added, but has no login link yet');
    await tab.row('carl').waitFor();
  });

  test('a seeder change that has no effect is not reported as done', async () => {
    await clickLink('Machines');
    await tab.choose('More actions for seeder-1', 'Start maintenance');
    await tab.waitForText('No data will be moved.');
    // Another administrator makes the same change first.
    await cluster.must(['seeder', 'maintenance', '--yes', 'seeder-1', 'on']);
    await clickInDialog('Start maintenance');
    const notice = await noticeWith(/Done|nothing/);
    await cluster.must(['seeder', 'maintenance', '--yes', 'seeder-1', 'off']);
    assert.is(notice, 'There was nothing to change.');
  });

  test('a seeder whose disk was swapped can be replaced from the overview', async () => {
    await clickLink('Overview');
    await cluster.cluster('kill', 'seeder-2');
    await rename(`${cluster.dir}/seeder-2`, cluster.path('old-disk'));
    await cluster.cluster('start', 'seeder-2');
    await tab.waitForText('seeder-2 has an empty disk');
    assert.is(await tab.page.getByText('is not responding').count(), 0);
    assert.equal(await tab.accessibilityViolations(), []);
    await tab.button('Replace seeder-2').click();
    await clickInDialog('Replace seeder-2');
    await tab.waitForText('All files are safe, even if 2 disks fail.');
  });

  test('with two of three seeders down, the banner warns that new files cannot be stored', async () => {
    await cluster.cluster('kill', 'seeder-1', 'seeder-3');
    const banner = tab.page.locator('.status-bar');
    // Wait and read in one call, because a status update could change the banner between two calls.
    const text = await banner
      .filter({ hasText: 'seeder-1 and seeder-3 are not responding' })
      .innerText()
      .catch(() => banner.innerText());
    for (const part of ['seeder-1 and seeder-3 are not responding', 'New files cannot be stored'])
      assert.match(text, part, `The banner says: ${text}`);
    await tab.close();
    assert.equal(escapedRequests, []);
  });
}

skipGroupIf(missingBrowser, declareBrowserTests);

test.run();

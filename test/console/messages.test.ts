// The console in Chromium behind a proxy at a sub-path, and what it tells its user when something is refused, risky or broken.

import { rename } from 'node:fs/promises';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { Person } from '../access/people.ts';
import { LiveCluster, writeRandomFile } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { skipGroupIf } from '../support/skip.ts';
import { launch, Window, missingBrowser } from './browser.ts';
import { save } from './sample.ts';

let cluster: LiveCluster;
let browser: Browser;
let proxy: Server;
let anna: Person;
let window: Window;
let origin: string;

/** Also the name of one of the console's own routes. */
const base = '/files';
/** Requests that left the base path. */
const strays: string[] = [];

function startProxy(gateway: string): Promise<Server> {
  const server = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming;
    if (!url.startsWith(`${base}/`)) {
      strays.push(url);
      return void outgoing.writeHead(404).end();
    }
    const onward = request(gateway, { method, headers, path: url.slice(base.length) }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    outgoing.on('close', () => onward.destroy());
    incoming.pipe(onward.on('error', () => outgoing.destroy()));
  });
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
}

const follow = (name: string): Promise<void> => window.page.getByRole('link', { name, exact: true }).first().click();
const inDialog = (name: string): Promise<void> => window.button(name, window.page.getByRole('dialog')).click();

/** The line at the bottom, once it says something that matches. */
function noticeWith(text: string | RegExp): Promise<string> {
  return window.page.locator('footer [role=status] .line > span').filter({ hasText: text }).innerText();
}

async function openLoginLink(link: string): Promise<void> {
  await window.page.goto('about:blank');
  await window.page.goto(link);
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, gateways: 1, capacity: '512M' });
  proxy = await startProxy(cluster.url('gateway-1'));
  origin = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await cluster.must(['config', 'set', 'gateway', origin + base]);
  anna = await Person.add(cluster, 'anna');
  // The gateway reads its settings every few seconds.
  while (!(await new DavUser(origin).ask('GET', `${base}/`)).text.includes(`${base}/assets/`)) await anna.run(['ls']);
});

test.after(async () => {
  await browser?.close();
  proxy?.closeAllConnections();
  proxy?.close();
  await cluster?.down();
});

test('below a sub-path WebDAV lists, moves and locks by URLs that have it', async () => {
  const user = new DavUser(origin, (await DavUser.withKey(cluster, '--user', 'anna')).key);
  const folder = `${base}/dav/home/anna/dav`;
  await user.gets(201, 'MKCOL', folder);
  const token = await user.lock(201, `${folder}/a`);
  assert.match((await user.gets(423, 'PUT', `${folder}/a`)).text, `<D:href>${folder}/a<`);
  await user.gets(201, 'MOVE', `${folder}/a`, {
    destination: `${origin}${folder}/b`,
    if: `<${origin}${folder}/a> (${token})`,
  });
  assert.equal(await user.list(folder), [`${folder}/`, `${folder}/b`]);
  assert.equal(await user.list(`${base}/`), [`${base}/`, `${base}/dav/`, `${base}/past/`]);
  assert.equal(await user.list(`${base}/past/`), [`${base}/past/`]);
});

function pages(): void {
  test('a login link that is opened again leads on to the files', async () => {
    browser = await launch();
    window = await Window.open(browser, origin);
    const link = (await anna.must(['console'])).stdout.trim();
    await openLoginLink(link);
    await window.button('Log in as anna').click();
    await window.row('dav').waitFor();
    await openLoginLink(link);
    await window.button('Continue as anna').waitFor();
    assert.equal(await window.barriers(), []);
    await window.button('Continue as anna').click();
    await window.row('dav').waitFor();
  });

  test('below a sub-path the page uploads, shows, shares and reloads, and says where a small file is stored', async () => {
    const { page } = window;
    save(cluster.path('notes.md'), `[onward](dav)\n\n${'word '.repeat(6000)}`, 0);
    await window.drop(cluster.path('notes.md'));
    await window.sees('Uploaded 1 file');
    await follow('notes.md');
    await page.reload();
    await window.sees(/^Stored on/);
    assert.is(await page.getByRole('link', { name: 'onward' }).getAttribute('href'), `${base}/browse/home/anna/dav`);
    await window.button('Share').click();
    await window.button('Make a link').click();
    assert.match(await page.locator('dialog pre').innerText(), `${origin}${base}/shared/`);
    await inDialog('Close');
    await window.button('anna').click();
    await follow('Connect a program');
    await window.button('Make a key').click();
    await window.sees(`${origin}${base}/dav/home/anna`);
  });

  test('a refused restore says why, and offers no Undo', async () => {
    await anna.script('cd /home/anna; mv notes.md dav; rm dav/notes.md');
    await cluster.must(['quota', 'set', '--space', '1K', '/home/anna/dav']);
    await follow('Trash');
    await window.button('Put back', window.row('notes.md')).click();
    await window.sees(/Could not put back “notes.md”.*quota/i);
    assert.is(await window.button('Undo').count(), 0);
  });

  test('a file that replaces another one needs only the difference under a quota', async () => {
    await anna.must(['mkdir', '/home/anna/tight']);
    await cluster.must(['quota', 'set', '--space', '100K', '/home/anna/tight']);
    await anna.must(['put', '-', '/home/anna/tight/report'], { stdin: 'a'.repeat(80_000) });
    await window.page.goto(`${base}/browse/home/anna/tight`);
    const replaceWith = async (bytes: number): Promise<string> => {
      save(cluster.path('report'), 'b'.repeat(bytes), 0);
      await window.drop(cluster.path('report'));
      await inDialog('Replace');
      return noticeWith(/uploaded/i);
    };
    assert.is(await replaceWith(90_000), 'Uploaded 1 file to “tight”.');
    assert.match(await replaceWith(120_000), '30 KB do not fit');
  });

  test('a resumed upload is not refused for the space that its own pieces take', async () => {
    const { page } = window;
    await writeRandomFile(cluster.path('film'), 9 * 2 ** 20);
    await page.goto(`${base}/browse/home/anna`);
    await page.route('**/api/publish', (route) => route.abort());
    await window.drop(cluster.path('film'));
    await window.sees('waiting for the gateway');
    await page.reload();
    await page.unroute('**/api/publish');
    // As if the pieces had filled the disks.
    await page.route('**/api/room', (route) =>
      route.fulfill({
        contentType: 'application/x-ndjson',
        body: '{"item":{"usedBytes":0,"freeBytes":1000}}\n{"end":true}\n',
      }),
    );
    await window.drop(cluster.path('film'));
    const resumed = await noticeWith(/uploaded/i);
    save(cluster.path('new'), 'n'.repeat(2000), 0);
    await window.button('Hide this line').click();
    await window.drop(cluster.path('new'));
    const fresh = await noticeWith(/uploaded/i);
    await page.unroute('**/api/room');
    assert.is(resumed, 'Uploaded 1 file to “anna”.');
    assert.match(fresh, 'do not fit');
  });

  test('an undo that takes back only some of the changes says so', async () => {
    // A smaller operation is undone in one transaction.
    const count = limits.togetherOperationsMax + 1;
    for (let at = 0; at < count; at += 1) save(cluster.path(`many/${at}`), '', 0);
    await window.drop(cluster.path('many'));
    await window.sees(`Uploaded ${count} files`);
    await anna.script('echo changed | put -f - /home/anna/many/7');
    await window.button('Undo').click();
    const said = await noticeWith(/undone/i);
    assert.match(said, 'Only a part was undone. 7: ', said);
    const left = (await anna.script('ls /home/anna/many')).trim().split('\n');
    assert.ok(left.includes('7') && left.length < count, left.join(' '));
  });

  test('shortening the history says what it would delete', async () => {
    await openLoginLink((await cluster.must(['console'])).stdout.trim());
    await window.button('Log in as root').click();
    await follow('Cluster');
    await follow('Settings');
    await window.button('Change history-age').click();
    await window.page.getByLabel(/Usually/).fill('0');
    await inDialog('Go on');
    await window.sees(/This deletes .*removed file.* permanently/);
    await inDialog('Cancel');
  });

  test('a user whose invitation fails is reported as added, without a login link', async () => {
    const { page } = window;
    await follow('People and keys');
    await page.route('**/api/invite', (route) => route.abort(), { times: 1 });
    await window.button('Add a person').click();
    await page.getByLabel('Name', { exact: true }).fill('carl');
    await inDialog('Add the person');
    await window.sees('The gateway does not answer');
    assert.is(await page.getByRole('dialog').count(), 0, 'the form must not offer to add the user again');
    assert.match(await noticeWith('carl'), 'carl was added, but has no login link yet');
    await window.row('carl').waitFor();
  });

  test('a change of a seeder that changes nothing is not reported as done', async () => {
    await follow('Machines');
    await window.button('Change seeder-1').click();
    await window.page.getByRole('combobox').selectOption({ label: 'Begin maintenance: it will be off for a while' });
    await inDialog('Go on');
    await window.sees('No data moves.');
    // Another administrator is faster.
    await cluster.must(['seeder', 'maintenance', '--yes', 'seeder-1', 'on']);
    await inDialog('Begin maintenance');
    const said = await noticeWith(/Done|nothing/);
    await cluster.must(['seeder', 'maintenance', '--yes', 'seeder-1', 'off']);
    assert.is(said, 'There was nothing to change.');
  });

  test('a seeder whose disk was exchanged is replaced from the overview', async () => {
    await follow('Overview');
    await cluster.cluster('kill', 'seeder-2');
    await rename(`${cluster.dir}/seeder-2`, cluster.path('old-disk'));
    await cluster.cluster('start', 'seeder-2');
    await window.sees('seeder-2 has an empty disk');
    assert.is(await window.page.getByText('does not answer').count(), 0);
    assert.equal(await window.barriers(), []);
    await window.button('Replace seeder-2').click();
    await inDialog('Replace seeder-2');
    await window.sees('All files are safe, even if 2 disks fail.');
  });

  test('with two of three seeders down the banner says that nothing can be stored', async () => {
    await cluster.cluster('kill', 'seeder-1', 'seeder-3');
    const banner = window.page.locator('.waterline');
    // One read waits and returns the text: between two reads the banner can change with the next status.
    const text = await banner
      .filter({ hasText: 'seeder-1 and seeder-3 do not answer' })
      .innerText()
      .catch(() => banner.innerText());
    for (const part of ['seeder-1 and seeder-3 do not answer', 'New files cannot be stored'])
      assert.match(text, part, `The banner says: ${text}`);
    await window.close();
    assert.equal(strays, []);
  });
}

skipGroupIf(missingBrowser, pages);

test.run();

// End-to-end tests of common console tasks in Chromium, including while nodes are killed.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { LiveCluster, scaledBytes, writeRandomFile } from '../cluster/live-cluster.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { skipGroupIf } from '../support/skip.ts';
import { lanHost, launch, phone, BrowserTab, missingBrowser } from './browser.ts';
import { paintPhotos, writeDatedFile } from './sample.ts';

let cluster: LiveCluster;
let browser: Browser;
let anna: ShellUser;
let tab: BrowserTab;

const home = '/browse/home/anna';
const countFiles = (): Promise<string> => anna.script("find /home/anna -name 'IMG_*' | wc -l");

/**
 * Lets `allowedRequests` requests to `route` through, and delays the rest until the gateway has been killed. Then
 * restarts the gateway and reloads the page.
 */
async function interruptUpload(
  route: string,
  allowedRequests: number,
  begin: () => Promise<void>,
  progress: RegExp,
): Promise<void> {
  const { page } = tab;
  // Not `page.route`, which copies every request body to this process as base64.
  await page.evaluate(`{
    const send = fetch;
    window.gate = { remaining: ${allowedRequests}, delayed: [] };
    window.fetch = async (url, options) => {
      if (url.includes('${route}') && gate.remaining-- <= 0) await new Promise((resume) => gate.delayed.push(resume));
      return send(url, options);
    };
    undefined;
  }`);
  await begin();
  await tab.waitForText(progress);
  await cluster.cluster('kill', 'gateway-1');
  // The page may still be reading the files of its next request.
  await page.evaluate('gate.remaining = Infinity; gate.delayed.forEach((resume) => resume())');
  await tab.waitForText('waiting for the gateway');
  await tab.waitForText('The gateway is not responding');
  await page.evaluate('gate.remaining = 0');
  await cluster.cluster('start', 'gateway-1');
  await page.reload();
  await tab.waitForText('was interrupted');
}

function declareBrowserTests(): void {
  test.before(async () => {
    // Two trackers are the fewest that can lose their quorum while one of them still responds.
    const options = { trackers: 2, gateways: 1, capacity: '8G', shell: 'in-process' } as const;
    [cluster, browser] = await Promise.all([LiveCluster.up(options), launch()]);
    anna = await ShellUser.add(cluster, 'anna');
    tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(anna);
  });

  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('the upload of a dropped folder of 210 files resumes after a gateway crash and a page reload', async () => {
    // The page sends at most 200 files per request.
    await paintPhotos(browser, cluster.path('Trips'), 10, 160);
    for (let at = 0; at < 200; at += 1)
      writeDatedFile(cluster.path(`Trips/notes/IMG_${at}.txt`), `${at} `.repeat(1000), 9);
    mkdirSync(cluster.path('Trips/empty'));
    await tab.page.goto(home);
    await interruptUpload('/api/files', 1, () => tab.drop(cluster.path('Trips')), /(?<!\d)(?:10|200) of 210 files/);
    await tab.drop(cluster.path('Trips'));
    await tab.waitForText(/Uploaded (?:10|200) files to “My files”\. Skipped (?:10|200) existing files\./);
    await anna.must(['get', '-r', '/home/anna/Trips', 'back']);
    execFileSync('diff', ['-r', cluster.path('Trips'), cluster.path('back')]);
  });

  test('after a reload, only the missing pieces of a large file are uploaded', async () => {
    const bytes = scaledBytes(25);
    const checksum = await writeRandomFile(cluster.path('film.bin'), bytes);
    await interruptUpload('/api/piece?', 2, () => tab.drop(cluster.path('film.bin')), /17 MB of/);
    assert.is((await anna.run(['ls', '/home/anna/film.bin'])).stdout, '');
    const pieces: string[] = [];
    tab.page.on('request', (request) => request.url().includes('/api/piece?') && pieces.push(request.url()));
    await tab.drop(cluster.path('film.bin'));
    await tab.waitForText('Uploaded 1 file');
    assert.is(pieces.length, Math.ceil(bytes / 2 ** 23) - 2);
    assert.is((await anna.script('cat /home/anna/film.bin | sha256sum')).slice(0, 64), checksum);
  });

  test('a deleted folder can be restored with Undo or from the trash', async () => {
    const remove = async (): Promise<void> => {
      await tab.page.getByLabel('Select Trips').check();
      await tab.button('Delete').click();
      await tab.row('Trips').waitFor({ state: 'detached' });
    };
    await remove();
    assert.is(await countFiles(), '0\n');
    await tab.button('Undo').click();
    await remove();
    await tab.page.getByRole('link', { name: 'Trash' }).click();
    await tab.button('Restore', tab.row('Trips')).click();
    await tab.waitForText('Restored “Trips” to “My files”.');
    assert.is(await countFiles(), '210\n');
  });

  test('a folder that another client creates appears without a reload, and a file can be dragged into it', async () => {
    await tab.page.goto(home);
    await tab.row('film.bin').waitFor();
    await anna.must(['mkdir', '/home/anna/Films']);
    await tab.row('Films').waitFor();
    await tab.row('film.bin').dragTo(tab.row('Films'));
    await tab.waitForText('Moved “film.bin” to “Films”.');
    assert.is(await anna.script('ls /home/anna/Films'), 'film.bin\n');
  });

  test("last Tuesday's version of a file can be restored", async () => {
    const daysAgo = (new Date().getUTCDay() + 5) % 7 || 7;
    writeDatedFile(cluster.path('old'), 'the good one', daysAgo);
    writeDatedFile(cluster.path('new'), 'the bad one', 0);
    await anna.script('put -p old /home/anna/letter.txt; put -f -p new /home/anna/letter.txt');
    await tab.page.goto(`${home}/letter.txt`);
    await tab.waitForText('the bad one');
    await tab.button('Restore', tab.page.locator('tr', { has: tab.page.getByTitle(/^Tuesday/) })).click();
    await tab.waitForText('the good one');
    assert.is(await anna.script('cat /home/anna/letter.txt'), 'the good one');
  });

  test('on a phone and without a login, a link shows its photos and offers them as a zip', async () => {
    await tab.page.goto(home);
    await tab.page.getByLabel('Select Trips').check();
    await tab.button('Share').click();
    await tab.button('Create link').click();
    const guest = await BrowserTab.open(browser, tab.base, phone);
    await guest.page.goto(await tab.page.locator('dialog pre').innerText());
    await guest.page
      .getByAltText('IMG_2041.jpg')
      .evaluate((image) => (image as unknown as { decode(): Promise<void> }).decode());
    const [download] = await Promise.all([
      guest.page.waitForEvent('download'),
      guest.page.getByText('Download all as a zip').tap(),
    ]);
    await download.saveAs(cluster.path('all.zip'));
    await guest.close();
    const zip = readFileSync(cluster.path('all.zip'));
    for (const name of ['IMG_2041.jpg', 'IMG_2050.jpg'])
      assert.ok(zip.includes(readFileSync(cluster.path(`Trips/${name}`))), name);
  });

  test('guests and users move through pictures by key and swipe, in natural order', async () => {
    const link = await anna.script(
      'cd /home/anna; mkdir Order; cp Trips/IMG_2041.jpg Order/1.jpg; cd Order; cp 1.jpg 2.jpg; cp 1.jpg 10.jpg; share .',
    );
    const mobile = await BrowserTab.open(browser, tab.base, phone);
    const pageThrough = async (): Promise<void> => {
      await mobile.pressKeys('ArrowRight');
      await mobile.page.getByText('2.jpg').filter({ visible: true }).waitFor();
      await mobile.page.locator('.view img, dialog img').and(mobile.page.getByAltText('2.jpg')).waitFor();
      await mobile.swipe();
      await mobile.page.getByText('10.jpg').filter({ visible: true }).waitFor();
    };
    await mobile.page.goto(link);
    assert.match((await mobile.page.getByAltText('1.jpg').getAttribute('src')) ?? '', '?thumbnail');
    await mobile.page.getByAltText('1.jpg').tap();
    await pageThrough();
    await mobile.logIn(anna);
    await mobile.navigate(`${home}/Order/1.jpg`);
    await mobile.page.getByRole('link', { name: 'Next' }).waitFor();
    await pageThrough();
    await mobile.close();
  });

  test('the activity says what was received by link, and undoes several changes at once', async () => {
    await new LinkClient(await anna.script('mkdir /home/anna/Order/in; share --method PUT /home/anna/Order/in')).upload(
      'scan',
      'x',
    );
    await tab.navigate('/activity/home/anna/Order');
    for (const text of [/received.*by link/i, 'created the folder “in”'])
      await tab.row(text).getByRole('checkbox').check();
    await tab.button('Undo 2 selected').click();
    await tab.waitForText('Undid 2 changes.');
    assert.is(await anna.script('ls /home/anna/Order'), '1.jpg\n10.jpg\n2.jpg\n');
  });

  test('over plain HTTP on a LAN, an upload waits for a new login and prompts about a name conflict', async () => {
    const lanTab = await BrowserTab.open(browser, tab.base.replace('127.0.0.1', lanHost));
    await lanTab.page.goto('/');
    await lanTab.waitForText('HTTPS is required');
    await cluster.must(['config', 'set', 'console-http', 'on']);
    await lanTab.waitForText('Log in with a link');
    await lanTab.logIn(anna);
    await lanTab.page.goto(home);
    assert.is(await lanTab.page.evaluate('isSecureContext'), false);
    await lanTab.row('letter.txt').waitFor();
    const [cookie] = await lanTab.page.context().cookies();
    await anna.must(['key', 'remove', cookie?.value.split('.')[0] ?? '']);
    writeDatedFile(cluster.path('letter.txt'), 'a third one', 0);
    await lanTab.drop(cluster.path('letter.txt'));
    await lanTab.waitForText('waiting for you to log in');
    await lanTab.button('Log in again').click();
    await lanTab.page.getByText('Log in with a link').click();
    await lanTab.page.getByLabel('Login link').fill((await anna.must(['console'])).stdout);
    // The upload finds the conflict before the login dialog closes, which must not dismiss the prompt.
    const conflict = lanTab.page.waitForResponse((response) => response.url().endsWith('/existing') && response.ok());
    await lanTab.page.route('**/api/me', async (route) => {
      await conflict;
      await route.continue();
    });
    await lanTab.button('Use link').click();
    await lanTab.button('Keep both').click();
    await lanTab.waitForText('Uploaded 1 file');
    await lanTab.close();
    assert.is(await anna.script("cat /home/anna/letter.txt '/home/anna/letter (2).txt'"), 'the good onea third one');
  });

  test('the prompt about a name conflict waits behind an open dialog', async () => {
    await tab.page.goto(home);
    const dialog = tab.page.getByRole('dialog');
    const conflict = tab.page.waitForResponse('**/api/existing');
    await tab.page.route('**/api/existing', (route) => dialog.waitFor().then(() => route.continue()), { times: 1 });
    writeDatedFile(cluster.path('letter.txt'), 'a fourth one', 0);
    await tab.drop(cluster.path('letter.txt'));
    await tab.button('New folder').click();
    await conflict;
    await dialog.getByRole('textbox').fill('Drafts');
    await tab.page.keyboard.press('Escape');
    await tab.button('Replace').click();
    await tab.waitForText('Uploaded 1 file');
    assert.is(await anna.script('cat /home/anna/letter.txt'), 'a fourth one');
  });

  test('the banner names a killed seeder to operators, and tells users only when storage is offline', async () => {
    await tab.page.goto(home);
    const operator = await (await BrowserTab.open(browser, tab.base)).logIn(rootOf(cluster));
    await operator.waitForText('All files are safe, even if 2 disks fail.');
    process.kill(cluster.pid('seeder-2') ?? Number.NaN, 'SIGKILL');
    const killedMs = performance.now();
    await operator.waitForText('seeder-2 is not responding. Start it.');
    assert.is(await tab.page.locator('.status-bar').innerText(), '');
    process.stdout.write(`the banner changed after ${((performance.now() - killedMs) / 1000).toFixed(1)} s\n`);
    await cluster.cluster('kill', 'tracker-1');
    await operator.waitForText(/Files are unavailable.*No data has been lost/);
    await operator.close();
    await tab.waitForText('Storage is offline. Nothing is lost');
    await tab.row('Trips').waitFor();
    await tab.close();
  });
}

skipGroupIf(missingBrowser, declareBrowserTests);

test.run();

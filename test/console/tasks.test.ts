// What people do with the console, in Chromium, on a cluster whose processes are killed meanwhile.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Person } from '../access/people.ts';
import { LiveCluster, scaledBytes, writeRandomFile } from '../cluster/live-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { houseHost, launch, phone, Window, missingBrowser } from './browser.ts';
import { paintPhotos, save } from './sample.ts';

let cluster: LiveCluster;
let browser: Browser;
let anna: Person;
let window: Window;

const home = '/browse/home/anna';
const countOfPhotos = (): Promise<string> => anna.script("find /home/anna -name '*.jpg' | wc -l");

/** Lets so many of the requests through, and holds the others back until the gateway is dead; then reloads the page, and starts the gateway again. */
async function interrupted(
  pattern: string,
  passing: number,
  begin: () => Promise<void>,
  progress: RegExp,
): Promise<void> {
  const { page } = window;
  const held: (() => Promise<void>)[] = [];
  let left = passing;
  await page.route(pattern, (route) => (left-- > 0 ? route.continue() : void held.push(() => route.continue())));
  await begin();
  await window.sees(progress);
  await cluster.cluster('kill', 'gateway-1');
  await Promise.all(held.map((send) => send()));
  await window.sees('waiting for the gateway');
  await window.sees('The gateway does not answer');
  left = 0;
  await cluster.cluster('start', 'gateway-1');
  await page.reload();
  await page.unroute(pattern);
  await window.sees('was interrupted');
}

function tasks(): void {
  test.before(async () => {
    [cluster, browser] = await Promise.all([LiveCluster.up({ gateways: 1, capacity: '8G' }), launch()]);
    anna = await Person.add(cluster, 'anna');
    window = await (await Window.open(browser, cluster.url('gateway-1'))).logIn(anna);
  });

  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('a dropped folder of 300 photos is all there, though the gateway was killed and the page reloaded', async () => {
    await paintPhotos(browser, cluster.path('Trips'), 300, 400);
    mkdirSync(cluster.path('Trips/empty'));
    await window.page.goto(home);
    await interrupted('**/api/files*', 1, () => window.drop(cluster.path('Trips')), /(?:100|200) of 300 files/);
    await window.drop(cluster.path('Trips'));
    await window.sees(/Uploaded (?:100|200) files to “anna”\. (?:100|200) files were there already\./);
    await anna.must(['get', '-r', '/home/anna/Trips', 'back']);
    execFileSync('diff', ['-r', cluster.path('Trips'), cluster.path('back')]);
  });

  test('after a reload only the missing pieces of a large file travel', async () => {
    const bytes = scaledBytes(36);
    const sum = await writeRandomFile(cluster.path('film.bin'), bytes);
    await interrupted('**/api/piece?*', 2, () => window.drop(cluster.path('film.bin')), /17 MB of/);
    assert.is((await anna.run(['ls', '/home/anna/film.bin'])).stdout, '');
    const pieces: string[] = [];
    window.page.on('request', (request) => request.url().includes('/api/piece?') && pieces.push(request.url()));
    await window.drop(cluster.path('film.bin'));
    await window.sees('Uploaded 1 file');
    assert.is(pieces.length, Math.ceil(bytes / 2 ** 23) - 2);
    assert.is((await anna.script('cat /home/anna/film.bin | sha256sum')).slice(0, 64), sum);
  });

  test('a deleted folder comes back by Undo, and from the trash', async () => {
    const remove = async (): Promise<void> => {
      await window.page.getByLabel('Choose Trips').check();
      await window.button('Delete').click();
      await window.row('Trips').waitFor({ state: 'detached' });
    };
    await remove();
    assert.is(await countOfPhotos(), '0\n');
    await window.button('Undo').click();
    await remove();
    await window.page.getByRole('link', { name: 'Trash' }).click();
    await window.button('Put back', window.row('Trips')).click();
    await window.sees('Put “Trips” back into “anna”.');
    assert.is(await countOfPhotos(), '300\n');
  });

  test("another program's new folder appears, and a file is dragged into it", async () => {
    await window.page.goto(home);
    await window.row('film.bin').waitFor();
    await anna.must(['mkdir', '/home/anna/Films']);
    await window.row('Films').waitFor();
    await window.row('film.bin').dragTo(window.row('Films'));
    await window.sees('Moved “film.bin” to “Films”.');
    assert.is(await anna.script('ls /home/anna/Films'), 'film.bin\n');
  });

  test("last Tuesday's version of a file is brought back", async () => {
    const daysAgo = (new Date().getUTCDay() + 5) % 7 || 7;
    save(cluster.path('old'), 'the good one', daysAgo);
    save(cluster.path('new'), 'the bad one', 0);
    await anna.script('put -p old /home/anna/letter.txt; put -f -p new /home/anna/letter.txt');
    await window.page.goto(`${home}/letter.txt`);
    await window.sees('the bad one');
    await window.button('Bring back', window.page.locator('tr', { has: window.page.getByTitle(/^Tuesday/) })).click();
    await window.sees('the good one');
    assert.is(await anna.script('cat /home/anna/letter.txt'), 'the good one');
  });

  test('a link opens on a phone without a login: pictures, and all of them as a zip', async () => {
    await window.page.goto(home);
    await window.page.getByLabel('Choose Trips').check();
    await window.button('Share').click();
    await window.button('Make a link').click();
    const stranger = await Window.open(browser, window.base, phone);
    await stranger.page.goto(await window.page.locator('dialog pre').innerText());
    await stranger.page
      .getByAltText('IMG_2041.jpg')
      .evaluate((image) => (image as unknown as { decode(): Promise<void> }).decode());
    const [download] = await Promise.all([
      stranger.page.waitForEvent('download'),
      stranger.page.getByText('Download all as a zip').tap(),
    ]);
    await download.saveAs(cluster.path('all.zip'));
    await stranger.close();
    const zip = readFileSync(cluster.path('all.zip'));
    for (const name of ['IMG_2041.jpg', 'IMG_2340.jpg'])
      assert.ok(zip.includes(readFileSync(cluster.path(`Trips/${name}`))), name);
  });

  test('by plain HTTP in the house an upload waits for a new login, and asks about a name that is taken', async () => {
    const house = await Window.open(browser, window.base.replace('127.0.0.1', houseHost));
    await house.page.goto('/');
    await house.sees('HTTPS is required');
    await cluster.must(['config', 'set', 'console-http', 'on']);
    await house.sees('There are no passwords');
    await house.logIn(anna);
    await house.page.goto(home);
    assert.is(await house.page.evaluate('isSecureContext'), false);
    await house.row('letter.txt').waitFor();
    const [cookie] = await house.page.context().cookies();
    await anna.must(['key', 'remove', cookie?.value.split('.')[0] ?? '']);
    save(cluster.path('letter.txt'), 'a third one', 0);
    await house.drop(cluster.path('letter.txt'));
    await house.sees('waiting for your login');
    await house.button('Log in again to go on').click();
    await house.page.getByLabel('Login link').fill((await anna.must(['console'])).stdout);
    await house.button('Log in').click();
    await house.button('Keep both').click();
    await house.sees('Uploaded 1 file');
    await house.close();
    assert.is(await anna.script("cat /home/anna/letter.txt '/home/anna/letter (2).txt'"), 'the good onea third one');
  });

  test('the sentence names a machine that was killed, and says what to do', async () => {
    await window.page.goto(home);
    await window.sees('All files are safe, even if 2 disks fail.');
    process.kill(cluster.pid('seeder-2') ?? Number.NaN, 'SIGKILL');
    const killedMs = performance.now();
    await window.sees('seeder-2 does not answer. Start it.');
    process.stdout.write(`the sentence changed after ${((performance.now() - killedMs) / 1000).toFixed(1)} s\n`);
    await cluster.cluster('kill', 'tracker-1', 'tracker-2');
    await window.sees(/Files cannot be opened now.*Nothing is lost/);
    await window.row('Trips').waitFor();
    await window.close();
  });
}

skipGroupIf(missingBrowser, tasks);

test.run();

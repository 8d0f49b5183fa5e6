// Every page, light, dark and 320 px wide, under axe-core; every task by keyboard alone; hostile names; and the sizes of the scripts.

import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Person, rootOf } from '../access/people.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { launch, phone, Window, missingBrowser } from './browser.ts';
import { fillSample, hostileName, save } from './sample.ts';
import { show, strangersViews, views } from './views.ts';

let cluster: LiveCluster;
let browser: Browser;
let anna: Person;
let links: readonly string[];

const open = (): Promise<Window> => Window.open(browser, cluster.url('gateway-1'));

function pages(): void {
  test.before(async () => {
    [cluster, browser] = await Promise.all([LiveCluster.up({ trackers: 1, gateways: 1, capacity: '512M' }), launch()]);
    ({ anna, links } = await fillSample(cluster, browser));
  });

  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('axe-core finds nothing on any page: light, dark, and 320 px wide', async () => {
    const window = await open();
    const { page } = window;
    const found: string[] = [];
    for (const view of [...strangersViews(links), undefined, ...views]) {
      await page.setViewportSize({ width: 1200, height: 760 });
      if (view === undefined) {
        await window.logIn(rootOf(cluster));
        continue;
      }
      await show(window, view);
      for (const look of ['dark', 'light', 'narrow'] as const) {
        await (look === 'narrow' ? page.setViewportSize(phone.viewport) : page.emulateMedia({ colorScheme: look }));
        found.push(...(await window.barriers()).map((barrier) => `${view.name}, ${look}: ${barrier}`));
      }
    }
    await window.close();
    assert.equal(found, []);
  });

  test('the keyboard alone does every task', async () => {
    const window = await (await open()).logIn(anna);
    const { page } = window;
    const press = (name: string, within = page.locator('body')): Promise<void> =>
      window.tabTo(window.button(name, within).first()).then(() => window.keys('Enter'));
    const listingHasFocus = (): Promise<void> => page.locator('[role=grid]:focus').waitFor();
    const follow = (name: string): Promise<void> =>
      window.tabTo(page.getByRole('link', { name, exact: true }).first()).then(() => window.keys('Enter'));
    const enter = (text: string): Promise<void> =>
      page
        .locator('dialog input:focus, search input:focus')
        .waitFor()
        .then(() => page.keyboard.type(`${text}\n`));
    const inGrid = async (folder: string, name: string, ...keys: string[]): Promise<void> => {
      await window.row(name).waitFor();
      await window.tabTo(page.getByRole('grid', { name: folder, exact: true }));
      await window.keys(...name.slice(0, 3), ...keys);
    };
    await inGrid('anna', 'Documents', 'Enter');
    await window.row('Taxes').waitFor();
    await press('New folder');
    await enter('Keys');
    await inGrid('Documents', 'Keys', 'F2');
    await enter('Moved');
    await inGrid('Documents', 'Moved');
    await inGrid('Documents', 'Budget', 'Control+x');
    await inGrid('Documents', 'Moved', 'Enter');
    await window.sees('Nothing here yet');
    await press('Paste');
    await inGrid('Moved', 'Budget', 'Delete');
    await window.sees('Deleted “Budget 2026.ods”.');
    // A row that is still on screen could be selected, and would lose the selection when it goes.
    await window.sees('Nothing here yet');
    await window.keys('Control+z');
    await inGrid('Moved', 'Budget', 'Space');
    await press('Share');
    await press('Make a link');
    await window.sees('People with this link can see and download it');
    await window.keys('Escape');
    await press('Move or copy…');
    await press('‹ Up to Documents');
    await press('Move here');
    await window.sees('Moved “Budget 2026.ods” to “Documents”.');
    save(cluster.path('typed.txt'), 'by keyboard', 0);
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('Upload')]);
    await chooser.setFiles(cluster.path('typed.txt'));
    await inGrid('Moved', 'typed.txt', 'Delete');
    await window.sees('Deleted “typed.txt”.');
    await follow('Trash');
    await press('Put back', window.row('typed.txt'));
    await window.sees('Put “typed.txt” back');
    await follow('Links');
    await press('End', window.row('Budget'));
    await press('End the link');
    await window.sees('Ended the link');
    await window.keys('/');
    await enter('letter');
    await follow('Letter.txt');
    await press('Bring back');
    await window.sees('Brought back “Letter.txt”.');
    await follow('Activity');
    await press('Undo', window.row('brought in'));
    await window.sees('Undone.');
    await window.keys('/');
    await page.keyboard.press('Control+a');
    await enter('photos');
    await follow('Search all files');
    await follow('Photos');
    await listingHasFocus();
    await press('Time machine');
    await window.sees(/After anna deleted/);
    await window.tabTo(page.getByRole('slider'));
    await window.keys('ArrowLeft');
    await press('Make this folder as it was');
    await page.getByRole('slider').waitFor({ state: 'detached' });
    await listingHasFocus();
    await window.sees('20 items');
    await follow('Cluster');
    await follow('Machines');
    await window.tabTo(page.getByRole('checkbox', { name: 'seeder-2' }));
    await window.keys('Space');
    await window.sees('Without seeder-2: no file is lost.');
    await window.close();
    assert.is(
      await anna.script('cd /home/anna/Documents; ls; cat Moved/typed.txt; tail -1 Letter.txt'),
      'Budget 2026.ods\nLetter.txt\nMoved\nPacking list.md\nTaxes\nby keyboardplease water the tomatoes.\n',
    );
  });

  test('root adds a person, changes a setting, and puts a disk into maintenance', async () => {
    const window = await (await open()).logIn(rootOf(cluster));
    const { page } = window;
    const inDialog = (name: string): Promise<void> => window.button(name, page.getByRole('dialog')).click();
    await page.goto('/cluster/people');
    await window.button('Add a person').click();
    await page.getByLabel('Name', { exact: true }).fill('Ben Smith');
    await inDialog('Add the person');
    await page.getByRole('alert').getByText('The name must be 1 to 32 characters').waitFor();
    await page.getByLabel('Name', { exact: true }).fill('Ben');
    await inDialog('Add the person');
    const ben = await open();
    await ben.page.goto(await page.locator('dialog pre').first().innerText());
    await ben.button('Log in as ben').click();
    await ben.sees('Nothing here yet');
    await inDialog('Close');
    // Before the page can notice by itself, and disable the button.
    await ben.button('New folder').click();
    await window.button('Lock out', window.row('ben')).click();
    await window.sees('locked out');
    await ben.page.keyboard.type('late\n');
    await ben.sees('Your login has ended');
    await ben.close();
    await page.goto('/cluster/settings');
    await window.button('Change history-age').click();
    await page.getByLabel(/Usually/).fill('14d');
    await inDialog('Go on');
    await inDialog('Set history-age');
    await window.sees('history-age is now 14d.');
    await page.goto('/cluster/machines');
    await window.button('Change seeder-3').click();
    await inDialog('Go on');
    await inDialog('Begin maintenance');
    await page.getByRole('link', { name: 'Overview' }).click();
    await window.sees('seeder-3 is in maintenance');
    await page.getByRole('link', { name: 'Show the machines' }).click();
    await window.sees(/, in maintenance/);
    await window.button('Change seeder-3').click();
    await inDialog('Go on');
    await inDialog('Let seeder-3 take part');
    await page.getByText(/, in maintenance/).waitFor({ state: 'detached' });
    await window.close();
  });

  test('a name that is HTML stays text on every page that shows it', async () => {
    const folder = `/home/anna/${hostileName}`;
    save(cluster.path('hostile'), `${hostileName} [x](javascript:alert(1)) ![x](//example.org/x.png)`, 0);
    const printed = await anna.script(
      `mkdir '${folder}'; cd '${folder}'; put hostile '${hostileName}.md'; put hostile '"${hostileName}.jpg'; put hostile '${hostileName}'; rm '${hostileName}'; share .; key add '${hostileName}'`,
    );
    const window = await (await open()).logIn(anna);
    const url = `/home/anna/${encodeURIComponent(hostileName)}`;
    const paths = [
      `/browse${url}`,
      `/browse${url}?time`,
      `/browse${url}/${encodeURIComponent(hostileName)}.md`,
      '/search/?words=onerror',
      `/activity${url}`,
      '/trash',
      '/links',
      '/connect',
      '/cluster/audit',
      /^http\S+/m.exec(printed)?.[0] ?? '',
    ];
    for (const path of paths) {
      await window.page.goto(path);
      await window.page
        .locator(path.endsWith('.md') ? '.prose p' : 'main :is(td, [role=gridcell], li)')
        .filter({ hasText: hostileName })
        .first()
        .waitFor();
      assert.is(await window.page.locator('[onerror], [href^="javascript:"], [src*="example.org"]').count(), 0, path);
    }
    await window.close();
  });

  test('the scripts and styles fit their budgets: 60 KB for files, 35 for the cluster, 15 for Markdown', async () => {
    const window = await open();
    const sizes = new Map<string, number>();
    window.page.on(
      'response',
      (response) =>
        void (
          response.url().includes('/assets/') && sizes.set(response.url(), Number(response.headers()['content-length']))
        ),
    );
    const added = async (...names: readonly string[]): Promise<number> => {
      const before = new Set(sizes.keys());
      if (before.size === 0) await window.logIn(anna);
      for (const view of views.filter(({ name }) => names.includes(name)))
        await window.page
          .goto(view.path)
          .then(() => window.page.locator('h1').waitFor())
          .then(() => (view.name === 'markdown' ? window.sees('Ferry') : undefined));
      return [...sizes].reduce((sum, [url, bytes]) => sum + (before.has(url) ? 0 : bytes), 0);
    };
    const [files, operators, markdown] = [
      await added('folder', 'search', 'activity', 'trash', 'links', 'connect'),
      await added('overview'),
      await added('markdown'),
    ];
    await window.close();
    process.stdout.write(`bytes: files ${files}, cluster ${operators}, Markdown ${markdown}\n`);
    assert.equal(
      [files, operators, markdown].map((bytes, at) => bytes > 1000 && bytes <= ([60_000, 35_000, 15_000][at] ?? 0)),
      [true, true, true],
    );
  });
}

skipGroupIf(missingBrowser, pages);

test.run();

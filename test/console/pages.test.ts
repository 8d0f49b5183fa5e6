// Checks every console page with axe-core in light mode, in dark mode and at a width of 320 px. Also covers keyboard
// operation, administration, HTML in file names, and asset size budgets.

import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ShellUser, rootOf } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { launch, phone, BrowserTab, missingBrowser } from './browser.ts';
import { createSampleData, hostileName, writeDatedFile } from './sample.ts';
import { openView, publicViews, views } from './views.ts';

let cluster: LiveCluster;
let browser: Browser;
let anna: ShellUser;
let links: readonly string[];

const open = (): Promise<BrowserTab> => BrowserTab.open(browser, cluster.url('gateway-1'));

function declareBrowserTests(): void {
  test.before(async () => {
    [cluster, browser] = await Promise.all([
      LiveCluster.up({ trackers: 1, gateways: 1, capacity: '512M', shell: 'in-process' }),
      launch(),
    ]);
    ({ anna, links } = await createSampleData(cluster, browser, 400));
  });

  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('axe-core finds no violations on any page in light mode, in dark mode or at a width of 320 px', async () => {
    const tab = await open();
    const { page } = tab;
    const allViolations: string[] = [];
    for (const view of [...publicViews(links), ...views]) {
      await page.setViewportSize({ width: 1200, height: 760 });
      if (view === views[0]) await tab.logIn(anna);
      if (view === views.find(({ isForRoot }) => isForRoot)) await tab.logIn(rootOf(cluster));
      // Each page load compiles axe-core again. The missing file needs one, because it covers a failed prefetch.
      await openView(tab, view, views.includes(view) && view.name !== 'missing' ? 'router' : 'page load');
      for (const variant of ['dark', 'light', 'narrow'] as const) {
        await (variant === 'narrow'
          ? page.setViewportSize(phone.viewport)
          : page.emulateMedia({ colorScheme: variant }));
        // Dark mode changes only colors.
        const violations = await tab.accessibilityViolations(variant === 'dark' ? 'colors' : 'all');
        allViolations.push(...violations.map((violation) => `${view.name}, ${variant}: ${violation}`));
      }
    }
    await tab.close();
    await cluster.must(['user', 'reset', 'anna']);
    assert.equal(allViolations, []);
  });

  test('every task can be completed with the keyboard alone', async () => {
    const tab = await (await open()).logIn(anna);
    const { page } = tab;
    const press = (name: string, within = page.locator('body')): Promise<void> =>
      tab.tabTo(tab.button(name, within).first()).then(() => tab.pressKeys('Enter'));
    const listingHasFocus = (): Promise<void> => page.locator('[role=grid]:focus').waitFor();
    const follow = (name: string): Promise<void> =>
      tab.tabTo(page.getByRole('link', { name, exact: true }).first()).then(() => tab.pressKeys('Enter'));
    const enter = (text: string): Promise<void> =>
      page
        .locator('dialog input:focus, search input:focus')
        .waitFor()
        .then(() => page.keyboard.type(`${text}\n`));
    const pressOnRow = async (folder: string, name: string, ...keys: string[]): Promise<void> => {
      await tab.row(name).waitFor();
      await tab.tabTo(page.getByRole('grid', { name: folder, exact: true }));
      await tab.pressKeys(...name.slice(0, 3), ...keys);
    };
    await pressOnRow('anna', 'Documents', 'Enter');
    await tab.row('Taxes').waitFor();
    await press('New folder');
    await enter('Keys');
    await pressOnRow('Documents', 'Keys', 'F2');
    await enter('Moved');
    await pressOnRow('Documents', 'Moved');
    await pressOnRow('Documents', 'Budget', 'Control+x');
    await pressOnRow('Documents', 'Moved', 'Enter');
    await tab.waitForText('Nothing here yet');
    await press('Paste');
    await pressOnRow('Moved', 'Budget', 'Delete');
    await tab.waitForText('Deleted “Budget 2026.ods”.');
    // Wait for the deleted row to disappear. Otherwise the test could select it, and lose the selection with it.
    await tab.waitForText('Nothing here yet');
    await tab.pressKeys('Control+z');
    await pressOnRow('Moved', 'Budget', 'Space');
    await press('Share');
    await press('Create link');
    await tab.waitForText('Anyone with this link can view and download this item');
    await tab.pressKeys('Escape');
    await press('Move or copy…');
    await press('‹ Up to Documents');
    await press('Move here');
    await tab.waitForText('Moved “Budget 2026.ods” to “Documents”.');
    writeDatedFile(cluster.path('typed.txt'), 'by keyboard', 0);
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('Upload')]);
    await chooser.setFiles(cluster.path('typed.txt'));
    await pressOnRow('Moved', 'typed.txt', 'Delete');
    await tab.waitForText('Deleted “typed.txt”.');
    await follow('Trash');
    await press('Restore', tab.row('typed.txt'));
    await tab.waitForText('Restored “typed.txt” to');
    await follow('Links');
    await press('Revoke', tab.row('Budget'));
    await press('Revoke link');
    await tab.waitForText('Revoked the link');
    await tab.pressKeys('/');
    await enter('letter');
    await follow('Letter.txt');
    await press('Restore');
    await tab.waitForText('Restored “Letter.txt”.');
    await follow('Back to the folder');
    await follow('Activity');
    await press('Undo', tab.row('copied or restored'));
    await tab.waitForText('Undone.');
    await tab.pressKeys('/');
    await page.keyboard.press('Control+a');
    await enter('photos');
    await follow('Photos');
    await listingHasFocus();
    await press('Time machine');
    await tab.waitForText(/After Anna Berg deleted/);
    await tab.tabTo(page.getByRole('slider'));
    await tab.pressKeys('ArrowLeft');
    await press('Restore this folder');
    await page.getByRole('slider').waitFor({ state: 'detached' });
    await listingHasFocus();
    await tab.waitForText('20 items');
    await follow('Machines');
    await tab.tabTo(page.getByRole('checkbox', { name: 'seeder-2' }));
    await tab.pressKeys('Space');
    await tab.waitForText('Without seeder-2: no files would be lost.');
    await tab.close();
    assert.is(
      await anna.script('cd /home/anna/Documents; ls; cat Moved/typed.txt; tail -1 Letter.txt'),
      'Budget 2026.ods\nLetter.txt\nMoved\nPacking list.md\nTaxes\nby keyboardplease water the tomatoes.\n',
    );
  });

  test('root can add and remove a user, change a setting and put a seeder into maintenance', async () => {
    const tab = await (await open()).logIn(rootOf(cluster));
    const { page } = tab;
    const clickInDialog = (name: string): Promise<void> => tab.button(name, page.getByRole('dialog')).click();
    await page.goto('/cluster/people');
    await tab.button('Invite a person').click();
    await tab.fill({ 'Full name': 'Dan Smith', Username: 'Dan Smith' });
    await clickInDialog('Invite');
    await page.getByRole('alert').getByText('The username must be 1 to 32 characters').waitFor();
    await tab.fill({ Username: '' });
    await clickInDialog('Invite');
    const dan = await open();
    await dan.page.goto(await page.locator('dialog pre').first().innerText());
    await dan.button('Log in as dan').click();
    await dan.waitForText('Nothing here yet');
    await clickInDialog('Close');
    // Open the dialog first, because the page disables the button once it detects the lockout.
    await dan.button('New folder').click();
    await tab.choose('More actions for dan', 'Disable');
    await tab.waitForText('dan, disabled');
    await dan.page.keyboard.type('late\n');
    await dan.waitForText('You have been logged out');
    await dan.close();
    await tab.choose('More actions for dan', 'Remove');
    await page.getByLabel('Their own folder').selectOption({ label: 'Give all files to Ben Berg' });
    await clickInDialog('Remove');
    await tab.waitForText('Removed Dan Smith.');
    await page.goto('/cluster/settings');
    await tab.fill({ 'Keep deleted files for, in days': '14' });
    await tab.pressKeys('Enter');
    await tab.waitForText('history-age is now 14d.');
    await page.goto('/cluster/machines');
    await tab.choose('More actions for seeder-3', 'Start maintenance');
    await clickInDialog('Start maintenance');
    await page.getByRole('link', { name: 'Overview' }).click();
    await tab.waitForText('seeder-3 is in maintenance');
    await page.getByRole('link', { name: 'View machines' }).click();
    await tab.waitForText(/, in maintenance/);
    await tab.choose('More actions for seeder-3', 'Return to service');
    await clickInDialog('Return seeder-3 to service');
    await page.getByText(/, in maintenance/).waitFor({ state: 'detached' });
    await tab.close();
  });

  test('HTML in a name is escaped on every page that shows the name', async () => {
    const folder = `/home/anna/${hostileName}`;
    writeDatedFile(cluster.path('hostile'), `${hostileName} [x](javascript:alert(1)) ![x](//example.org/x.png)`, 0);
    const output = await anna.script(
      `mkdir '${folder}'; cd '${folder}'; put hostile '${hostileName}.md'; put hostile '"${hostileName}.jpg'; put hostile '${hostileName}'; rm '${hostileName}'; share .; grant view . ben; key add '${hostileName}'`,
    );
    const tab = await (await open()).logIn(anna);
    const url = `/home/anna/${encodeURIComponent(hostileName)}`;
    const paths = [
      `/browse${url}`,
      `/browse${url}?time`,
      `/browse${url}/${encodeURIComponent(hostileName)}.md`,
      '/search/?words=onerror',
      `/activity${url}`,
      '/trash',
      '/links',
      '/shared',
      '/account',
      '/cluster/audit',
      /^http\S+/m.exec(output)?.[0] ?? '',
    ];
    for (const path of paths) {
      await tab.page.goto(path);
      await tab.page
        .locator(path.endsWith('.md') ? '.prose p' : 'main :is(td, [role=gridcell], li)')
        .filter({ hasText: hostileName })
        .first()
        .waitFor();
      assert.is(await tab.page.locator('[onerror], [href^="javascript:"], [src*="example.org"]').count(), 0, path);
    }
    await tab.close();
  });

  test('scripts and styles stay within their budgets: 90 KB for files, 52 KB for the cluster, 15 KB for Markdown', async () => {
    const tab = await open();
    const sizes = new Map<string, number>();
    tab.page.on(
      'response',
      (response) =>
        void (
          response.url().includes('/assets/') && sizes.set(response.url(), Number(response.headers()['content-length']))
        ),
    );
    const additionalBytes = async (...names: readonly string[]): Promise<number> => {
      const before = new Set(sizes.keys());
      if (before.size === 0) await tab.logIn(anna);
      for (const view of views.filter(({ name }) => names.includes(name)))
        await tab.page
          .goto(view.path)
          .then(() => tab.page.locator('h1').waitFor())
          .then(() => (view.name === 'markdown' ? tab.waitForText('Ferry') : undefined))
          .then(() => (view.name === 'text' ? tab.waitForText('tomatoes') : undefined));
      return [...sizes].reduce((sum, [url, bytes]) => sum + (before.has(url) ? 0 : bytes), 0);
    };
    const [files, clusterPages, markdown] = [
      await additionalBytes('folder', 'text', 'search', 'activity', 'trash', 'links', 'connect', 'shared', 'account'),
      await additionalBytes('overview'),
      await additionalBytes('markdown'),
    ];
    await tab.close();
    process.stdout.write(`bytes: files ${files}, cluster ${clusterPages}, Markdown ${markdown}\n`);
    assert.equal(
      [files, clusterPages, markdown].map((bytes, at) => bytes > 1000 && bytes <= ([90_000, 52_000, 15_000][at] ?? 0)),
      [true, true, true],
    );
  });
}

skipGroupIf(missingBrowser, declareBrowserTests);

test.run();

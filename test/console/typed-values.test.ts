// Every text field of the console, filled as people type and paste: the page must send what it sends for the clean value.

import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { BrowserTab, launch, missingBrowser } from './browser.ts';

/** For each field the clean value, and then other ways to write it. */
type Fields = Record<string, readonly [string, ...string[]]>;

const code = `anna.${'0a'.repeat(32)}`;

/** A button, or a menu and its entry. */
type Opener = string | RegExp | readonly [menu: string | RegExp, entry: string] | undefined;

const forms: readonly (readonly [path: string, opener: Opener, call: string, fields: Fields])[] = [
  ['/browse/', ['Actions for docs', 'Rename'], 'rename', { name: ['Tax 2026'] }],
  ['/cluster/machines', [/^More actions for pc1/, 'Move to another zone'], 'changeSeeder', { zone: ['attic'] }],
  ['/cluster/machines', ['More actions for machine pc1', 'Rename'], 'renameMachine', { name: ['attic', 'Attic'] }],
  ['/cluster/people', 'Edit anna', 'changeUser', { displayName: ['Anna'], groups: ['staff', 'Staff'] }],
  ['/cluster/backups', 'Edit usb', 'changeBackups', { minutes: ['90', '090', '９０'], days: ['0.5', '0,5', ',5'] }],
  ['/cluster/settings', undefined, 'changeSetting', { days: ['1.5', '1,5', '1.50'] }],
  ['/browse/docs', 'New folder', 'makeFolder', { name: ['Tax 2026'] }],
  ['/shared', 'New team folder', 'makeFolder', { name: ['Team'] }],
  ['/connect', undefined, 'addKey', { folder: ['/docs/a b', 'docs/a b/', '\\docs\\a b'] }],
  ['/connect', 'New S3 key', 'addKey', { name: ['laptop'], bucket: ['photos', 's3://photos/', '/s3/photos'] }],
  ['/cluster/add', undefined, 'inviteMachine', { name: ['attic', 'Attic'], folders: ['/a,/b', '/a , /b,'] }],
  [
    '/cluster/people',
    /^Invite/,
    'changeUser',
    { displayName: ['Ben Berg'], name: ['ben', 'Ben'], groups: ['staff it', 'Staff, IT', 'staff;it'] },
  ],
  ['/cluster/backups', 'Skip a folder', 'changeBackups', { path: ['/docs/old', 'docs//old/', 'docs\\old'] }],
  [
    '/cluster/backups',
    /^Add/,
    'addBackup',
    { name: ['cloud2'], url: ['https://s3.example.test/b'], accessKey: ['KEY'], secretKey: ['secret'] },
  ],
  [
    '/cluster/alarms',
    undefined,
    'setAlarms',
    {
      url: ['https://ntfy.example.test/a'],
      recipients: ['a@x.test b@x.test', 'Anna Berg <a@x.test>; "Berg, Ben" <b@x.test>', 'mailto:a@x.test,b@x.test,'],
      sender: ['nas@x.test', 'NAS <nas@x.test>'],
      host: ['smtp.x.test', 'smtp.x.test:587', 'smtp://smtp.x.test/'],
      port: ['587', '５８７'],
      minutes: ['1.5', '1,5'],
      user: ['nas'],
      name: ['Home'],
      ping: ['https://ping.example.test/a'],
    },
  ],
  [
    '/cluster/settings',
    'Set up a provider',
    'setOpenId',
    { issuer: ['https://login.x.test'], clientId: ['id'], clientSecret: ['s'], label: ['Work'], groupsClaim: ['g'] },
  ],
  ['/cluster/settings', undefined, 'changeSetting', { url: ['https://files.x.test'] }],
  ['/cluster/settings', 'Change scrub', 'changeSetting', { value: ['2w'] }],
  ['/account', 'Change name', 'changeAccount', { name: ['Anna Berg'] }],
  ['/', undefined, 'login/password', { user: ['anna'] }],
  [
    '/',
    undefined,
    'login',
    { link: [`https://x.test/#${code}`, code, `> Open <https://x.test/#${code.replace('.', '.\n> ')}>.`] },
  ],
];

let cluster: ServedCluster;
let browser: Browser;
let tab: BrowserTab;
let anna: ShellUser;

async function open(path: string, opener: Opener): Promise<void> {
  if (path !== '/') await tab.navigate(path);
  if (opener === 'Change scrub' || path === '/') {
    await tab.page.locator('summary').first().waitFor();
    await tab.page.locator('details').evaluateAll((all) => all.map((each) => each.setAttribute('open', '')));
  }
  if (opener === undefined) return;
  if (typeof opener === 'string' || opener instanceof RegExp) await tab.button(opener).first().click();
  else await tab.choose(...opener);
  await tab.page.locator('dialog').waitFor();
}

/** Returns the body of the request, which never reaches the gateway, or else the message that the form shows. */
async function submit(call: string, values: Record<string, string>): Promise<string> {
  const { page } = tab;
  const scope = (await page.locator('dialog').count()) > 0 ? 'dialog' : 'main';
  const form = page.locator(`${scope} form:has([name=${Object.keys(values)[0]}])`).first();
  let body: string | undefined;
  await page.route(`**/api/${call}`, (route) => {
    body = route.request().postData() ?? '';
    return route.abort();
  });
  for (const [name, value] of Object.entries(values)) await form.locator(`input[name=${name}]`).last().fill(value);
  await form.evaluate((element) => element.requestSubmit());
  await form.and(page.locator('[aria-busy=false]')).getByRole('alert').waitFor();
  await page.unroute(`**/api/${call}`);
  return body ?? (await form.getByRole('alert').innerText());
}

skipGroupIf(missingBrowser, () => {
  test.before(async () => {
    [cluster, browser] = await Promise.all([ServedCluster.up(), launch()]);
    await cluster.must(['shell', '-c', 'mkdir /docs; secret show | secret check; backup add usb usb']);
    anna = await ShellUser.add(cluster, 'anna');
    tab = await (await BrowserTab.open(browser, cluster.gatewayUrl())).logIn(rootOf(cluster));
  });
  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('a number that could be misread is refused, with the form that it must have', async () => {
    await open('/cluster/settings', undefined);
    for (const days of ['1,500', '1.500', '1 500', '1,000,000', '2 weeks', '-1', '1e3', '.'])
      assert.match(await submit('changeSetting', { days }), `“${days}” must be a number without a sign, unit or`);
    assert.match(await submit('changeSetting', { days: ' ' }), 'must be a number');
    await open('/cluster/people', 'Edit anna');
    assert.match(await submit('changeUser', { quota: '2 TB' }), '“2 TB” must be a number');
  });

  test('pasted words are searched like clean ones', async () => {
    await open('/browse/', undefined);
    await tab.fill({ Search: '\ufeff\u202a docs\u202c\u200b' });
    await tab.pressKeys('Enter');
    await tab.waitForText('Results for “docs”');
    await tab.row('docs').waitFor();
  });

  for (const [path, opener, call, fields] of forms)
    test(`${path}, ${opener ?? call}: pasted values are sent like clean ones`, async () => {
      if (path === '/account') await tab.logIn(anna);
      if (call === 'login/password') await tab.navigate('/browse/').then(() => tab.choose(/^Account of/, 'Log out'));
      await open(path, opener);
      if (call === 'login/password') await tab.fill({ Password: 'secret' });
      const send = (pick: (forms: readonly string[]) => string | undefined) =>
        submit(call, Object.fromEntries(Object.entries(fields).map(([name, all]) => [name, pick(all) ?? all[0]])));
      const expected = await send(([clean]) => clean);
      assert.match(expected, call === 'login' ? code : /^\{/);
      assert.is(await send(([clean]) => `  ${clean}\u00a0\t`), expected);
      assert.is(await send(([clean]) => `\ufeff\u202a${clean}\u202c\u200b`), expected);
      for (const at of [1, 2]) assert.is(await send((all) => all[at]), expected);
    });
});

test.run();

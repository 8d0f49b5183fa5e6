// Every text field of the console, filled as people type and paste: the page must send what it sends for the clean value.

import type { Browser } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { BrowserTab, launch, missingBrowser } from './browser.ts';

/** For each field the clean value, and then other ways to write it. */
type Fields = Record<string, readonly [string, ...string[]]>;

const forms: readonly (readonly [path: string, opener: string | RegExp | undefined, call: string, fields: Fields])[] = [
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
  ['/account', 'Change name', 'changeAccount', { name: ['Anna Berg'] }],
];

let cluster: LiveCluster;
let browser: Browser;
let tab: BrowserTab;

/** Returns the body of the request, which never reaches the gateway, or else the message that the form shows. */
async function submit(call: string, values: Record<string, string>): Promise<string> {
  const { page } = tab;
  const scope = (await page.locator('dialog').count()) > 0 ? 'dialog' : 'main';
  const form = page.locator(`${scope} form:has([name=${Object.keys(values)[0]}])`);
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
    const options = { trackers: 1, seeders: 1, gateways: 1, s3: 1, shell: 'in-process' } as const;
    [cluster, browser] = await Promise.all([LiveCluster.up(options), launch()]);
    await cluster.must(['shell', '-c', 'mkdir /docs; secret show | secret check']);
    tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(rootOf(cluster));
  });
  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  for (const [path, opener, call, fields] of forms)
    test(`${path}, ${opener ?? call}: pasted values are sent like clean ones`, async () => {
      if (path === '/account') await tab.logIn(await ShellUser.add(cluster, 'anna'));
      await tab.navigate(path);
      if (opener !== undefined) {
        await tab.button(opener).first().click();
        await tab.page.locator('dialog').waitFor();
      }
      const send = (pick: (forms: readonly string[]) => string | undefined) =>
        submit(call, Object.fromEntries(Object.entries(fields).map(([name, all]) => [name, pick(all) ?? all[0]])));
      const expected = await send(([clean]) => clean);
      assert.match(expected, /^\{/);
      assert.is(await send(([clean]) => `  ${clean}\u00a0\t`), expected);
      assert.is(await send(([clean]) => `\ufeff\u202a${clean}\u202c\u200b`), expected);
      for (const at of [1, 2]) assert.is(await send((all) => all[at]), expected);
    });
});

test.run();

// A team's first day in Chromium, without a shell: the setup, a team folder, and revoking access in every interface.

import { readFileSync } from 'node:fs';
import type { Browser, Route } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { Receivers } from '../alarms/receivers.ts';
import { BrowserTab, launch, missingBrowser } from '../console/browser.ts';
import { writeDatedFile } from '../console/sample.ts';
import { DavUser } from '../dav/dav-user.ts';
import { type Client, Refused } from '../interfaces/clients/client.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { DavClient } from '../interfaces/clients/dav.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { MountClient } from '../interfaces/clients/mount.ts';
import { S3Client } from '../interfaces/clients/s3.ts';
import { ShellClient } from '../interfaces/clients/shell.ts';
import { S3User } from '../s3/s3-user.ts';
import { codeOf } from '../support/authenticator-app.ts';
import { missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf, skipIf } from '../support/skip.ts';
import {
  addUsbBackup,
  createOwner,
  invitePerson,
  logInWithPassword,
  logOut,
  openLoginLink,
  saveSecret,
  takeLink,
} from './console-steps.ts';
import { ServedCluster } from './served-cluster.ts';

let cluster: ServedCluster;
let browser: Browser;
let anna: BrowserTab;
let ben: BrowserTab;
let clara: BrowserTab;
let dan: BrowserTab;

const team = '/browse/home/anna/team';
const open = () => BrowserTab.open(browser, cluster.gatewayUrl());

async function upload(tab: BrowserTab, name: string): Promise<void> {
  writeDatedFile(cluster.path(name), name, 0);
  await tab.drop(cluster.path(name));
  await tab.row(name).waitFor();
}

function declareBrowserTests(): void {
  test.before(async () => {
    [cluster, browser] = await Promise.all([ServedCluster.up(), launch()]);
    [anna, ben, clara, dan] = await Promise.all([open(), open(), open(), open()]);
  });

  test.after(async () => void (await Promise.all([browser?.close(), cluster?.down()])));

  test('the setup leaves the owner in her own account, where she invites people; root returns with the secret', async () => {
    await openLoginLink(anna, /http\S+setup#\S+/.exec(cluster.machine().welcome)?.[0] ?? '');
    await saveSecret(anna, cluster.path('secret'));
    await createOwner(anna, 'Anna Berg', 'correct horse');
    await anna.button('Account of anna').waitFor();
    assert.not.match(await rootOf(cluster).script('key ls'), 'Chrome');
    for (const [name, tab] of Object.entries({ ben, clara, dan }))
      await openLoginLink(tab, await invitePerson(anna, name));
    await logOut(anna);
    await anna.page.getByText('Log in as root').click();
    await anna.page
      .locator('[type=file]')
      .setInputFiles({ name: 'wrong', mimeType: 'text/plain', buffer: Buffer.from('wrong') });
    await anna.waitForText('does not contain a cluster secret');
    // As Notepad saves it.
    const buffer = Buffer.from(`\ufeff${readFileSync(cluster.path('secret'), 'utf8').trim()}\r\n`);
    await anna.page.locator('[type=file]').setInputFiles({ name: 'secret', mimeType: 'text/plain', buffer });
    await anna.button('Account of root').waitFor();
    await logOut(anna);
    await logInWithPassword(anna, 'Anna', 'correct horse');
  });

  test('the owner adds a backup, which the server makes by itself, and pauses it', async () => {
    await addUsbBackup(anna, cluster.path('usb'));
    await anna.button('Pause').click();
    await anna.waitForText('Paused: nothing new is backed up');
    await anna.page.getByRole('link', { name: 'People' }).click();
  });

  test('a tree that root uploads into a home belongs to that user, with its directories', async () => {
    writeDatedFile(cluster.path('gift/file'), 'text', 0);
    skipIf(process.getuid?.() === 0 ? undefined : { kind: 'privilege', reason: 'the local tree must belong to root' });
    assert.is(
      await rootOf(cluster).script(
        'put -q -r gift /home/dan; stat -c %U /home/dan/gift /home/dan/gift/file; rm -r /home/dan/gift',
      ),
      'dan\ndan\n',
    );
  });

  test('the owner sets a quota, allows purging, and sends a test alarm', async () => {
    await anna.button('Edit clara').click();
    await anna.fill({ 'Quota in GB': '2', 'New group': 'family' });
    await anna.page.getByLabel(/May delete/).check();
    await anna.button('Save').click();
    await anna.row(/clara.*family.*of 2(?:\.0)? GB/).waitFor();
    const receivers = new Receivers();
    const { webhook, mail } = await receivers.listen();
    try {
      await anna.navigate('/cluster/alarms');
      await anna.fill({
        'Webhook URL': webhook.url,
        Recipients: 'anna@example.org',
        'Mail server': mail.host,
        Port: String(mail.port),
        Username: mail.user,
        Password: mail.password,
      });
      await anna.page.getByLabel('Service').selectOption('json');
      // Every call reloads the saved settings, here only after the next selection, which they must not override.
      const reload = new Promise<Route>((resolve) => void anna.page.route('**/api/alarms*', resolve, { times: 1 }));
      await anna.button('Send a test').click();
      // This server offers no STARTTLS, so it must not get the password.
      await anna.waitForText(/Mail: the test failed.*STARTTLS/);
      await anna.waitForText(/the settings were not saved/);
      await anna.page.getByLabel('Encryption').selectOption('none');
      const reloaded = anna.page.waitForResponse('**/api/alarms*');
      await (await reload).continue();
      await reloaded;
      assert.is(await anna.page.getByPlaceholder('Unchanged').count(), 0);
      assert.is(await anna.page.getByLabel('Encryption').inputValue(), 'none');
      await anna.button('Send a test').click();
      await receivers.waitFor(/anna sent this test/);
      await anna.page.getByPlaceholder('Unchanged').waitFor();
    } finally {
      receivers.close();
    }
  });

  test('a member sets a password and logs in again', async () => {
    await dan.page.getByRole('link', { name: 'Set a password' }).click();
    await dan.button('Set a password').click();
    await dan.fill({ 'New password': 'battery staple', 'Repeat the password': 'battery staple' });
    await dan.button('Save').click();
    await dan.waitForText('Saved your password');
    await logOut(dan);
    await logInWithPassword(dan, 'dan', 'battery staple');
  });

  test('a member turns on a second factor, logs in with its code, and turns it off with a recovery code', async () => {
    const label = 'Code from your authenticator app, or a recovery code';
    await dan.navigate('/account');
    await dan.button('Turn on').click();
    const secret = await dan.page.locator('dialog pre').innerText();
    await dan.fill({ 'Code from the app': codeOf(secret) });
    await dan.pressKeys('Enter');
    await dan.waitForText('Save your recovery codes');
    const [recoveryCode = ''] = (await takeLink(dan)).split('\n');
    await logOut(dan);
    await dan.fill({ Username: 'dan', Password: 'battery staple' });
    await dan.button('Log in').click();
    await dan.fill({ [label]: 'wrong' });
    await dan.pressKeys('Enter');
    await dan.waitForText('The code is incorrect');
    assert.equal(await dan.accessibilityViolations(), []);
    await dan.fill({ [label]: codeOf(secret, 1) });
    await dan.pressKeys('Enter');
    await dan.button('Account of dan').waitFor();
    await dan.page.goto('/account');
    await dan.button('Turn off').click();
    await dan.fill({ [label]: recoveryCode });
    await dan.pressKeys('Enter');
    await dan.waitForText('Turned off your second factor');
  });

  test("two editors add, rename and delete in each other's subfolders of a team folder", async () => {
    await anna.navigate('/shared');
    await anna.button('New team folder').click();
    await anna.fill({ Name: 'team' });
    await anna.button('Create').click();
    for (const [name, level] of Object.entries({ ben: 'edit', clara: 'edit', dan: 'view' })) {
      await anna.page.getByLabel('Person or group').selectOption(name);
      await anna.page.locator('[name=level]').selectOption(level);
      await anna.button('Add').click();
      await anna.page.getByLabel(`Access of ${name}`).waitFor();
    }
    for (const [name, tab] of Object.entries({ ben, clara })) {
      await tab.page.getByRole('link', { name: 'Shared with me' }).click();
      await tab.page.getByRole('link', { name: 'team', exact: true }).click();
      await tab.button('New folder').click();
      await tab.fill({ Name: name });
      await tab.button('Create').click();
      await tab.row(name).waitFor();
      await tab.navigate(`${team}/${name}`);
      for (const file of ['draft', 'junk']) await upload(tab, file);
    }
    for (const [other, tab] of Object.entries({ clara: ben, ben: clara })) {
      await tab.navigate(`${team}/${other}`);
      await upload(tab, 'added');
      await tab.choose('Actions for draft', 'Rename');
      await tab.fill({ 'New name': 'final' });
      await tab.pressKeys('Enter');
      await tab.row('final').waitFor();
      await tab.choose('Actions for junk', 'Delete');
      await tab.waitForText('Deleted “junk”.');
    }
    assert.is(
      await rootOf(cluster).script("cd /home/anna/team; stat -c '%n %U' */*"),
      'ben/added clara\nben/final ben\nclara/added ben\nclara/final clara\n',
    );
  });

  test('a viewer reads, is offered no changes, and is refused if he requests them anyway', async () => {
    await dan.navigate(`${team}/ben`);
    await dan.waitForText('Read only');
    await dan.row('final').click({ button: 'right' });
    await dan.page.getByRole('menu').waitFor();
    assert.equal(await dan.page.getByRole('menuitem').allInnerTexts(), ['Share', 'Download', 'Copy…']);
    assert.is(await dan.button('Upload').count(), 0);
    assert.is(await (await dan.page.request.get('/files/home/anna/team/ben/final')).text(), 'draft');
    const data = { folder: '/home/anna/team/ben', name: 'new', from: 'final', names: ['final'] };
    for (const call of ['makeFolder', 'rename', 'remove'])
      assert.match(
        await (await dan.page.request.post(`/api/${call}`, { data, headers: { origin: dan.base } })).text(),
        /permission.denied/i,
        call,
      );
  });

  test('a member deletes a file of her home from the trash forever, but none of the team folder', async () => {
    await rootOf(cluster).script('touch /home/clara/own; rm /home/clara/own');
    await clara.navigate('/trash');
    for (const deletedBy of ['root', 'ben']) await clara.row(`by ${deletedBy}`).getByRole('checkbox').check();
    await clara.button('Delete forever').click();
    await clara.button('Delete forever', clara.page.getByRole('dialog')).click();
    await clara.waitForText(/Permanently deleted “own”. Could not delete “junk”.*Only root can permanently delete/);
    await clara.row('by root').waitFor({ state: 'detached' });
    await clara.row('by ben').waitFor();
  });

  const missingMount = missingForMount();
  if (missingMount !== undefined) test('revoking holds on a mount', () => skipIf(missingMount));

  test('revoking holds at the next request in the console, the shell, a mount, S3, WebDAV and links', async () => {
    const user = new ShellUser(cluster, 'ben');
    await user.must(['login'], { stdin: (await cluster.must(['invite', 'user', 'ben'])).stdout });
    const key = JSON.parse((await user.must(['key', 'add', 'programs', '--s3', '--json'])).stdout);
    const s3 = new S3Client(new S3User(`http://127.0.0.1:${cluster.basePort + 100}`, key));
    // S3 serves only /s3, so the folder becomes a bucket. Its grants move with it.
    await s3.request('PUT', '/s3/first');
    await cluster.must(['mv', '/home/anna/team', '/s3']);
    const shell = new ShellClient(cluster, user.env);
    const host = { path: (name: string) => cluster.path(name), start: cluster.spawn.bind(cluster) };
    const mounts = missingMount === undefined ? [await MountClient.mount(host, 'ben', user.env, [])] : [];
    const clients: Client[] = [
      ...mounts,
      shell,
      s3,
      new DavClient(new DavUser(cluster.gatewayUrl(), key)),
      await ConsoleClient.logIn(await shell.run('console')),
    ];
    const [reader, uploader] = [
      new LinkClient(await shell.share('/s3/team/clara', 'read')),
      new LinkClient(await shell.share('/s3/team/clara', 'add')),
    ];
    const outcomes = async (round: string) => {
      const requests = {
        ...Object.fromEntries(
          clients.flatMap((client) => [
            [`${client.name} reads`, client.read('/s3/team/clara/final')],
            [`${client.name} lists`, client.list('/s3/team/clara')],
            [
              `${client.name} writes`,
              client.write(`/s3/team/ben/${round}-${client.name}`, {
                content: 'x',
                mode: undefined,
                mtimeMs: undefined,
              }),
            ],
          ]),
        ),
        'link reads': reader.read('final'),
        'link writes': uploader.upload(round, 'x'),
      };
      return Promise.all(
        Object.entries<Promise<unknown>>(requests).map(([name, request]) =>
          request.then(
            () => `${name}: ok`,
            (error) => `${name}: ${error instanceof Refused ? 'refused' : error}`,
          ),
        ),
      );
    };
    try {
      await anna.navigate('/shared');
      await anna.button('Manage').click();
      await anna.page.getByLabel('Access of ben').waitFor();
      assert.equal(
        (await outcomes('before')).filter((line) => !line.endsWith(': ok')),
        [],
      );
      for (const mount of mounts) await Promise.all([mount.list('/s3/team/clara'), mount.read('/s3/team/clara/final')]);

      await Promise.all([
        anna.page.waitForResponse('**/api/setGrant'),
        anna.page.getByLabel('Access of ben').selectOption('remove'),
      ]);

      assert.equal(
        (await outcomes('after')).filter((line) => !line.endsWith(': refused')),
        [],
      );
    } finally {
      await Promise.all([shell, ...mounts].map((each) => each.close()));
    }
    for (const tab of [anna, ben, clara, dan]) await tab.close();
  });

  test("root's first page says who can open its files, and a removed person's name is given back only on request", async () => {
    const tab = await open();
    await openLoginLink(tab, (await cluster.must(['console'])).stdout.trim());
    await tab.waitForText('only root can open what you add here');
    await rootOf(cluster).script('mkdir /home/dan/Club; grant view /home/dan/Club ben');
    await tab.page.getByRole('link', { name: 'People' }).click();
    await tab.choose('More actions for dan', 'Remove');
    await tab.page.getByLabel('Their own folder').selectOption('trash');
    await tab.button('Remove').click();
    await tab.waitForText('Kept 1 shared folder: /home/dan/Club');
    await tab.button('Invite a person').click();
    await tab.fill({ 'Full name': 'Dan' });
    await tab.button('Invite').click();
    await tab.waitForText('still belongs to a removed user');
    await tab.page.getByLabel('This is the removed dan').check();
    await tab.button('Invite').click();
    await tab.waitForText('Login link for dan');
    assert.is(await rootOf(cluster).script('stat -c %U /home/dan/Club'), 'dan\n');
    await tab.close();
  });
}

skipGroupIf(missingBrowser, declareBrowserTests);

test.run();

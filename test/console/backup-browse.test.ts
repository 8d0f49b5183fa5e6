// Browsing a backup in the console and restoring from it: what root and an administrator see, that nothing is
// overwritten, and that the secret stays out of an administrator's reach.

import { execFileSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BackupFolder, RestoreStatus } from '../../src/console/api/backup-browser.ts';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { backUp, saveSecret } from '../backup/targets.ts';
import { until } from '../cluster/cluster-status.ts';
import { hashFile, LiveCluster, writeRandomFile } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { skipIf } from '../support/skip.ts';
import { BrowserTab, launch, missingBrowser } from './browser.ts';

/** Returns the call's only item, or throws its problem. */
type Caller = <Item>(call: string, params?: object) => Promise<Item>;

let cluster: LiveCluster;
let root: ShellUser;
let anna: ShellUser;
let asRoot: Caller;
let asAnna: Caller;
let asBen: Caller;
let point: number;
let videoHash: string;

async function logIn(user: ShellUser): Promise<Caller> {
  const gateway = new DavUser(cluster.url('gateway-1'));
  const code = new URL((await user.must(['console'])).stdout.trim()).hash.slice(1);
  const { headers } = await gateway.request('POST', '/api/login', { origin: gateway.url }, code);
  const own = { cookie: String(headers['set-cookie']), origin: gateway.url };
  return async (call, params = {}) => {
    const { text } = await gateway.request('POST', `/api/${call}`, own, JSON.stringify(params));
    const { item, problem } = JSON.parse(text.split('\n')[0] ?? '');
    if (problem !== undefined) throw new Error(`${problem.code}: ${problem.message} ${problem.hint}`);
    return item;
  };
}

const problemOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'succeeded', String);
const at = (path: string) => ({ name: 'usb', point, path });
const namesIn = async (caller: Caller, path: string): Promise<string[]> =>
  (await caller<BackupFolder>('backupFolder', at(path))).entries.map(({ name }) => name);

async function restore(caller: Caller, path: string): Promise<RestoreStatus> {
  let status = await caller<RestoreStatus>('restoreFromBackup', at(path));
  await until('the restore', 100, async () => {
    [status = status] = await caller<RestoreStatus[]>('backupRestores');
    return status.state !== 'running' || status.state;
  });
  return status;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 3, gateways: 1, capacity: '512M', shell: 'in-process' });
  root = rootOf(cluster);
  anna = await ShellUser.add(cluster, 'anna');
  const ben = await ShellUser.add(cluster, 'ben');
  await cluster.must(['user', 'set', 'anna', '--role', 'admin']);
  await saveSecret(cluster);
  videoHash = await writeRandomFile(cluster.path('video'), 3_000_000);
  await writeRandomFile(cluster.path('note'), 5000);
  await anna.script(`cd /home/anna; mkdir -p Trip/Day Many; put video Trip/Day/video; put note Trip/note
    echo first | put - plan.txt; echo gone | put - '<b>gone.txt'; ln -s plan.txt link
    touch ${Array.from({ length: 201 }, (_, number) => `Many/${1000 + number}`).join(' ')}`);
  await ben.script(`cd /home/ben; mkdir Recipes Later; echo private | put - diary; echo cake | put - Recipes/cake
    grant view Recipes anna`);
  await root.script(`mkdir -p /team/closed /vault/inner; chmod 777 /team; chmod 700 /team/closed /vault
    echo a | put - /team/open; echo b | put - /team/closed/b; echo c | put - /team/secret; chmod 600 /team/secret
    echo d | put - /vault/inner/d; mkdir /drop; chmod 777 /drop; mv /team /drop/team`);
  [asRoot, asAnna, asBen] = await Promise.all([logIn(root), logIn(anna), logIn(ben)]);
  await asAnna('addBackup', { name: 'usb', url: cluster.path('usb') });
  ({ point } = await backUp(cluster, 'usb'));
  await anna.script("cd /home/anna; rm -r Trip '<b>gone.txt'; echo second | put -f - plan.txt");
  await ben.script('grant edit /home/ben/Later anna');
  await backUp(cluster, 'usb');
});

test.after(() => cluster?.down());

test('points are listed newest first, from a time or a number on', async () => {
  type Points = { points: { number: number; wallMs: number }[] };
  const numbersFrom = async (from?: object): Promise<number[]> =>
    (await asAnna<Points>('backupPoints', { name: 'usb', from })).points.map(({ number }) => number);
  const { wallMs } = (await asAnna<BackupFolder>('backupFolder', at('/'))).point;

  assert.equal(await numbersFrom(), [point + 1, point]);
  assert.equal(await numbersFrom({ kind: 'time', wallMs }), [point]);
  assert.equal(await numbersFrom({ kind: 'time', wallMs: wallMs - 1 }), []);
  assert.equal(await numbersFrom({ kind: 'number', number: point }), [point]);
});

test('a large folder is listed in pages', async () => {
  const first = await asAnna<BackupFolder>('backupFolder', at('/home/anna/Many'));
  const second = await asAnna<BackupFolder>('backupFolder', { ...at('/home/anna/Many'), after: '1199' });

  assert.equal([first.entries.length, first.hasMore, second.entries.length, second.hasMore], [200, true, 1, false]);
});

test("an administrator sees only what she could read at the point, although root has opened another user's files", async () => {
  assert.equal(await namesIn(asRoot, '/home/ben'), ['Later', 'Recipes', 'diary']);

  assert.equal(await namesIn(asAnna, '/home/ben/Recipes'), ['cake']);
  assert.not.ok((await namesIn(asAnna, '/home/ben').catch((): string[] => [])).includes('diary'));
  for (const path of ['/home/ben/Later', '/vault', '/drop/team/closed'])
    assert.match(await problemOf(namesIn(asAnna, path)), 'permission-denied', path);
  assert.match(await problemOf(asAnna('restoreFromBackup', at('/home/ben/diary'))), 'permission-denied');
  assert.match(await problemOf(namesIn(asBen, '/home/ben')), 'permission-denied');
});

test('a restore leaves out what the user could not read, and fails where she cannot write', async () => {
  const team = await restore(asAnna, '/drop/team');
  const cake = await restore(asAnna, '/home/ben/Recipes/cake');

  assert.equal([team.to, team.files, team.failed], ['/drop/team (restored)', 1, 2]);
  assert.is(await root.script("find '/drop/team (restored)' -type f"), '/drop/team (restored)/open\n');
  assert.equal([cake.state, cake.to], ['failed', undefined]);
  assert.match(cake.problems.join(), /permission denied/i);
  assert.is(await root.script('ls /home/ben/Recipes'), 'cake\n');
  assert.equal(await asRoot('backupRestores'), []);
});

test('an administrator who was added after the point cannot open it', async () => {
  const carl = await ShellUser.add(cluster, 'carl');
  await cluster.must(['user', 'set', 'carl', '--role', 'admin']);

  assert.match(await problemOf(namesIn(await logIn(carl), '/')), 'Your account did not exist');
});

test('a deleted folder returns to its place, with its contents', async () => {
  const { state, to, files, bytes, problems } = await restore(asAnna, '/home/anna/Trip');
  await anna.must(['get', '/home/anna/Trip/Day/video', 'video-back']);

  assert.equal([state, to, files, bytes, problems], ['done', '/home/anna/Trip', 2, 3_005_000, []]);
  assert.is(await hashFile(cluster.path('video-back')), videoHash);
});

test('a restore overwrites nothing, and a symbolic link stays one', async () => {
  for (const name of ['plan.txt', 'plan.txt', 'link']) await restore(asAnna, `/home/anna/${name}`);

  const script = "cd /home/anna; cat plan.txt 'plan (restored).txt' 'plan (restored 2).txt' 'link (restored)'";
  assert.is(await anna.script(script), 'second\nfirst\nfirst\nsecond\n');
});

test('missing parents get their old modes, and what root restores belongs to its old owner', async () => {
  await root.script('rm -r /vault /home/ben/diary');

  await restore(asRoot, '/vault/inner/d');
  await restore(asRoot, '/home/ben/diary');

  assert.is(await root.script('cat /vault/inner/d'), 'd\n');
  assert.match((await anna.run(['cat', '/vault/inner/d'])).stderr, /permission denied/i);
  assert.match(await root.script('ls -l /home/ben/diary'), / ben /);
});

test("an administrator can neither read the secret or a backup's key, nor choose that key", async () => {
  const { targets } = await asAnna<{ targets: { settings: object }[] }>('backups');
  const change = { kind: 'set-target', settings: targets[0]?.settings, secrets: { key: 'ab'.repeat(32) } };
  const report = { kind: 'report', name: 'usb', report: { completeMs: 1 } };

  for (const line of ['secret show', 'backup points usb', 'backup restore usb /home/ben /drop/ben', 'backup add b b']) {
    const { code, stdout, stderr } = await anna.run(line.split(' '));
    assert.equal([code === 0, stdout], [false, ''], line);
    assert.match(stderr, 'Administrators can add, browse and restore backups in the console', line);
  }
  for (const each of [change, report])
    assert.match(await problemOf(asAnna('changeBackups', { change: each })), 'permission-denied');
  assert.match(await root.script('log --admin'), /anna .*opened backup usb in the console/);
});

test('a missing point, path or disk is explained', async () => {
  assert.match(await problemOf(asRoot('backupFolder', { ...at('/'), point: 999 })), 'has no such point');
  assert.match(await problemOf(asRoot('restoreFromBackup', at('/nothing'))), 'not-found');
  assert.match(await problemOf(asRoot('restoreFromBackup', at('/'))), 'Select a file or folder');
  renameSync(cluster.path('usb'), cluster.path('unplugged'));
  const problem = await problemOf(asRoot('backupPoints', { name: 'usb' }));
  renameSync(cluster.path('unplugged'), cluster.path('usb'));
  assert.match(problem, cluster.path('usb'));
});

test('a restore goes on without its request, one for each user, and can be stopped', async () => {
  const seeders = ['seeder-1', 'seeder-2', 'seeder-3'].map((name) => String(cluster.pid(name)));
  const stateOf = async (): Promise<string> => (await asAnna<RestoreStatus[]>('backupRestores'))[0]?.state ?? '';
  await anna.script('rm -r /home/anna/Trip');
  execFileSync('kill', ['-STOP', ...seeders]);
  try {
    const { id } = await asAnna<RestoreStatus>('restoreFromBackup', at('/home/anna/Trip'));
    assert.match(await problemOf(asAnna('restoreFromBackup', at('/home/anna/link'))), 'Another restore');
    await asRoot('stopRestore', { id });
    assert.is(await stateOf(), 'running');
    await asAnna('stopRestore', { id });
    await until('the stop', 100, async () => (await stateOf()) === 'stopped' || 'running');
  } finally {
    execFileSync('kill', ['-CONT', ...seeders]);
  }
  assert.not.match(await anna.script('ls /home/anna'), 'Trip');
});

test('in Chromium, an administrator picks a date, finds a deleted file and restores it', async () => {
  skipIf(missingBrowser);
  const browser = await launch();
  try {
    const tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(anna);
    const link = (name: string | RegExp) => tab.page.getByRole('main').getByRole('link', { name, exact: true });
    await tab.page.goto('/cluster/backups');
    await link('Browse usb').click();
    await tab.fill({ 'On or before': '2001-01-01' });
    await tab.button('Show').click();
    await tab.waitForText('There is no backup from this day or earlier');
    await tab.fill({ 'On or before': new Date().toISOString().slice(0, 10) });
    await tab.button('Show').click();
    await link(/ at \d\d:/)
      .nth(1)
      .click();
    for (const name of ['home', 'anna']) await link(name).click();
    await tab.button('Restore <b>gone.txt').click();
    await tab.button('Restore', tab.page.locator('dialog')).click();
    await tab.waitForText('Restored “<b>gone.txt”');
    await tab.close();
  } finally {
    await browser.close();
  }
  assert.is(await anna.script("cat '/home/anna/<b>gone.txt'"), 'gone\n');
});

test('a former administrator loses a point that is still open', async () => {
  await namesIn(asAnna, '/home/anna');

  await cluster.must(['user', 'set', 'anna', '--role', 'user']);

  assert.match(await problemOf(namesIn(asAnna, '/home/anna')), 'permission-denied');
});

test.run();

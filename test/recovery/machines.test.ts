// The `machine` commands, from three machines back to one, and the loss of that machine's first disk.

import { readdirSync, rmSync, statSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf } from '../access/shell-user.ts';
import { pause } from '../cluster/live-cluster.ts';
import { BrowserTab, launch, missingBrowser } from '../console/browser.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { skipIf } from '../support/skip.ts';

let cluster: ServedCluster;
const content = 'kept '.repeat(50_000);
const machines = async (): Promise<string> => (await cluster.run(['machine', 'ls'])).stdout.replace(/ +\S+$/gm, '');

test.before(async () => {
  cluster = await ServedCluster.up([]);
  await cluster.start('pc1', ['second-disk']);
  await cluster.join('pc2');
  await cluster.join('pc3');
  // Root's first key would not outlast a removal in the console.
  await cluster.must(['login'], { stdin: (await cluster.must(['secret', 'show'])).stdout });
  await cluster.must(['put', '-', '/file'], { stdin: content });
  await cluster.waitForStatus(/^OK.*^pc3 +(?:follower|leader)/ms);
});
test.after(() => cluster?.down());

test('dry runs and wrong names change nothing', async () => {
  const before = await machines();
  assert.match(before, /^pc1 +up +127\.0\.0\.1 +\w+ +2 of 2 up/m);
  assert.match((await cluster.must(['machine', 'remove', 'pc1', '--dry-run'])).stderr, '2 disks remain');
  await cluster.must(['machine', 'rename', 'pc2', 'attic', '--dry-run']);
  assert.not.match((await cluster.must(['machine', 'replace', 'pc2', '--dry-run'])).stdout, 'OFSM1');
  for (const [line, message] of [
    ['machine remove pc9 --yes', 'no machine named pc9'],
    ['machine remove pc2', '--yes'],
    ['machine rename pc2 pc3', 'already a machine named pc3'],
    ['machine rename pc2 a-disk1', 'the name must'],
    ['invite machine pc2', 'offshore machine replace pc2'],
  ] as const) {
    const { code, stderr } = await cluster.run(line.split(' '));
    assert.match(stderr, message, stderr);
    assert.is.not(code, 0);
  }
  assert.is(await machines(), before);
});

test('a renamed machine starts with its old command', async () => {
  await cluster.must(['machine', 'rename', 'pc2', 'attic']);
  await cluster.waitForStatus(/^attic .*^attic-disk1 +up/ms);
  await cluster.stop('pc2');
  await cluster.start('pc2');
  while (!/^attic +up/m.test(await machines())) await pause(500);
});

test('the console renames and removes a machine', async () => {
  skipIf(missingBrowser);
  const browser = await launch();
  try {
    const tab = await (await BrowserTab.open(browser, cluster.gatewayUrl())).logIn(rootOf(cluster));
    await tab.navigate('/cluster/machines');
    await tab.choose('More actions for machine pc3', 'Rename');
    await tab.fill({ 'New name': 'garage' });
    await tab.button('Rename').click();
    await tab.choose('More actions for machine garage', 'Remove');
    await tab.waitForText('3 disks remain');
    await tab.button('Remove machine').click();
    await tab.waitForText('Removed garage');
  } finally {
    await browser.close();
  }
  assert.not.match(await machines(), /pc3|garage/);
});

test('the shell removes machines, but not the last one', async () => {
  if (missingBrowser) await cluster.must(['machine', 'remove', 'pc3', '--yes']);
  await cluster.must(['machine', 'remove', 'attic', '--yes']);
  assert.match((await cluster.machine('pc2').process.done).stderr, 'To add this machine again');
  assert.match(await machines(), /^NAME.*\npc1 +up .*\n$/);
  assert.match((await cluster.run(['machine', 'remove', 'pc1', '--yes'])).stderr, 'no other machine has a disk');
  assert.is((await cluster.must(['cat', '/file'])).stdout, content);
});

test('after the loss of the first disk, the names come from the second', async () => {
  const secret = (await cluster.must(['secret', 'show'])).stdout;
  await cluster.must(['mkdir', '/last']);
  const [sinceMs, copy] = [Date.now(), cluster.path('second-disk/seeder-2/names.backup')];
  await cluster.must(['mkdir', '/mark']);
  while ((statSync(copy, { throwIfNoEntry: false })?.mtimeMs ?? 0) < sinceMs + 1000) {
    await cluster.must(['touch', '/mark']);
    await pause(1000);
  }
  await cluster.stop('pc1');
  for (const name of readdirSync(cluster.path('pc1'))) rmSync(cluster.path(`pc1/${name}`), { recursive: true });
  await cluster.start('pc1', ['second-disk']).then(
    () => assert.unreachable('a new cluster was created'),
    ({ message }) => assert.match(message, '`offshore serve --recover'),
  );
  await cluster.start('pc1', ['second-disk', '--recover', '--yes'], secret);
  await cluster.must(['stat', '/last']);
  assert.is((await cluster.must(['cat', '/file'])).stdout, content);
  await cluster.waitForStatus(/`offshore seeder replace pc1-disk1`/);
  await cluster.must(['seeder', 'replace', 'pc1-disk1', '--yes']);
});

test.run();

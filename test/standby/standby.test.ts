// A standby from its first start to its promotion. The tests continue each other.

import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openWithSecret } from '../../src/backup/open-backup.ts';
import { writeReceipt } from '../../src/backup/standby-receipts.ts';
import { day } from '../../src/base/limits/measures.ts';
import { backupDeps } from '../../src/roles/backup/targets.ts';
import { observe } from '../../src/roles/gateway/alarms/condition.ts';
import { isPortFree } from '../../src/roles/local-cluster/node-process.ts';
import { pause, type Ran } from '../cluster/live-cluster.ts';
import { BrowserTab, launch, missingBrowser } from '../console/browser.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { openLoginLink } from '../serve/console-steps.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { skipIf } from '../support/skip.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { filesBelow, Sites } from './sites.ts';

let [sites, folder, basePort, key, link, pings] = [undefined as unknown as Sites, '', 0, '', '', 0];
const pingServer = createServer((_, response) => {
  pings += 1;
  response.end();
});

async function assertFails(running: Promise<Ran>, code: number, text: string | RegExp): Promise<void> {
  const ran = await running;
  assert.match(ran.stdout + ran.stderr, text);
  assert.is(ran.code, code);
}

const onStandby = (line: string) =>
  sites.second.run(line, { env: { OFFSHORE_TRACKER: `http://127.0.0.1:${basePort + 1}` } });
const promote = (flags: string) => sites.second.run(`standby promote ${sites.second.home} ${flags}`);
const packs = () => filesBelow(sites.path('backup/packs'));

test.before(async () => {
  [folder, basePort] = [await makeTempFolder(), await freeBasePort()];
  const [first, second] = [{ address: '127.0.0.2' }, { address: '127.0.0.3' }];
  sites = new Sites({ folder, basePort, first, second, disks: 4, target: { url: `${folder}/backup`, env: {} } });
  await once(pingServer.listen(0, '127.0.0.1'), 'listening');
  await sites.startFirst();
  await sites.change(200_000);
  key = (await sites.first.must('key add reader')).trim();
  link = /http\S+/.exec(await sites.first.must('share /files/edited'))?.[0] ?? '';
});

test.after(async () => {
  pingServer.close();
  await sites[Symbol.asyncDispose]();
  await removeTempFolder(folder);
});

test('wrong input is refused before anything is written', async () => {
  const { first, second } = sites;
  await assertFails(sites.startStandby().done, 5, 'There is no backup in');
  await sites.addTarget();
  await sites.backUp();
  const standby = `--standby=${sites.path('backup')}`;
  await assertFails(
    second.serve([standby], { stdin: await first.must('secret make') }).done,
    6,
    'The secret does not open',
  );
  await assertFails(second.serve([standby]).done, 2, 'requires the cluster secret');
  await assertFails(second.serve([standby, '--recover']).done, 2, 'cannot be used with a standby');
  await assertFails(second.serve(['--standby-ping=http://127.0.0.1/']).done, 2, 'requires --standby');
  await assertFails(second.serve([standby, '--standby-ping=http://[']).done, 2, 'must be a valid URL');
  await assertFails(first.run(`serve ${first.home} ${standby}`), 2, 'already has a cluster');
  await assertFails(first.run(`standby promote ${first.home}`), 2, 'There is no standby in');
  assert.not.ok(existsSync(second.home));
});

test('a standby fetches the point, reports that, listens only on 127.0.0.1, and is read-only', async () => {
  const before = filesBelow(sites.path('backup'));
  const ping = `--standby-ping=http://127.0.0.1:${(pingServer.address() as AddressInfo).port}/`;
  await sites.startStandby([ping]).says(/Ready to take over with point \d+/);

  assert.is(pings, 1);
  assert.match(
    filesBelow(sites.path('backup'))
      .filter((name) => !before.includes(name))
      .join(),
    /^standbys\/\w{16}$/,
  );
  for (const [host, port] of [
    ['127.0.0.3', 1],
    ['127.0.0.1', 100],
    ['127.0.0.1', 200],
  ] as const)
    assert.ok(await isPortFree(basePort + port, host), `${host}:${port}`);
  assert.match((await onStandby('ls /files')).stdout, 'edited');
  for (const line of [
    'mkdir /new',
    'rm /files/edited',
    'user add ben',
    'backup resume cloud',
    'config set balance off',
  ])
    await assertFails(onStandby(line), 6, 'A standby is read-only');
  assert.match(await sites.second.must(`standby ${sites.second.home}`), /It proved .* ago that it can take over/);
  await assertFails(sites.second.run(`serve ${sites.second.directories.join(' ')}`), 2, 'already running');
});

test('the first site shows the proof, and raises an alarm until an overdue standby is forgotten', async () => {
  const { first } = sites;
  const { signal } = new AbortController();
  const { repository } = await openWithSecret(
    { url: sites.path('backup') },
    async () => sites.secret,
    backupDeps,
    signal,
  );
  const longAgo = Date.now() - 3 * day;
  await writeReceipt(
    repository,
    'ab'.repeat(8),
    { name: 'cellar', provedMs: longAgo, pointMs: longAgo, state: 'following' },
    signal,
  );
  await writeReceipt(
    repository,
    'cd'.repeat(8),
    { name: 'ahead', provedMs: Date.now() + day, pointMs: 0, state: 'following' },
    signal,
  );
  await sites.backUp();

  await assertFails(first.run('status'), 1, /standby second: proved .* ago that it can take over/);
  const { stdout } = await first.run('status');
  assert.match(stdout, /STANDBY OVERDUE cellar: proved 3 days ago/);
  assert.match(stdout, /standby ahead: proved \d+ s ago/);
  const status = JSON.parse((await first.run('status --json')).stdout);
  assert.match(observe(status)?.message.text ?? '', 'The standby “cellar” has not proved for 3 days');

  await first.shell(
    `${/offshore (backup forget-standby \w+)/.exec(stdout)?.[1]}\nbackup forget-standby ahead\nbackup now`,
  );
  assert.not.match(await first.must('backup ls'), 'cellar');
  await assertFails(first.run('backup forget-standby cellar'), 4, 'There is no standby named cellar');
});

test('the console shows the proof on the overview and with the backup', async () => {
  skipIf(missingBrowser);
  const browser = await launch();
  try {
    const tab = await BrowserTab.open(browser, `http://127.0.0.2:${basePort + 200}`);
    await openLoginLink(tab, (await sites.first.must('console')).trim());
    for (const path of ['/cluster', '/cluster/backups']) {
      await tab.navigate(path);
      await tab.page.getByText(/The standby second proved .* ago that it can take over/).waitFor();
    }
  } finally {
    await browser.close();
  }
});

test('a cycle fetches only the new chunks, and frees those of the old point', async () => {
  const bytes = await sites.change(200_000);
  const point = await sites.backUp();

  assert.is(await sites.update(), point);
  const fetched =
    Number([...(sites.second.server?.output.stdout ?? '').matchAll(/fetching ([\d.]+) MB/g)].at(-1)?.[1]) * 1e6;
  assert.ok(Math.abs(fetched - bytes) < 0.1 * bytes, `${fetched} of ${bytes} bytes`);
  const storedChunks = async () =>
    JSON.parse((await onStandby('gc --json')).stdout).seeders.some(
      (each: { freshChunks: number }) => each.freshChunks > 0,
    );
  while (await storedChunks()) await pause(500);
});

test('a standby keeps its chunks when its backup moves, and fetches those of a lost disk again', async () => {
  const { second } = sites;
  await second.server?.kill('SIGTERM');
  cpSync(sites.path('backup'), sites.path('moved'), { recursive: true });
  await second.serve([`--standby=${sites.path('moved')}`], { stdin: sites.secret }).says(/Ready to take over/);
  assert.match(second.server?.output.stdout ?? '', 'after fetching 0 bytes');

  await second.server?.kill();
  for (const path of [second.directories[3] ?? '', `${second.home}/standby/blocks/CURRENT`])
    rmSync(path, { recursive: true });
  await sites.startStandby().says(/Ready to take over/);
});

test('a point whose chunks the backup lacks does not replace the kept one, whose chunks stay', async () => {
  const before = packs();
  await sites.change(200_000);
  await sites.backUp();
  for (const name of packs())
    if (!before.includes(name) && !/\.[12]$/.test(name))
      renameSync(sites.path(`backup/packs/${name}`), sites.path('lost'));

  await assertFails(
    sites.second.run(`standby update ${sites.second.home}`),
    1,
    /The last cycle failed: The backup lacks .* of point/,
  );
  assert.is(pings, 4);
  assert.is((await onStandby('gc run --now')).code, 0);
});

test('promotion is refused while the first site is alive', async () => {
  await assertFails(
    promote('--yes'),
    7,
    /has a newer point.*seems to be alive: first responds, and it has written point/s,
  );
  await sites.first.server?.kill();
  await assertFails(promote('--yes'), 7, /seems to be alive: it has written point/);
  await assertFails(promote('--json'), 2, '--json is not an option of standby promote');
  await assertFails(promote('--force'), 2, 'Nothing was changed');
  assert.not.ok(readdirSync(`${sites.second.home}/standby`).includes('promote'));
});

test('the promoted cluster has the kept point, its keys and links, and resumes the backup', async () => {
  const { second } = sites;
  const kept = [...sites.digests.keys()].at(-2);

  assert.match((await promote('--force --yes')).stdout, 'This machine is now the cluster, at 127.0.0.3');
  assert.is(await sites.pointOfSecond(key), kept);
  assert.ok((await new LinkClient(link.replace('127.0.0.2', '127.0.0.3')).read('')).length > 0);
  assert.match(
    await second.shell('mkdir /after\nrepair -q --wait\nfsck\nbackup now'),
    /OK: .*all copies present.*is complete/s,
  );
  assert.equal(JSON.parse(await second.must('backup ls --json')).standbys, undefined);
  await assertFails(promote('--yes'), 7, 'has been promoted');

  await second.server?.kill();
  await sites.startStandby().says(/--standby is ignored/);
  await second.server?.says(/OFFSHORE is running/);
  await second.must('ls /after');
});

test('a first site that returns stops writing to the backup', async () => {
  const { first, second } = sites;
  await second.server?.kill();
  await first.serve([sites.unlockOption(first)]).says(/OFFSHORE is running/);
  const points = readdirSync(sites.path('backup/points'));
  await first.must('mkdir /late');

  await assertFails(
    first.run('backup now'),
    7,
    /The standby second was promoted.*offshore backup forget-standby second/s,
  );
  assert.equal(readdirSync(sites.path('backup/points')), points);
  assert.match(await first.shell('backup forget-standby second\nbackup now'), 'is complete');
});

test.run();

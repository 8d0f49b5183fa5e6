// `config`, `gc` and `trash` as people and scripts use them.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

function desk() {
  const remote = new MemoryRemoteFiles();
  const say = (...words: readonly string[]): Promise<RunResult> => run(words, { remote, cwd: '/' });
  return { remote, say, asked: remote.collection.asked };
}

test('settings are shown and taken as people write them', async () => {
  const { say, remote } = desk();
  assert.match((await say('config')).stdout, /^history-age +7d +how long replaced and removed files are kept$/m);
  const { status, stderr } = await say('config', 'set', 'history-age', '90s');
  assert.equal([status, stderr], [0, 'history-age changed from 7d to 90s\n']);
  assert.is(remote.settings.now.historyAgeMs, 90_000);
  assert.is((await say('config', 'get', 'history-age')).stdout, '90s\n');
  assert.match((await say('config', 'show')).stdout, /^history-age +90s +\(7d\) /m);
  assert.equal(JSON.parse((await say('config', 'get', 'balance', '--json')).stdout).value, 'on');
});

test('the stored name is taken too, with a bare number in its unit; `cluster` may be said in full', async () => {
  const { say, remote } = desk();
  await say('config', 'cluster', 'set', 'down-ms', '60000');
  assert.is(remote.settings.now.downMs, 60_000);
  await say('config', 'set', 'down', '45');
  assert.is(remote.settings.now.downMs, 45_000, 'seconds, as everywhere');
});

test('a value that does not fit is refused with what does, and a dry run changes nothing', async () => {
  const { say, remote } = desk();
  const refused = async (...words: readonly string[]): Promise<readonly [number, string]> => {
    const { status, stderr } = await say('config', 'set', ...words);
    return [status, stderr.split('\n')[0] ?? ''];
  };
  assert.equal(await refused('collect-grace', '100d'), [2, 'offshore: config: collect-grace must be a duration from 0s to 29d, such as 90s or 7d']);
  assert.equal(await refused('balance', 'maybe'), [2, 'offshore: config: balance must be on or off']);
  assert.equal(await refused('rest-factor', '1001'), [2, 'offshore: config: rest-factor must be an integer from 0 to 1000']);
  assert.equal(await refused('default-class', 'copies=0'), [2, 'offshore: config: default-class must be a storage class such as copies=3 or ec=4+2']);
  const typed = await run(['config', 'set', 'history-age', '30'], { remote, cwd: '/', terminal: 'yes' });
  assert.equal([typed.status, typed.stderr.split('\n')[0]], [2, 'offshore: config: history-age 30: add a unit, such as 30h or 30d']);
  const [status, text] = await refused('speed', '9');
  assert.is(status, 4);
  assert.match(text, 'Unknown setting speed. Valid settings are default-class, inline-bytes, history-age,');
  assert.match((await say('config', 'set', 'down', '1m', '--dry-run')).stderr, 'down would change from 30s to 1m');
  assert.is(remote.settings.now.downMs, 30_000);
  for (const words of [['get'], ['set', 'down'], ['grow'], ['show', 'down']]) assert.is((await say('config', ...words)).status, 2, words.join(' '));
});

test('help on config tells of the command and of this machine', async () => {
  const { stdout } = await desk().say('help', 'config');
  assert.match(stdout, 'OFFSHORE_TRACKER');
  assert.match(stdout, 'config set NAME VALUE');
});

test('gc shows what waits, since when, and what each seeder still has of it', async () => {
  const { say } = desk();
  const { status, stdout } = await say('gc');
  assert.is(status, 0);
  assert.match(stdout, /^removed and replaced +5 removed files and directories \(3.0M\) and the history of 3 changes +oldest 3d, kept 7d$/m);
  assert.match(stdout, /^unreferenced +7 chunks, 1.0M +oldest 2h, kept 1d$/m);
  assert.match(stdout, /^seeder-2 +2 +9 chunks, 2.0M +1 +away$/m);
  assert.is(JSON.parse((await say('gc', 'status', '--json')).stdout).waiting.chunks, 7);
});

test('gc run waits for what is due; with --now it first lets the trash finish, then hurries', async () => {
  const { say, asked, remote } = desk();
  assert.match((await say('gc', 'run')).stderr, 'Nothing to delete now');
  assert.equal(asked.splice(0), ['until chunks']);
  await remote.collection.hurry('history');
  const { status, stderr } = await say('gc', 'run', '--now');
  assert.is(status, 0);
  assert.match(stderr, 'Deleted all unreferenced data\nseeder-2 is down: it will delete its chunks when it is back up\n');
  assert.equal(asked, ['history', 'until history', 'chunks', 'until space']);
});

test('a dry run and --no-wait do no more than they say', async () => {
  const { say, asked } = desk();
  assert.match((await say('gc', 'run', '--now', '--dry-run')).stderr, 'Would delete unreferenced data (7 chunks, 1.0M), quarantined data (4.0M)');
  assert.match((await say('trash', 'empty', '-n')).stderr, 'Would permanently delete 5 removed files');
  assert.equal(asked, []);
  assert.match((await say('gc', 'run', '--now', '--no-wait')).stderr, 'Deletion continues');
  assert.equal(asked, ['chunks']);
});

test('the trash is emptied only after a yes', async () => {
  const { say, asked } = desk();
  assert.is((await say('trash', 'empty')).status, 2);
  assert.equal(asked, []);
  const { status, stderr } = await say('trash', 'empty', '--yes');
  assert.is(status, 0);
  assert.match(stderr, 'Deleted 5 removed files and directories (3.0M) and the history of 3 changes. The space will be freed within 1d, or immediately with: gc run --now');
  assert.equal(asked, ['history', 'until history']);
  assert.match((await say('trash', 'empty', '--yes')).stderr, 'The trash is empty');
  assert.is((await say('trash', 'burn')).status, 2);
});

test.run();

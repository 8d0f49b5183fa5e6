// Two computers of one user keep a folder equal through a real cluster, with no command but `folder run`.

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { summaryOf, SyncMachine } from './sync-machine.ts';

let cluster: LiveCluster;
let [one, two] = [] as unknown as [SyncMachine, SyncMachine];
const remote = '/home/anna/Documents';
const inoOf = async (path: string): Promise<number> =>
  JSON.parse((await one.shell.must(['stat', '--json', `${remote}/${path}`])).stdout).ino;
const trashOf = (machine: SyncMachine): string[] => Object.values(machine.tree('/.offshore-sync/trash'));

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, capacity: '1G', shell: 'in-process' });
  await cluster.must(['user', 'add', 'anna']);
  one = await SyncMachine.logIn(cluster, 'one', 'anna');
  two = await SyncMachine.logIn(cluster, 'two', 'anna');
});

test.after(async () => {
  await one?.[Symbol.asyncDispose]();
  await two?.[Symbol.asyncDispose]();
  await cluster?.down();
});

test('the first sync merges both sides, and takes files of every size, their times and their executable bit', async () => {
  const files = {
    empty: Buffer.alloc(0),
    small: randomBytes(5000),
    medium: randomBytes(MiB),
    large: randomBytes(9 * MiB),
  };
  for (const [name, bytes] of Object.entries(files)) one.write(`sizes/${name}`, bytes);
  for (const machine of [one, two]) machine.write('both.txt', 'alike');
  two.write('run.sh', 'echo');
  fs.chmodSync(`${two.top}/run.sh`, 0o755);
  fs.utimesSync(`${one.top}/sizes/small`, 1e9, 1e9);
  fs.mkdirSync(`${one.top}/nothing`);

  for (const machine of [one, two])
    assert.match(await machine.must('add', machine.top, remote), 'offshore folder service');
  assert.match((await one.folder()).stdout, /: not running/);
  await Promise.all([one.run(), two.run()]);

  const sizes = Object.entries(files).map(([name, bytes]) => [`sizes/${name}`, summaryOf(bytes)]);
  for (const machine of [one, two])
    await machine.mustGet({ ...Object.fromEntries(sizes), 'both.txt': 'alike', 'run.sh': 'echo', nothing: '/' });
  assert.match(await one.must('sync'), /: up to date, 6 files/);
  await two.must('sync');
  await one.must('sync');
  assert.is(fs.statSync(`${two.top}/sizes/small`).mtimeMs, 1e12);
  assert.is(fs.statSync(`${one.top}/run.sh`).mode & 0o100, 0o100);
});

test('a renamed folder keeps its inode on every side, and edits in it are still noticed', async () => {
  const [remoteIno, localIno] = [await inoOf('sizes/large'), fs.statSync(`${two.top}/sizes/large`).ino];

  fs.renameSync(`${one.top}/sizes`, `${one.top}/nothing/moved`);
  await two.mustGet(one.tree());
  two.write('nothing/moved/empty', 'edited after the move');
  await one.mustGet(two.tree());

  assert.equal(
    [await inoOf('nothing/moved/large'), fs.statSync(`${two.top}/nothing/moved/large`).ino],
    [remoteIno, localIno],
  );
});

test('saving by renaming is an edit, and what it replaces elsewhere goes to the trash there', async () => {
  const ino = await inoOf('both.txt');

  fs.renameSync(`${one.top}/both.txt`, `${one.top}/both.txt~`);
  one.write('both.txt', 'saved');
  fs.rmSync(`${one.top}/both.txt~`);

  await two.mustGet(one.tree());
  assert.is(await inoOf('both.txt'), ino);
  assert.ok(trashOf(two).includes('alike'));
});

test('changes that other interfaces make arrive, also through a symbolic link in the cluster', async () => {
  await one.shell.script(
    `ln -s ${remote}/nothing /home/anna/link; echo one | put - /home/anna/link/linked; echo two | append - ${remote}/run.sh`,
  );

  await two.mustGet({ ...two.tree(), 'nothing/linked': 'one\n', 'run.sh': 'echotwo\n' });
});

test('edits on a paused folder become a conflict that both get, with a note and a notification', async () => {
  await two.must('pause');
  one.write('both.txt', 'first');
  two.write('both.txt', 'second');
  await one.must('sync');
  assert.is((await two.status()).state, 'paused');
  assert.is(two.tree()['both.txt'], 'second');

  await two.must('resume');

  const { notes } = await two.status('sync');
  assert.match(notes[0]?.path ?? '', /^both \(conflict, [\w.-]*, \d{4}-\d\d-\d\d\)\.txt$/);
  await one.mustGet({ ...two.tree(), 'both.txt': 'first', [notes[0]?.path ?? '']: 'second' });
  await until('the notification', 30, async () => two.logOf('notify-send').includes('Two versions') || 'none');
  for (const words of [['pause'], ['resume'], ['sync']]) await two.must(...words);
  assert.is(two.logOf('notify-send').split('Two versions').length, 2, 'it is not repeated');
  fs.rmSync(`${two.top}/${notes[0]?.path}`);
  assert.equal((await two.status('sync')).notes, []);
  await one.mustGet(two.tree());
});

test('ignored files stay where they are, and do not keep their directory from being deleted', async () => {
  one.write('.offshoreignore', '# comment\r\n*.log\r\nbuild/\r\n');
  one.write('project/main.c', 'main');
  await two.mustGet(one.tree());
  for (const path of ['project/a.log', 'project/build/out', 'project/.DS_Store', 'project/~$plan.docx'])
    two.write(path, 'litter');
  fs.symlinkSync('main.c', `${two.top}/project/link`);
  assert.match(await two.must('sync'), /skipped project\/link: Symbolic links/);
  assert.is((await one.shell.must(['ls', `${remote}/project`])).stdout, 'main.c\n');

  fs.rmSync(`${one.top}/project`, { recursive: true });

  await two.mustGet(one.tree());
  assert.is(trashOf(two).filter((text) => text === 'litter').length, 4);
});

test('many deletions wait: `keep` brings the files back, `confirm` deletes them, and one `undo` takes that back', async () => {
  for (let at = 0; at < 120; at += 1) one.write(`many/${at}`, `file ${at}`);
  const full = one.tree();
  await two.mustGet(full);
  const deleteMany = async (): Promise<void> => {
    fs.rmSync(`${one.top}/many`, { recursive: true });
    const { code, stdout } = await one.folder('sync');
    assert.equal([code, two.tree()], [1, full]);
    assert.match(
      stdout,
      /needs attention.*\n {2}deletions many: 120 files were deleted on this computer\n.*folder confirm.*folder keep/,
    );
  };

  await deleteMany();
  await one.must('keep', one.top);
  assert.equal(one.tree(), full);
  await deleteMany();
  const undo = /offshore (undo \w+)/.exec(await one.must('confirm', one.top))?.[1] ?? '';
  assert.match((await two.folder('sync')).stdout, '120 files were deleted in the cluster');
  await two.must('confirm');
  assert.not.ok(fs.existsSync(`${two.top}/many`));
  await one.shell.must([...undo.split(' '), '--yes']);

  for (const machine of [one, two]) await machine.mustGet(full);
});

test('an excluded directory stays in the cluster, also after a rename and when its parent is deleted here', async () => {
  two.write('nothing/moved/unsynced', 'must be uploaded first');
  await two.must('exclude', `${two.top}/nothing/moved`);
  await two.must('sync');
  assert.not.ok(fs.existsSync(`${two.top}/nothing/moved`));
  await one.shell.must(['mv', `${remote}/nothing/moved`, `${remote}/nothing/archive`]);
  fs.rmSync(`${two.top}/nothing`, { recursive: true });
  await two.must('sync');
  assert.is(two.tree()['nothing'], '/');

  await two.must('include', `${two.top}/nothing/archive`);

  await one.must('sync');
  await two.mustGet(one.tree());
  assert.is(two.tree()['nothing/archive/unsynced'], 'must be uploaded first');
});

test("the cluster lists a device's folders for their owner only, until they are removed", async () => {
  const reportOf = async (shell: Pick<LiveCluster, 'must'>, ...more: string[]) =>
    (await shell.must(['key', 'ls', '--json', ...more])).stdout
      .split('\n')
      .map((line) => JSON.parse(line || '{}'))
      .find(({ name }) => name === 'two').synced;
  await two.must('sync');

  const {
    folders: [{ upToDateMs, ...folder }],
  } = await reportOf(one.shell);
  assert.equal(folder, { local: two.top, remote, state: 'up-to-date' });
  assert.ok(Math.abs(Date.now() - upToDateMs) < 600_000);
  assert.is(await reportOf(cluster, '--user', 'anna'), undefined);

  const before = two.tree();
  await two.must('remove', two.top);
  assert.equal(
    [await reportOf(one.shell), two.tree(), fs.readdirSync(`${two.top}/.offshore-sync`)],
    [undefined, before, ['trash']],
  );
});

test('a second process is refused, and so is a request without the token', async () => {
  assert.match((await one.folder('run')).stderr, 'already being synced');
  const [port] = fs.readFileSync(`${one.home}/state/offshore/folders.control`, 'utf8').split(' ');
  assert.is((await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body: '{}' })).status, 403);
});

test('wrong input is refused by name, and changes no setting', async () => {
  const config = one.shell.env['XDG_CONFIG_HOME'] ?? '';
  const before = fs.readFileSync(`${config}/offshore/folders.json`, 'utf8');
  const refusals: readonly (readonly [readonly string[], string])[] = [
    [['add', `${one.top}/many`, '/home/anna/x'], 'is already synced'],
    [['add', config, '/home/anna/x'], 'contains your keys'],
    [['add', `${one.home}/bin/systemctl`, '/home/anna/x'], 'must be a directory'],
    [['add', `${one.home}/other`, `${remote}/run.sh`], 'must be a directory, not a file'],
    [['add', `${one.home}/other`, '/elsewhere'], '/elsewhere cannot be synced: Permission denied'],
    [['add', one.top], 'usage: folder add DIR PATH'],
    [['limit', '5'], 'the rate must be at least'],
    [['exclude', `${one.top}/run.sh`], 'must be a directory that the cluster has'],
    [['include', `${one.top}/many`], 'is not excluded'],
    [['pause', one.home], 'is not a synced folder'],
  ];

  for (const [words, text] of refusals) assert.match((await one.shell.run(['folder', ...words])).stderr, text);

  assert.is(fs.readFileSync(`${config}/offshore/folders.json`, 'utf8'), before);
  assert.not.ok(fs.existsSync(`${one.home}/other`));
});

test('`folder service` installs and starts a unit that runs this program, and `off` removes it', async () => {
  const unit = `${one.shell.env['XDG_CONFIG_HOME']}/systemd/user/offshore-folders.service`;

  await one.must('service');

  assert.match(fs.readFileSync(unit, 'utf8'), `ExecStart="${process.execPath}" "${cluster.program}" "folder" "run"`);
  assert.match(one.logOf('systemctl'), /--user enable --now offshore-folders.service\n$/);
  await one.must('service', 'off');
  assert.not.ok(fs.existsSync(unit));

  fs.writeFileSync(`${one.home}/bin/systemctl`, '#!/bin/sh\necho no bus >&2; exit 1\n');
  assert.match((await one.shell.run(['folder', 'service'])).stderr, /daemon-reload: no bus\n.*offshore folder run/);
});

test.run();

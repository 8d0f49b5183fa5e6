import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script, type RunOptions } from './shell-run.ts';

async function world(use: (options: RunOptions) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-edits-`);
  try {
    await use({ remote: new MemoryRemoteFiles(), cwd });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

test('append adds a file, a pipe or the output of a command, and makes a missing file', () => world(async (options) => {
  await writeFile(`${options.cwd}/local`, 'two\n');
  const result = await script('echo one | append - /log\nappend local /log\necho three >> offshore:/log\ncat /log\n', options);
  assert.is(result.status, 0, result.stderr);
  assert.is(result.stdout, 'one\ntwo\nthree\n');
  assert.match(result.stderr, /^\/log: now 4 bytes, content [0-9a-f]{5}, index \d+\n\/log: now 8 bytes/);
  assert.is((await run(['append', 'local', '/no/log'], options)).status, 4);
  assert.is((await run(['append', '-p', 'local', '/no/log'], options)).status, 0);
  assert.is((await run(['append', 'nothing', '/log'], options)).status, 4);
}));

test('a command that fails appends nothing', () => world(async (options) => {
  await script('echo one >> offshore:/log\ncat /log /missing >> offshore:/log\n', options);
  assert.is((await run(['cat', '/log'], options)).stdout, 'one\n');
}));

test('truncate sets a length, adds to it or takes from it', () => world(async (options) => {
  const sizes = async (size: string): Promise<string> => {
    const result = await run(['truncate', '-s', size, '/f'], options);
    return result.status === 0 ? (await run(['stat', '-c', '%s', '/f'], options)).stdout.trim() : `exit ${result.status}`;
  };
  assert.equal([await sizes('10'), await sizes('+2K'), await sizes('-1K'), await sizes('-5M'), await sizes('x')], ['10', '2058', '1034', '0', 'exit 2']);
  assert.is((await run(['truncate', '-c', '-s', '5', '/new'], options)).status, 0);
  assert.is((await run(['stat', '/new'], options)).status, 4);
  assert.is((await script('mkdir /d\ntruncate -s 5 /d\n', options)).status, 3);
  assert.is((await run(['truncate', '-n', '-s', '7', '/f'], options)).stdout, '\'/f\' to 7\n');
}));

test('quota sets one bound without touching the other, shows use, and df has it too; more is refused with 8 and says which tree', () => world(async (options) => {
  await script('mkdir /d\nquota set /d --space 2K\nquota set /d --inodes 5\ntruncate -s 1K /d/a\n', options);
  const shown = await run(['quota'], options);
  assert.match(shown.stdout, /^Space +Used +Use% +Inodes +Used +Use% +Path\n +2048 +1024 +50% +5 +1 +20% +\/d\n$/);
  const refused = await run(['truncate', '-s', '3K', '/d/b'], options);
  assert.is(refused.status, 8);
  assert.match(refused.stderr, /^offshore: truncate: cannot truncate '\/d\/b': Disk quota exceeded\n  \/d is limited to/);
  assert.match((await run(['df'], options)).stdout, /\/d +2 +1 +1 +50%\n/);
  assert.match((await run(['df', '-i'], options)).stdout, /\/d +1 +5 +20%\n/);
  assert.is((await script('quota set /d --space none\nquota rm /d\nquota /d\n', options)).stderr, 'There are no quotas\n');
  assert.is((await run(['quota', 'set', '/d'], options)).status, 2);
}));

test('xattr sets, lists, reads and removes attributes, of bytes too', () => world(async (options) => {
  await script('touch /a\nxattr set /a user.note "two words"\necho line | xattr set /a user.piped -\n', options);
  assert.is((await run(['xattr', 'ls', '-l', '/a'], options)).stdout, 'user.note=two words\nuser.piped=line\n\n');
  assert.is((await run(['xattr', 'get', '/a', 'user.note'], options)).stdout, 'two words');
  assert.match((await run(['stat', '/a'], options)).stdout, /Attributes: user\.note, user\.piped\n/);
  assert.is((await run(['xattr', 'rm', '/a', 'user.note', 'user.piped'], options)).status, 0);
  const missing = await run(['xattr', 'get', '/a', 'user.note'], options);
  assert.equal([missing.status, missing.stderr], [4, 'offshore: xattr: cannot read attribute \'user.note\' of \'/a\': No such attribute\n']);
  assert.is((await run(['xattr', 'set', '/a', 'user.note'], options)).status, 2);
}));

test('lock runs a command alone, gives the lock back, and stops a command that lost it', () => world(async (options) => {
  const nested = await script('lock /l -- lock --wait 0 /l -- echo both\nlock -s /l -- lock -s /l -- echo both\nlock\n', options);
  assert.is(nested.stdout, 'both\n');
  assert.match(nested.stderr, /^offshore: lock: cannot lock '\/l': Locked by another user or program\n/);
  assert.is((await run(['lock', '/l', '--', 'rm', '/missing'], options)).status, 4);
  const held = await script('lock /l -- lock', options);
  assert.match(held.stdout, /^exclusive {2}anyone {2}since index \d+, 30s left {2}\/l\n$/);
  await script('touch /f', options);
  const running = run(['lock', '/l', '--', 'tail', '-f', '/f'], options);
  await new Promise((resolve) => setTimeout(resolve, 20));
  (options.remote as MemoryRemoteFiles).lostLocks.abort();
  assert.is((await running).status, 5);
}));

test('owners are given and shown by their names on this machine', () => world(async (options) => {
  await script('touch /a\nchown 7:8 /a\nchown root /a\nchgrp root /a\n', options);
  assert.match((await run(['ls', '-l', '/a'], options)).stdout, / {2}1 {2}root {2}root {2}0 {2}/);
  assert.match((await run(['ls', '-n', '/a'], options)).stdout, / {2}1 {2}0 {2}0 {2}0 {2}/);
  assert.is((await run(['stat', '-c', '%U:%G %u:%g', '/a'], options)).stdout, 'root:root 0:0\n');
  const unknown = await run(['chown', 'nobody-has-this-name', '/a'], options);
  assert.equal([unknown.status, unknown.stderr.split('\n')[0]], [2, 'offshore: chown: invalid owner: \'nobody-has-this-name\'']);
}));

test('ln gives a file another name, replaces one with -f, and find knows who has several', () => world(async (options) => {
  const result = await script('echo one > offshore:/a\nmkdir /d\nln /a /d\necho two >> offshore:/d/a\ncat /a\nfind / -links 2\nstat -c %h /a\nrm /a\ncat /d/a\n', options);
  assert.is(result.stdout, 'one\ntwo\n/a\n/d/a\n2\none\ntwo\n', result.stderr);
  const refused = await run(['ln', '/d', '/e'], options);
  assert.equal([refused.status, refused.stderr], [3, 'offshore: ln: failed to create hard link \'/e\': Cannot create a hard link to a directory: use ln -s\n']);
  await script('touch /b', options);
  assert.is((await run(['ln', '/d/a', '/b'], options)).status, 7);
  assert.is((await run(['ln', '-f', '/d/a', '/b'], options)).status, 0);
}));

test('watch tells changes with the index to go on after, and ends after as many as asked for', () => world(async (options) => {
  await script('mkdir -p /d/e\ntouch /d/a /d/e/b\nmv /d/a /d/c\n', options);
  const all = await run(['watch', '-R', '--after', '0', '--count', '4', '/d'], options);
  assert.match(all.stdout, /^[-0-9T:+]+  \d+  make-directory  \/d\/e\n.*publish  \/d\/a\n.*publish  \/d\/e\/b\n.*rename  \/d\/a -> \/d\/c\n$/);
  const [first = ''] = (await run(['watch', '--json', '--after', '0', '--count', '2', '/d'], options)).stdout.split('\n');
  const { type, index } = JSON.parse(first) as { type: string; index: number };
  assert.is(type, 'change');
  const rest = await run(['watch', '--after', String(index), '--count', '1', '/d'], options);
  assert.match(rest.stdout, /publish  \/d\/a\n$/);
  assert.is((await run(['watch', '--count', '0', '/d'], options)).status, 2);
}));

test('tail -f prints what is added, also to a file that was replaced by a shorter one', () => world(async (options) => {
  await script('echo one | put - /log\n', options);
  let interrupt: () => void = () => undefined;
  const watch = options.remote.watch.bind(options.remote);
  const watching = new Promise<void>((resolve) => {
    Object.assign(options.remote, { watch: (...given: Parameters<typeof watch>) => { resolve(); return watch(...given); } });
  });
  const following = run(['tail', '-f', '/log'], { ...options, interrupts: (onInterrupt) => {
    interrupt = onInterrupt;
    return () => undefined;
  } });
  await watching;
  await script('echo two >> offshore:/log\n', options);
  await new Promise((resolve) => setTimeout(resolve, 20));
  await script('echo new > offshore:/log\n', options);
  await new Promise((resolve) => setTimeout(resolve, 20));
  interrupt();
  const { status, stdout } = await following;
  assert.is(status, 130);
  assert.is(stdout, 'one\ntwo\nnew\n');
}));

test('tail -f follows a file that is older than the history, and continues after the cluster was restored', () => world(async (options) => {
  await script('echo one | put - /log\n', options);
  const rounds = [
    async () => { throw new OffshoreError('pruned'); },
    () => script('echo two >> offshore:/log\n', options),
  ];
  Object.assign(options.remote, { async *watch(_: string, { after }: { readonly after?: number }) {
    const round = rounds.shift();
    if (after !== undefined || round === undefined) throw new OffshoreError('not-found');
    await round();
    yield { index: 1, changes: [] };
  } });
  const { stdout, stderr } = await run(['tail', '-f', '/log'], options);
  assert.is(stdout, 'one\ntwo\n');
  assert.match(stderr, 'may have been missed');
}));

test.run();

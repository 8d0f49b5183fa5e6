// The past as people use it: the shell on the client library, the real routes and the real state machine.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { generateOperationId } from '../../src/model/operation-origin.ts';
import { treeWorld } from '../support/tree-world.ts';
import { run, type RunOptions, type RunResult } from './shell-run.ts';

async function desk() {
  const { world, connect } = await treeWorld();
  let seed = 0;
  const options = (): RunOptions => {
    seed += 1;
    return { remote: connect(), cwd: '/', clock: world.clock, seed };
  };
  const say = (...words: readonly string[]): Promise<RunResult> => run(words, options());
  const must = async (...words: readonly string[]): Promise<string> => {
    const { status, stdout, stderr } = await say(...words);
    assert.is(status, 0, `${words.join(' ')}: ${stderr}`);
    return stdout;
  };
  const put = (path: string, text: string): Promise<unknown> => run(['put', '-', path], { ...options(), stdin: text });
  return { world, say, must, put, connect };
}

test('every command that reads takes --at, and shows the tree as it was', async () => {
  const { must, put, say, world } = await desk();
  await must('mkdir', '-p', '/d/sub');
  await put('/d/a', 'old\n');
  await put('/d/sub/b', 'deep\n');
  const then = String(world.state.index);
  const looks = [
    ['ls', '-lR', '/d'], ['ls', '--json', '/d/sub'], ['cat', '/d/a'], ['head', '-1', '/d/a'], ['tail', '-1', '/d/sub/b'], ['stat', '/d/a'], ['tree', '/d'], ['du', '-b', '/d'], ['checksum', '/d/a', '/d/sub/b'],
    ['preview', '/d/a'], ['find', '/d', '-name', 'b'], ['get', '/d/a', '-'],
  ];
  const before: string[] = [];
  for (const words of looks) before.push(await must(...words));
  await put('/d/a', 'new and longer\n');
  await put('/d/c', '');
  await must('rm', '-r', '/d/sub');
  assert.is(await must('cat', '/d/a'), 'new and longer\n');
  for (const [i, words] of looks.entries()) {
    if (words[0] !== 'ls' || words[1] !== '-lR') assert.is(await must(words[0] ?? '', '--at', then, ...words.slice(1)), before[i], words.join(' '));
  }
  await must('rm', '-r', '/d');
  assert.is((await say('ls', '/d')).status, 4);
  assert.is(await must('cat', '/d/*', '--at', then).catch(() => ''), '');
  assert.match((await say('find', '/d', '-delete', '--at', then)).stderr, 'History is read-only');
});

test('a tree that was removed whole looks to the last byte as it did', async () => {
  const { must, put, world } = await desk();
  await must('mkdir', '-p', '/d/sub');
  await put('/d/sub/b', 'deep\n');
  const [long, json] = [await must('ls', '-lR', '/d'), await must('ls', '-R', '--json', '/d')];
  const then = String(world.state.index);
  await must('rm', '-r', '/d');
  assert.equal([await must('ls', '-lR', '/d', '--at', then), await must('ls', '-R', '--json', '/d', '--at', then)], [long, json]);
});

test('a moment is an index or a time; what is none, or to come, is refused', async () => {
  const { must, put, say, world } = await desk();
  await put('/a', 'one');
  await world.clock.advance(60_000);
  await put('/a', 'two');
  await world.clock.advance(60_000);
  assert.is(await must('cat', '/a', '--at', '90 s ago'), 'one');
  assert.is(await must('cat', '/a', '--at', '30 s ago'), 'two');
  assert.is(await must('ls', '/', '--at', '1 week ago'), '', 'before the beginning there was nothing');
  assert.is((await say('cat', '/a', '--at', 'tea time')).status, 2);
  assert.match((await say('cat', '/a', '--at', 'teatime')).stderr, 'There is no snapshot teatime');
  assert.match((await say('cat', '/a', '--at', '999999')).stderr, 'cannot be later than the newest log entry');
});

test('log tells who did what, a line a command, and follows a file through its names', async () => {
  const { must, put } = await desk();
  await must('mkdir', '/d');
  await put('/d/a', 'one');
  await must('mv', '/d/a', '/d/b');
  await must('cp', '-p', '/d/b', '/c');
  await must('rm', '-r', '/d');
  const told = async (...words: readonly string[]): Promise<readonly string[]> => (await must('log', ...words)).trimEnd().split('\n').map((line) => line.replace(/^ *\d+  \S+ \S+  anyone  /, ''));
  assert.equal(await told(), ['rm /d', 'cp /d/b -> /c, and 1 more change', 'mv /d/a -> /d/b', 'put /d/a', 'mkdir /d']);
  assert.equal(await told('-n', '1', '/d/a'), ['rm /d'], 'what took it along is a part of its history');
  assert.equal(await told('-a', '/c'), ['attributes /c', 'cp /d/b -> /c']);
  const [first] = (await must('log', '--json')).split('\n').map((line) => JSON.parse(line || 'null') as { readonly index: number; readonly what: string });
  assert.is(first?.what, 'remove');
});

test('versions shows what a path was, gaps and other files of that name included', async () => {
  const { must, put, say } = await desk();
  await put('/a', 'one');
  await put('/a', 'three');
  await must('rm', '/a');
  await put('/b', 'seventh');
  await must('mv', '/b', '/a');
  const versions = (await must('versions', '--json', '/a')).trimEnd().split('\n').map((line) => JSON.parse(line) as { readonly bytes: number; readonly index: number; readonly gone?: number });
  assert.equal(versions.map(({ bytes }) => bytes), [7, 5, 3]);
  assert.is(await must('cat', '/a', '--at', String(versions[2]?.index)), 'one');
  assert.equal(versions.map(({ gone }) => gone !== undefined), [false, true, true]);
  assert.is((await say('versions', '/never')).status, 4);
});

test('undo takes the last command back, then the one before it, and an undo too', async () => {
  const { must, put, say } = await desk();
  await must('mkdir', '-p', '/d/e');
  await put('/d/e/f', 'old');
  await put('/d/e/f', 'new');
  await must('rm', '-r', '/d');
  const { stdout, stderr, status } = await say('undo', '--dry-run');
  assert.equal([status, stdout], [0, '  undo: rm /d\n'], stderr);
  assert.match((await say('undo')).stderr, 'undo requires --yes in a script');
  assert.is((await say('cat', '/d/e/f')).status, 4, 'neither of them did anything');
  await must('undo', '--yes');
  assert.is(await must('cat', '/d/e/f'), 'new');
  await must('undo', '--yes');
  assert.is(await must('cat', '/d/e/f'), 'old');
  const [last] = (await must('log', '--json', '-n', '1')).split('\n').map((line) => JSON.parse(line || 'null') as { readonly index: number });
  await must('undo', '--yes', String(last?.index));
  assert.is(await must('cat', '/d/e/f'), 'new', 'an undo can be taken back');
});

test('what others changed since stops an undo before it does anything, unless it is forced', async () => {
  const { must, put, say } = await desk();
  await must('mkdir', '/d');
  const [made] = (await must('log', '--json', '-n', '1')).split('\n').map((line) => JSON.parse(line || 'null') as { readonly index: number });
  await put('/d/f', 'theirs');
  const { status, stderr } = await say('undo', String(made?.index), '--yes');
  assert.is(status, 7);
  assert.match(stderr, 'conflict: /d: the directory is no longer empty');
  assert.is(await must('cat', '/d/f'), 'theirs');
  await must('undo', String(made?.index), '--yes', '--force');
  assert.is(await must('ls', '/'), '');
  await must('undo', '--yes', String((JSON.parse((await must('log', '--json', '-n', '1')).trim()) as { readonly index: number }).index));
  assert.is(await must('cat', '/d/f'), 'theirs', 'nothing is lost by force');
});

test('restoring the root to a time before the cluster existed is refused', async () => {
  const { must, put } = await desk();
  await put('/a', 'one');

  assert.match(await must('restore', '/', '--at', '2001-01-01').catch(String), 'cannot restore');
  assert.is(await must('ls', '/'), 'a\n');
});

test('restore makes a path what it was, files and trees, in its place or beside it', async () => {
  const { must, put, world } = await desk();
  await must('mkdir', '-p', '/d/e');
  await put('/d/a', 'one');
  await put('/d/e/b', 'two');
  const then = String(world.state.index);
  const [before, root] = [await must('ls', '-lR', '/d'), await must('ls', '-R', '/')];
  await put('/d/a', 'changed');
  await put('/d/new', '');
  await must('rm', '/d/e/b');
  assert.is(await must('restore', '/d', '--at', then, '--dry-run'), 'M /d/a\n- /d/new\n+ /d/e/b\n');
  await must('restore', '/d', '--at', then);
  assert.is(await must('ls', '-lR', '/d'), before);
  await must('restore', '/d/a', '/old/a', '--at', then);
  assert.is(await must('cat', '/old/a'), 'one');
  await must('rm', '-r', '/d');
  await must('restore', '/', '--at', then);
  assert.is(await must('ls', '-R', '/'), root);
  await must('undo', '--yes');
  assert.is(await must('ls', '/'), 'old\n', 'a restore is a command like others');
});

test('trash shows what was removed, and gives it back under its name or another', async () => {
  const { must, put, say } = await desk();
  await must('mkdir', '-p', '/d/e');
  await put('/d/e/f', 'text');
  await put('/x', 'first');
  await must('rm', '/x');
  await put('/x', 'second');
  await must('rm', '-r', '/x', '/d');
  const rows = (await must('trash', 'ls')).trimEnd().split('\n');
  assert.equal(rows.map((row) => row.replace(/^.*?(?=\/)/, '')), ['/d/  (2 inside)', '/x', '/x']);
  await must('trash', 'restore', '/x');
  assert.is(await must('cat', '/x'), 'second', 'the newest of that name');
  assert.is((await say('trash', 'restore', '/x')).status, 7, 'something is there');
  await must('trash', 'restore', '/x', '/made/on/the/way');
  assert.is(await must('cat', '/made/on/the/way'), 'first');
  await must('trash', 'restore', '/d');
  assert.is(await must('cat', '/d/e/f'), 'text');
  assert.match((await say('trash', 'restore', '/never')).stderr, '\'/never\' is not in the trash');
});

test('snapshots have names wherever a moment is asked for, and tell what changed', async () => {
  const { must, put, say } = await desk();
  await must('mkdir', '/d');
  for (const name of ['same', 'text', 'mode', 'gone']) await put(`/d/${name}`, name);
  await must('snapshot', 'create', 'before');
  await put('/d/text', 'other');
  await must('chmod', '600', '/d/mode');
  await must('rm', '/d/gone');
  await must('mkdir', '/d/new');
  await put('/d/new/f', '');
  await must('snapshot', 'create', 'after');
  assert.is(await must('snapshot', 'diff', 'before', 'after'), '- /d/gone\na /d/mode\nM /d/text\n+ /d/new/\n+ /d/new/f\n');
  assert.is(await must('snapshot', 'diff', 'after', 'before', '/d/new'), '- /d/new/\n- /d/new/f\n');
  assert.is(await must('snapshot', 'diff', 'after'), '');
  assert.is(await must('cat', '/d/text', '--at', 'before'), 'text');
  await must('snapshot', 'restore', 'before', '/d');
  assert.is(await must('snapshot', 'diff', 'before'), '');
  assert.match(await must('snapshot', 'ls'), / before\n.* after\n$/);
  await must('snapshot', 'rm', 'before');
  assert.is((await say('ls', '/', '--at', 'before')).status, 4);
  assert.is((await say('snapshot', 'create', '4711')).status, 2);
});

test('a copy that is refused, or left out by -n, changes nothing of what is there', async () => {
  const { must, put, say } = await desk();
  await must('mkdir', '-p', '/d', '/e');
  await put('/d/f', 'new');
  await put('/e/f', 'old');
  await must('chmod', '600', '/d/f');
  await must('ln', '/e/f', '/e/same');
  const before = await must('ls', '-l', '--time-style', 'full-iso', '/e');
  assert.is((await say('cp', '/e/f', '/e/same')).status, 1);
  await must('cp', '-r', '-p', '-n', '-T', '/d', '/e');
  assert.is(await must('ls', '-l', '--time-style', 'full-iso', '/e'), before);
});

test('over a link the file behind it is replaced, and with -p that is what gets mode and time', async () => {
  const { must, put } = await desk();
  await put('/f', 'new');
  await put('/real', 'old');
  await must('chmod', '600', '/f');
  await must('ln', '-s', '/real', '/link');
  await must('cp', '-p', '/f', '/link');
  assert.is(await must('cat', '/real'), 'new');
  assert.match(await must('ls', '-l', '/real'), /^-rw-------/);
  assert.match(await must('ls', '-l', '/link'), /^lrwxrwxrwx/);
});

test('a copy of a tree comes to light at once, and one undo takes it away', async () => {
  const { must, put } = await desk();
  await must('mkdir', '-p', '/d/e/f');
  await put('/d/a', 'one');
  await put('/d/e/b', 'two');
  await must('cp', '-r', '/d', '/copy');
  assert.is(await must('checksum', '/copy/a', '/copy/e/b'), (await must('checksum', '/d/a', '/d/e/b')).replaceAll('/d/', '/copy/'));
  assert.match(await must('log', '-n', '1'), 'restore /copy\n');
  assert.is(await must('du', '-b', '-s', '/copy'), '6\t/copy\n');
  await must('undo', '--yes');
  assert.is(await must('ls', '/'), 'd\n');
});

test('undo takes back the last command of this shell, then of this machine, and never one of somebody else', async () => {
  const { world, must, connect } = await desk();
  const clock = { clock: world.clock, cwd: '/' };
  await must('mkdir', '/mine', '/earlier');
  await run(['mkdir', '/theirs'], { ...clock, remote: connect(), seed: 90, machine: 'ffffffffff' });
  const session = await run(['shell', '-c', 'rm -r /mine', '-c', 'undo --yes', '-c', 'undo --yes'], { ...clock, remote: connect(), seed: 91 });
  assert.match(session.stderr, /Reverted 1 change[^]*Reverted 2 changes/);
  assert.is(await must('ls', '/'), 'theirs\n');
  const none = await run(['undo', '--yes'], { ...clock, remote: connect(), seed: 92, machine: 'eeeeeeeeee' });
  assert.is(none.status, 4);
  assert.match(none.stderr, /you have no recent changes from this machine/);
});

test('a tree that a program removed piece by piece is one row of the trash, comes back whole, and undo takes all of it back', async () => {
  const { must, put, connect } = await desk();
  const { signal } = new AbortController();
  await must('mkdir', '-p', '/d/sub');
  for (const path of ['/d/kept-away', '/d/a', '/d/sub/b']) await put(path, path);
  await must('rm', '/d/kept-away');
  const whole = await must('ls', '-lR', '/d');
  const operationId = generateOperationId({ machine: '0123456789', maker: 'program', session: '7654321' }, seededRng(1));
  const removeAll = async (): Promise<void> => {
    for (const [path, what] of [['/d/sub/b', 'file'], ['/d/sub', 'empty-directory'], ['/d/a', 'file'], ['/d', 'empty-directory']] as const) {
      const [outcome] = await connect().run([{ kind: 'remove', path, what }], { signal, operationId });
      assert.ok(outcome?.ok);
    }
  };
  await removeAll();

  assert.equal((await must('trash', 'ls')).trimEnd().split('\n').map((row) => row.replace(/^.*?(?=\/)/, '')), ['/d/  (3 inside)', '/d/kept-away']);
  await must('trash', 'restore', '/d', '/back');
  assert.is((await must('ls', '-lR', '/back')).replaceAll('/back', '/d'), whole);
  await must('rm', '-r', '/back');
  await must('undo', '--yes');
  await must('undo', '--yes');
  await must('undo', '--yes');
  assert.is(await must('ls', '-lR', '/d'), whole);
});

test.run();

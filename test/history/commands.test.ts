// Commands that can destroy data must prompt or warn before shortening history, apply their changes atomically, and
// report the real cause of a failure.

import { Readable } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day, limits } from '../../src/base/limits.ts';
import { formatLock, s3Attributes, toAttribute } from '../../src/model/s3.ts';
import { setExtendedOperation } from '../../src/s3/core/changes.ts';
import { runShell } from '../../src/shell/run-shell.ts';
import type { TerminalInput } from '../../src/shell/shell-io.ts';
import { forget } from '../meta/forget.ts';
import { mkdir } from '../meta/keyed-world.ts';
import { Recorder, run, shellDeps } from '../shell/shell-run.ts';
import { treeWorld } from '../support/tree-world.ts';

async function setUp() {
  const { world, connect } = await treeWorld();
  const { state } = world;
  let seed = 0;
  const options = () => {
    seed += 1;
    return { remote: connect(), cwd: '/', clock: world.clock, seed };
  };
  const runLine = (line: string) => run(line.split(' '), options());
  const must = async (line: string): Promise<string> => {
    const { status, stdout, stderr } = await runLine(line);
    assert.is(status, 0, `${line}: ${stderr}`);
    return stdout;
  };
  const onTerminal = async (line: string, answer: string) => {
    const stdin = Object.assign(Readable.from([Buffer.from(`${answer}\n`)]), { isTTY: true });
    const [stdout, stderr] = [new Recorder(true), new Recorder(true)];
    const io = { stdin: stdin as unknown as TerminalInput, stdout, stderr, env: { HOME: '/' }, cwd: '/' };
    return { status: await runShell(line.split(' '), io, shellDeps(options())), stderr: stderr.text };
  };
  /** Creates a bucket with object lock enabled, and the file that `hold` locks. */
  const lockBucket = async (): Promise<void> => {
    await must('mkdir -p /s3/worm');
    await state.must(setExtendedOperation('/s3/worm', toAttribute(s3Attributes.lock, '')));
    await must('touch /s3/worm/doc');
  };
  const hold = (): Promise<unknown> => {
    const lock = formatLock({ mode: 'COMPLIANCE', untilMs: state.wallMs + day, hold: 'NONE' });
    return state.must(setExtendedOperation('/s3/worm/doc', toAttribute(s3Attributes.lock, lock)));
  };
  return { state, runLine, must, onTerminal, lockBucket, hold };
}

/** Creates two old versions and a removed tree of three nodes in `/d`, and one old version outside it. */
async function withHistory() {
  const fixture = await setUp();
  await fixture.state.mkdir('/d/tree');
  for (const [path, text] of [
    ['/d/f', '1'],
    ['/d/f', '2'],
    ['/d/f', '3'],
    ['/g', '1'],
    ['/g', '2'],
    ['/d/tree/a', 'a'],
    ['/d/tree/b', 'b'],
  ] as const)
    await fixture.state.put(path, text);
  await fixture.must('rm -r /d/tree');
  return fixture;
}

const shorteningCommands = [
  ['config set history-age 30s', 'config get history-age', 'deletes 3 earlier versions and 3 removed files'],
  ['config set history-versions 2', 'config get history-versions', 'deletes 1 earlier version and 0 removed files'],
  ['config set collect-grace 1h', 'config get collect-grace', 'reduces how much'],
  ['config set quarantine 0', 'config get quarantine', 'reduces how much'],
  ['retention set /d --age 90s', 'retention /d', 'deletes 2 earlier versions and 3 removed files'],
] as const;

for (const [line, show, expectedText] of shorteningCommands) {
  test(`${line} prompts on a terminal and reports what would be lost`, async () => {
    const { must, onTerminal } = await withHistory();
    const before = await must(show);
    const declined = await onTerminal(line, 'n');
    assert.match(declined.stderr, expectedText);
    assert.equal([declined.status, await must(show)], [1, before]);
    assert.is((await onTerminal(line, 'y')).status, 0);
    assert.is.not(await must(show), before);
  });
}

test('a dry run counts the additional versions that a lower limit or more thinning would delete', async () => {
  const { must, runLine } = await withHistory();
  await must('config set history-thinning off');
  assert.match(
    (await runLine('config set history-versions 2 -n')).stderr,
    'deletes 1 earlier version and 0 removed files',
  );
  assert.match(
    (await runLine('retention set /d --versions 1 -n')).stderr,
    'deletes 2 earlier versions and 0 removed files',
  );
  assert.match((await runLine('config set history-thinning 1m/1m -n')).stderr, 'deletes 3 earlier versions');
});

test('an age without a unit is rejected on a terminal, and accepted with a warning in a script', async () => {
  const { must, runLine, onTerminal } = await withHistory();
  const rejected = await onTerminal('config set history-age 30', 'y');
  assert.is(rejected.status, 2);
  assert.match(rejected.stderr, '30 seconds would permanently delete 3 earlier versions and 3 removed files');
  const rule = await runLine('retention set /d --age 90');
  assert.match(rule.stderr, /warning: .* to 90s permanently deletes 2 earlier versions and 3 removed files/);
  const setting = await runLine('config set history-age 30');
  assert.match(setting.stderr, 'warning: changing history-age from 7d to 30s permanently deletes 1 earlier version');
  assert.equal([rule.status, setting.status, await must('config get history-age')], [0, 0, '30s\n']);
});

test('removing a longer retention rule prompts; extending retention or passing --yes does not', async () => {
  const { onTerminal } = await withHistory();
  for (const line of ['config set history-age 30d', 'retention set /d --age 90d', 'config set history-age 1m --yes'])
    assert.is((await onTerminal(line, 'n')).status, 0, line);
  const { status, stderr } = await onTerminal('retention rm /d', 'n');
  assert.is(status, 1);
  assert.match(stderr, 'deletes 2 earlier versions and 3 removed files');
});

test('a setting or option that would have no effect is rejected with an error that names it', async () => {
  const { must, runLine } = await setUp();
  await must('snapshot create s');
  const lines = {
    'config set inline-bytes 0': 'inline-bytes must be 1024',
    'retention rm / --age 1h': '--age',
    'snapshot restore s --at 1': '--at',
  };
  for (const [line, expectedText] of Object.entries(lines)) {
    const { status, stderr } = await runLine(line);
    assert.is.not(status, 0, line);
    assert.match(stderr, expectedText);
  }
});

test('restoring the root directory changes nothing if an object lock blocks it', async () => {
  const { must, runLine, lockBucket, hold } = await setUp();
  await must('mkdir /home');
  await must('snapshot create early');
  await lockBucket();
  await hold();
  await must('touch /home/new');
  const { status, stderr } = await runLine('snapshot restore early');
  assert.is.not(status, 0);
  assert.match(stderr, 'object lock');
  assert.is(await must('ls /home'), 'new\n');
});

test('a failed restore from history or the trash leaves no new directories behind', async () => {
  const { state, must, runLine } = await setUp();
  await state.put('/f', 'too long');
  const earlierIndex = state.index;
  await state.mkdir('/small');
  await state.must({ kind: 'set-quota', path: '/small', quota: { bytes: 1 } });
  await must('rm /f');
  for (const line of [`restore /f /small/a/f --at ${earlierIndex}`, 'trash restore /f /small/a/f']) {
    assert.match((await runLine(line)).stderr, 'is limited to 1 bytes');
    assert.is(await must('ls /small'), '');
  }
});

test('a failed restore that spans several transactions reports how many changes were applied', async () => {
  const { state, must, runLine, lockBucket, hold } = await setUp();
  await must('snapshot create empty');
  await state.run(Array.from({ length: limits.togetherOperationsMax }, (_, at) => mkdir(`/d${at}`)));
  await lockBucket();
  await hold();
  assert.match(
    (await runLine('snapshot restore empty')).stderr,
    'Applied 256 of 257 changes before this error. To revert, run: undo',
  );
});

test('restoring the root directory skips the system directory, which has no history', async () => {
  const { state, must } = await setUp();
  await state.mkdir('/.offshore/uploads');
  await state.must({ kind: 'set-retention', path: '/.offshore', retention: { ageMs: 0 } });
  await state.put('/.offshore/uploads/old', 'piece');
  const earlierIndex = state.index;
  await must('rm /.offshore/uploads/old');
  await forget(state);
  await must('touch /.offshore/uploads/running /new');
  await must(`restore / --at ${earlierIndex}`);
  assert.equal([await must('ls /'), await must('ls /.offshore/uploads')], ['', 'running\n']);
});

test('a dry run of a restore to another path reports that it would replace the target', async () => {
  const { state, must } = await setUp();
  await must('touch /a /b');
  assert.is(
    await must(`restore /a /b --at ${state.index} -n`),
    "Would restore '/a' as '/b', replacing its current contents\n",
  );
});

test('a failed undo reports the quota or object lock that caused it, and does not suggest --force', async () => {
  const { state, must, runLine, lockBucket, hold } = await setUp();
  await state.mkdir('/small');
  await state.put('/small/f', 'too long');
  const removal = JSON.parse(await must('rm /small/f').then(() => must('trash ls --json'))).index;
  await state.must({ kind: 'set-quota', path: '/small', quota: { bytes: 1 } });
  await lockBucket();
  await must('touch /s3/worm/other');
  await must('mv /s3/worm/other /s3/worm/doc');
  const move = JSON.parse((await must('log --json')).split('\n')[0] ?? '').index;
  await hold();
  for (const [index, cause] of [
    [removal, '/small is limited to 1 bytes'],
    [move, 'object lock'],
  ]) {
    for (const flags of ['--yes', '--yes --force']) {
      const { status, stderr } = await runLine(`undo ${index} ${flags}`);
      assert.is.not(status, 0);
      assert.match(stderr, new RegExp(`cannot undo the change to .*${cause}`), stderr);
      assert.not.match(stderr, /--force|changed again later|overridden/);
    }
  }
});

test.run();

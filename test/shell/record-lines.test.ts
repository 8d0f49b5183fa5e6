// A user's text cannot add a line to the records that another user reads from a pipe or file.

import { setTimeout } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { treeWorld } from '../support/tree-world.ts';
import { run } from './shell-run.ts';

const name = '/x\nforged\rforged\u2028forged\x85forged\x1b[1A';

function assertOneLineEach(output: string, label: string): void {
  assert.match(output, 'x\\x0aforged', label);
  assert.not.match(output.replaceAll('\n', ''), /[\p{Cc}\u2028]/u, label);
  assert.not.match(output, /^forged/m, label);
}

test('history, watch, trash, locks and rules print one line per record, and ls prints the raw name', async () => {
  const { world, connect } = await treeWorld();
  const must = async (...words: readonly string[]): Promise<string> => {
    const { status, stdout, stderr } = await run(words, { remote: connect(), cwd: '/', clock: world.clock });
    assert.is(status, 0, `${words.join(' ')}: ${stderr}`);
    return stdout;
  };
  await must('snapshot', 'create', 'empty');
  const before = String(world.state.index);
  await must('mkdir', name);
  await must('quota', 'set', name, '--space', '1G');
  await must('retention', 'set', name, '--age', '90d');
  await must('touch', `${name}/a`);
  await must('rm', `${name}/a`);
  for (const line of ['log', 'log -a', 'trash', 'quota', 'retention'])
    assertOneLineEach(await must(...line.split(' ')), line);
  let watched: string | undefined;
  const watching = must('watch', '--count', '1', '--after', before).then((text) => (watched = text));
  for (let ms = 0; watched === undefined && ms < 10_000; ms += 10) {
    // The watch also waits for real I/O, which the manual clock must not outrun.
    await Promise.all([world.clock.advance(10), setTimeout(10)]);
  }
  assertOneLineEach(await watching, 'watch');
  assertOneLineEach(await must('snapshot', 'diff', 'empty'), 'snapshot diff');
  assertOneLineEach(await must('undo', '--dry-run'), 'undo');
  assertOneLineEach(await must('lock', name, '--', 'lock'), 'lock');
  assert.is(await must('ls', '/'), `${name.slice(1)}\n`);
});

test('the audit log and status print one line per record', async () => {
  const remote = new MemoryRemoteFiles();
  const status = await remote.status(new AbortController().signal);
  Object.assign(remote, {
    status: async () => ({ ...status, seeders: status.seeders.map((each) => ({ ...each, zone: 'x\nforged' })) }),
    access: {
      ...remote.access,
      async *deeds() {
        yield { wallMs: 0, user: 'bob', key: '', what: `grant view ${name} alice` };
      },
    },
  });
  for (const line of ['log --admin', 'status'])
    assertOneLineEach((await run(line.split(' '), { remote, cwd: '/' })).stdout, line);
});

test.run();

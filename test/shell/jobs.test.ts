// `jobs …` as people and scripts use it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

async function desk() {
  const remote = new MemoryRemoteFiles();
  await remote.jobs.start({ kind: 'scrub' });
  const jobs = (...words: readonly string[]): Promise<RunResult> => run(['jobs', ...words], { remote, cwd: '/' });
  return { remote, jobs };
}

test('jobs are listed with how far they are; none is no error', async () => {
  const { jobs } = await desk();
  assert.match((await jobs()).stdout, /^ID +STATE +DONE +STARTED +WHAT\n 1 +running +0 of 8 chunks +2023-11-14 22:13 +scrub\n$/);
  assert.is(JSON.parse((await jobs('ls', '--json')).stdout).spec.kind, 'scrub');
  assert.is((await run(['jobs'], { remote: new MemoryRemoteFiles(), cwd: '/' })).status, 0);
});

test('a job is paused, resumed and cancelled by its number', async () => {
  const { remote, jobs } = await desk();
  for (const [verb, state] of [['pause', 'paused'], ['resume', 'running'], ['cancel', 'cancelled']] as const) {
    assert.is((await jobs(verb, '1')).stderr, `job 1: scrub: ${state}, 0 of 8 chunks\n`);
    assert.is(remote.jobs.all[0]?.state, state);
  }
  assert.is((await jobs('pause', '9')).status, 4);
  for (const words of [['pause'], ['pause', 'x'], ['stop', '1'], ['ls', '1']]) assert.is((await jobs(...words)).status, 2, words.join(' '));
});

test('waiting shows progress and ends as the job did', async () => {
  const { remote, jobs } = await desk();
  const waited = await jobs('wait', '1');
  assert.equal([waited.status, waited.stderr], [0, 'job 1: scrub: running, 0 of 8 chunks\njob 1: scrub: done, 8 of 8 chunks\n']);
  await remote.jobs.start({ kind: 'scrub' });
  remote.jobs.end = { state: 'done', failed: 3 };
  assert.is((await jobs('wait', '2')).status, 1, 'some failed');
  await remote.jobs.start({ kind: 'scrub' });
  remote.jobs.end = { state: 'failed', failed: 0, problem: 'no space' };
  const failed = await jobs('wait', '3');
  assert.is(failed.status, 1);
  assert.match(failed.stderr, 'job 3: scrub: failed, 8 of 8 chunks (no space)\n');
});

test('an interrupt ends the watching, not the job', async () => {
  const { remote } = await desk();
  const waiting: { interrupt: () => void } = { interrupt: () => undefined };
  remote.jobs.follow = (_, { signal }) => new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    waiting.interrupt();
  });
  const { status, stderr } = await run(['jobs', 'wait', '1'], { remote, cwd: '/', interrupts: (onInterrupt) => {
    waiting.interrupt = onInterrupt;
    return () => undefined;
  } });
  assert.is(status, 130);
  assert.match(stderr, 'Job 1 continues');
  assert.is(remote.jobs.all[0]?.state, 'running');
});

test.run();

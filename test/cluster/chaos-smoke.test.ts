// Half a minute of what `npm run prove -- chaos` does for hours: real trackers, some faults, every history judged.

import { spawn } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const faults = ['kill-leader', 'lost-answers', 'isolate-leader', 'pause-leader-briefly'];

function runChaos(...args: readonly string[]): Promise<{ readonly code: number | null; readonly output: string }> {
  // The tests were given a build of their own.
  const child = spawn(process.execPath, [...process.execArgv, 'scripts/prove.mjs', 'chaos', ...args], { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, OFFSHORE_BUILT: 'yes' } });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => { output += part.toString(); });
  return new Promise((settle) => child.once('close', (code) => settle({ code, output })));
}

test('nothing acknowledged is lost and every history is linearizable while leaders die, hang and are cut off', async () => {
  // This seed kills the leader first: a slow machine may not get to the last fault in time.
  const { code, output } = await runChaos('--minutes', '0.3', '--seed', '13', '--faults', faults.join(','));
  assert.is(code, 0, output);
  assert.match(output, /[1-9]\d* linearizable, 0 not-linearizable, 0 undecided/);
  assert.match(output, /kill-leader: \d+ ms without a write/);
  assert.match(output, /[1-9]\d* acknowledged creates checked on every tracker/);
});

test('a word that it does not know ends it with how to use it', async () => {
  const { code, output } = await runChaos('--faults', 'kill-everybody');
  assert.is(code, 2);
  assert.match(output, /does not take "kill-everybody"[^]*See npm run prove -- chaos --help/);
});

test.run();

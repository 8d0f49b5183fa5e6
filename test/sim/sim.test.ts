// What the simulator owes to those who believe it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runRecoverySeed } from './recovery/run-recovery-seed.ts';
import { runClusterSeed } from './run-cluster-seed.ts';
import { runSeed } from './run-seed.ts';

const first = await runSeed(7);

test('one seed gives one history, event by event', async () => {
  assert.is((await runSeed(7)).hash, first.hash);
  assert.ok(first.events > 1000);
});

test('different seeds give different histories', async () => {
  assert.is.not((await runSeed(8)).hash, first.hash);
});

test('reading along changes nothing', async () => {
  const lines: string[] = [];
  const read = await runSeed(7, (line) => lines.push(line));
  assert.is(read.hash, first.hash);
  assert.is(lines.length, read.events);
});

test('a seed of the whole cluster gives one history too', async () => {
  assert.is((await runClusterSeed(3)).hash, (await runClusterSeed(3)).hash);
});

test('an encrypted and compressed cluster keeps its invariants', async () => {
  assert.is((await runClusterSeed(3, undefined, 'encrypted')).violation, undefined);
});

test('a recovery, and a lifecycle rule under wrong clocks, keep their invariants', async () => {
  for (const seed of [1, 4]) assert.is((await runRecoverySeed(seed)).violation, undefined);
});

test.run();

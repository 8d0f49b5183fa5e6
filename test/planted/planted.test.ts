import { existsSync, rmSync } from 'node:fs';
import { stop } from 'esbuild';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { outputFolder } from './bundle.ts';
import { alteredText } from './planted-bug.ts';
import { bugs } from './table.ts';
import { noticedBy, Trials } from './trial.ts';

/** Caught within a seed or two, whatever the seeds come to be. */
const quick = ['vote-freed-by-stepping-down', 'leader-counts-itself-early', 'acknowledged-before-fsync'];

for (const bug of bugs) {
  test(`the text of ${bug.id} is in ${bug.file} exactly once`, () => {
    alteredText(bug);
  });
}

test('every row of the register of pitfalls has a planted bug', () => {
  const rows = Array.from({ length: 30 }, (_, at) => `P${at + 1}`);
  assert.equal(rows.filter((row) => !bugs.some((bug) => bug.pitfall === row)), []);
});

test('every test file that should detect a planted bug exists', () => {
  assert.equal(bugs.flatMap(({ detectors }) => detectors).filter((name) => name.endsWith('.test.ts') && !existsSync(name)), []);
});

test('names tell planted bugs apart', () => {
  assert.is(new Set(bugs.map((bug) => bug.id)).size, bugs.length);
});

test('the simulator notices a few of them, and nothing without them', async () => {
  const trials = new Trials({ firstSeed: 1, seedsMax: 20, secondsMax: 20 }, () => undefined);
  const results = await Promise.all(bugs.filter(({ id }) => quick.includes(id)).map((bug) => trials.hold({ ...bug, detectors: ['simulator'] })));
  assert.equal(results.filter((result) => noticedBy(result) === undefined).map(({ bug, findings }) => ({ id: bug.id, findings })), []);
  assert.is(results.length, quick.length);
});

test.after(async () => {
  rmSync(`${outputFolder}/${process.pid}`, { recursive: true, force: true });
  await stop();
});

test.run();

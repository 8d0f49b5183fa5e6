// Validates the reference model used by the mount proofs, by comparing it with Linux on a local disk.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { differences } from './facts.ts';
import { emptyTree, listModelTree, type FileTree, predict } from './file-tree.ts';
import { RandomSteps } from './random-steps.ts';
import { formatStep } from './step.ts';
import { StepProgram } from './step-program.ts';
import { CrashStates } from './trail.ts';

test('random steps produce the same errors and the same tree in the model as on a local disk', async () => {
  await withTempFolder(async (folder) => {
    const program = new StepProgram(folder);
    try {
      const steps = new RandomSteps({ rng: seededRng(1), tag: 't', syncsOneOf: 500 });
      const results = new Set<string>();
      let tree: FileTree = emptyTree;
      for (let number = 1; number <= 3000; number += 1) {
        const step = steps.next(tree);
        const expected = predict(tree, step);
        const { result, seen } = await program.run(step);
        assert.is(result, expected.result, formatStep(step));
        if (expected.seen !== undefined) assert.ok(seen.equals(expected.seen), `${formatStep(step)} sees ${seen}`);
        tree = expected.states.at(-1) ?? tree;
        results.add(`${step.kind} ${result}`);
        if (number % 100 === 0) assert.equal(differences(await program.tree(), listModelTree(tree)), []);
      }
      assert.ok(results.size > 30, [...results].sort().join(', '));
    } finally {
      await program.end();
    }
  });
});

test('the model matches a local disk for a file that stays open across steps', async () => {
  await withTempFolder(async (folder) => {
    const program = new StepProgram(folder);
    try {
      let tree: FileTree = emptyTree;
      for (const kind of ['hold', 'append-held', 'close-held'] as const) {
        const text = { tag: kind === 'hold' ? 'first' : 'second', bytes: 20 };
        const step = { kind, path: 'f', text };
        assert.is((await program.run(step)).result, 'ok');
        tree = predict(tree, step).states.at(-1) ?? tree;
      }
      assert.equal(differences(await program.tree(), listModelTree(tree)), []);
    } finally {
      await program.end();
    }
  });
});

test('the crash states include exactly the trees since the last sync', () => {
  const crashStates = new CrashStates();
  const facts = [listModelTree(crashStates.now)];
  for (const path of ['a', 'b', 'c', 'd']) {
    crashStates.take(predict(crashStates.now, { kind: 'mkdir', path }).states);
    facts.push(listModelTree(crashStates.now));
    if (path === 'b') crashStates.synced();
  }
  assert.equal(
    facts.map((each) => crashStates.find(each) !== undefined),
    [false, false, true, true, true],
  );
  // Not a prefix of the changes: `d` exists, but the earlier `c` does not.
  assert.is(crashStates.find(new Map([...(facts[2] ?? []), ['d', 'directory 755']])), undefined);
});

test.run();

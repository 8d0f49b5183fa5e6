// Validates the reference model used by the mount proofs, by comparing it with Linux on a local disk.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { differences } from './tree-listing.ts';
import { emptyTree, listModelTree, type FileTree, predict } from './file-tree.ts';
import { RandomSteps } from './random-steps.ts';
import { formatStep } from './step.ts';
import { StepProgram } from './step-program.ts';
import { CrashStates } from './crash-states.ts';

test('random steps produce the same errors and the same tree in the model as on a local disk', async () => {
  await withTempFolder(async (directory) => {
    const program = new StepProgram(directory);
    try {
      const steps = new RandomSteps({ rng: seededRng(1), tag: 't', syncOneIn: 500 });
      const results = new Set<string>();
      let tree: FileTree = emptyTree;
      for (let number = 1; number <= 3000; number += 1) {
        const step = steps.next(tree);
        const expected = predict(tree, step);
        const { result, output } = await program.run(step);
        assert.is(result, expected.result, formatStep(step));
        if (expected.output !== undefined)
          assert.ok(output.equals(expected.output), `${formatStep(step)} sees ${output}`);
        tree = expected.states.at(-1) ?? tree;
        results.add(`${step.kind} ${result}`);
        if (number % 100 === 0) assert.equal(differences(await program.tree(), listModelTree(tree)), []);
      }
      assert.ok(results.size > 30, [...results].sort().join(', '));
    } finally {
      await program.stop();
    }
  });
});

test('the model matches a local disk for a file that stays open across steps', async () => {
  await withTempFolder(async (directory) => {
    const program = new StepProgram(directory);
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
      await program.stop();
    }
  });
});

test('the crash states include exactly the trees since the last sync', () => {
  const crashStates = new CrashStates();
  const listings = [listModelTree(crashStates.latest)];
  for (const path of ['a', 'b', 'c', 'd']) {
    crashStates.add(predict(crashStates.latest, { kind: 'mkdir', path }).states);
    listings.push(listModelTree(crashStates.latest));
    if (path === 'b') crashStates.markSynced();
  }
  assert.equal(
    listings.map((each) => crashStates.find(each) !== undefined),
    [false, false, true, true, true],
  );
  // Not a prefix of the changes: `d` exists, but the earlier `c` does not.
  assert.is(crashStates.find(new Map([...(listings[2] ?? []), ['d', 'directory 755']])), undefined);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingForMount } from '../support/mounted-cluster.ts';
import { skipIf } from '../support/skip.ts';
import { runModelTest } from './run.ts';

// If this machine cannot mount, the next test still covers the other interfaces. Report the missing part as a skip.
const missing = missingForMount();
if (missing !== undefined) test('mounts agree with the model', () => skipIf(missing));

test('every interface agrees with the model on read access, locked versions stay reachable, and the rules of sharing hold', async () => {
  const { differences, succeeded, refusedSteps, reads, crossings } = await runModelTest({
    first: 1,
    seeds: 3,
    steps: 30,
    peopleSteps: 30,
    afterDifference: 'stop',
  });
  assert.is(differences.join('\n'), '');
  assert.ok(
    succeeded.size >= 15 && refusedSteps >= 10,
    `${[...succeeded.keys()]} succeeded, ${refusedSteps} steps were refused`,
  );
  assert.ok(reads.served > 500 && reads.refused > 500, JSON.stringify(reads));
  assert.ok((crossings.get('move')?.get('as a copy') ?? 0) >= 3, 'too few moves crossed a boundary');
});

test.run();

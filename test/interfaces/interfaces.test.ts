import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { play } from './play.ts';

if (whyNoMount() !== undefined) process.stdout.write(`SKIPPED: the steps on mounts: ${whyNoMount()}\n`);

test('every interface agrees with the model on who can read what, and locked versions stay reachable', async () => {
  const { differences, done, refusedSteps, reads } = await play({
    first: 1,
    seeds: 4,
    steps: 30,
    afterDifference: 'stop',
  });
  assert.is(differences.join('\n'), '');
  assert.ok(done.size >= 15 && refusedSteps >= 10, `${[...done.keys()]} succeeded, ${refusedSteps} steps were refused`);
  assert.ok(reads.served > 500 && reads.refused > 500, JSON.stringify(reads));
});

test.run();

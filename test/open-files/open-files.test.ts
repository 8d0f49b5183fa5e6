import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingForMount } from '../support/mounted-cluster.ts';
import { skipIf } from '../support/skip.ts';
import { runOpenFiles } from './run.ts';

test('open files keep their writes while other clients change their names, and when a mount is killed', async () => {
  skipIf(missingForMount());
  const { differences, counts, mountLog } = await runOpenFiles({
    first: 1,
    seeds: 3,
    lanes: 3,
    steps: 20,
    kills: 1,
    afterDifference: 'stop',
    writeBack: 'awaited',
  });
  assert.is(differences.join('\n'), '', mountLog);
  for (const kind of ['write', 'read', 'rename', 'link', 'remove']) assert.ok(counts.has(kind), `no ${kind} step ran`);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { comparePermissions, whyNotHere } from './compare.ts';

const why = whyNotHere();
if (why !== undefined) process.stdout.write(`SKIPPED: ${why}\n`);

(why === undefined ? test : test.skip)('the trackers allow and refuse what a local disk does', async () => {
  const { done, denied, differences } = await comparePermissions({ steps: 1000, seed: 1 });
  assert.is(differences.join('\n\n'), '');
  assert.ok(done > 200 && denied > 100, `${done} done, ${denied} denied`);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import { CatchUp } from './catch-up.ts';

test('a seeder has caught up once the chunks that it missed have arrived, whatever it wants by then', async () => {
  const catchUp = new CatchUp();
  const results: boolean[] = [];
  for (const wanted of ['z'.repeat(limits.wantedPageMax), 'ab', 'bc', 'cd', 'ab'])
    results.push((await catchUp.check({ wanted: async () => [...wanted].map((chunk) => ({ chunk }) as never) })).ok);
  assert.equal(results, [false, false, false, true, true]);
});

test.run();

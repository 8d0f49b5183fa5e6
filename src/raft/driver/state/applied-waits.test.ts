import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { AppliedWaits } from './applied-waits.ts';

const at = (index: number): LogIndex => index as LogIndex;
const never = new AbortController().signal;

test('a wait resolves once an entry beyond its index has been applied', async () => {
  const waits = new AppliedWaits();
  const ended: string[] = [];
  await waits.waitBeyond(at(4), at(5), never);
  const five = waits.waitBeyond(at(5), at(5), never).then(() => ended.push('five'));
  const seven = waits.waitBeyond(at(7), at(5), never).then(() => ended.push('seven'));
  waits.applied(at(5));
  await Promise.resolve();
  assert.equal(ended, []);
  waits.applied(at(7));
  await five;
  assert.equal(ended, ['five']);
  waits.applied(at(9));
  await seven;
  assert.equal(ended, ['five', 'seven']);
});

test('a wait is rejected when its signal aborts or the tracker stops', async () => {
  const waits = new AppliedWaits();
  const stop = new AbortController();
  const codes = [waits.waitBeyond(at(5), at(5), stop.signal), waits.waitBeyond(at(5), at(5), never)].map((wait) =>
    wait.then(
      () => 'applied',
      (error: OffshoreError) => error.code,
    ),
  );
  stop.abort();
  waits.close(new OffshoreError('stopping'));
  assert.equal(await Promise.all(codes), ['aborted', 'stopping']);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../base/errors.ts';
import { CommonCause } from './common-cause.ts';

test('after a `no-leader` error, other files fail without an attempt until the error is cleared', async () => {
  const cause = new CommonCause(async () => true);
  assert.is(cause.errorFor(0), undefined);
  const error = new OffshoreError('no-leader');
  await cause.recordFailure(error, 4096);
  assert.is(cause.errorFor(0), error);
  cause.reset();
  assert.is(cause.errorFor(0), undefined);
});

test('after `disk-full`, only files smaller than the smallest failed file are attempted', async () => {
  const cause = new CommonCause(async () => true);
  await Promise.all([10, 1000].map((bytes) => cause.recordFailure(new OffshoreError('disk-full'), bytes)));
  assert.ok(cause.errorFor(10) !== undefined);
  assert.is(cause.errorFor(9), undefined);
});

test('an error that affects only some files is probed with exponential backoff', async () => {
  let probes = 0;
  const cause = new CommonCause(async () => {
    probes += 1;
    return false;
  });
  for (let files = 0; files < 1000; files += 1) await cause.recordFailure(new OffshoreError('chunk-unreachable'), 1);
  assert.is(cause.errorFor(1), undefined);
  assert.ok(probes < 12, String(probes));
});

test.run();

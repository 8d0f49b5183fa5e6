// The errors that a client reports during an outage, and how soon it reports them.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld, fileOf, patternBytes } from '../support/fake-client.ts';

test('without seeders, the first upload fails after a short wait and the next fails immediately', async () => {
  const { files, clock, drive, signal } = fakeWorld({ cluster: { seeders: 0 } });
  const startedMs = clock.monotonicMs();
  const assertUploadFails = (path: string): Promise<void> =>
    drive(assertRejects(files.upload(fileOf(patternBytes(20_000)), path, { signal }), 'no-seeder'));

  await assertUploadFails('/a');
  const elapsedMs = clock.monotonicMs() - startedMs;
  assert.ok(elapsedMs >= limits.gatherSeedersMs && elapsedMs < limits.gatherSeedersMs + 2000, `${elapsedMs} ms`);
  await assertUploadFails('/b');
  assert.ok(clock.monotonicMs() - startedMs - elapsedMs < 500);
});

test('when all trackers are down, the error does not blame the last tracker tried', async () => {
  const { files, cluster, drive, signal } = fakeWorld();
  await drive(files.stat('/', 'never', signal));
  for (const name of ['tracker-1', 'tracker-2', 'tracker-3']) cluster.kill(name);
  const error = await drive(files.stat('/', 'never', signal).catch((thrown: unknown) => thrown));

  assert.ok(isOffshoreError(error));
  assert.is(error.message, 'The cluster did not respond in time');
  assert.is(error.details['node'], undefined);
});

test.run();

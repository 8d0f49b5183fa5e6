// The present program reads and moves the bodies that every version left in the log.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { fixturesFolder, unpack } from './fixture.ts';
import { loggedArchive, loggedBody, loggedPath } from './logged-fixture.ts';

for (const version of readdirSync(fixturesFolder)) {
  const archive = join(fixturesFolder, version, loggedArchive);
  if (!existsSync(archive)) continue;

  test(`a logged body of ${version} is restored, and moved to the seeders`, () =>
    withCluster(
      { capacity: '256M', shell: 'in-process', prepare: (dir) => unpack(archive, dir), restore: 'state.backup' },
      async (cluster) => {
        assert.is((await cluster.must(['cat', loggedPath])).stdout, loggedBody);
        await cluster.comesToSay(['explain', loggedPath], 0, /seeder-1/);
        assert.is((await cluster.must(['cat', loggedPath])).stdout, loggedBody);
      },
    ));
}

test.run();

// The first release did not hash relayed copies. Its disks must still pass `fsck` after an upgrade, and the seeders
// must hash those copies in the background.

import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from './live-cluster.ts';
import { fixturesFolder, partsOf, shape, unpack } from '../compat/fixture.ts';

test('fsck passes right after an upgrade from the first release, and old copies are hashed automatically', async () => {
  const { disks } = partsOf(join(fixturesFolder, 'v0.1.0-level-1'));
  // The fixture's files require three copies.
  await withCluster(
    { ...shape, seeders: 3, shell: 'in-process', prepare: (dir) => unpack(disks, dir) },
    async (cluster) => {
      const result = async (): Promise<{ readonly unverifiedCopies: number; readonly unhashedCopies?: number }> =>
        JSON.parse((await cluster.run(['fsck', '--json'])).stdout.trim().split('\n').at(-1) ?? '');
      assert.is((await result()).unverifiedCopies, 0);

      await cluster.comesToSay(['fsck'], 0, /^OK: [1-9]\d* chunks(?!.*before the upgrade)/s);
      await cluster.cluster('stop', 'seeder-1');
      await cluster.cluster('start', 'seeder-1');
      const { unverifiedCopies, unhashedCopies } = await result();
      assert.equal([unverifiedCopies, unhashedCopies], [0, undefined]);
    },
  );
});

test.run();

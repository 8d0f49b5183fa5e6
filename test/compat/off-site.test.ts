// The present program restores the off-site backups of every released version.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreOnSeparateNodes, runAsRoot } from '../backup/new-machines.ts';
import { directoryAt } from '../backup/targets.ts';
import { fixturesFolder, partsOf } from './fixture.ts';

for (const version of readdirSync(fixturesFolder)) {
  const parts = partsOf(join(fixturesFolder, version));
  if (!existsSync(parts.offSite)) continue;

  test(`the off-site backup of ${version} is restored, and everything reads as it did`, () =>
    restoreOnSeparateNodes(
      directoryAt(parts.offSite),
      { secret: readFileSync(parts.secret, 'utf8'), trackers: 1 },
      async (restored) =>
        assert.is(await runAsRoot(restored, readFileSync(parts.commands, 'utf8')), readFileSync(parts.printed, 'utf8')),
    ));
}

test.run();

// The present program promotes the standby of every version, and reads its receipt.

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openWithSecret } from '../../src/backup/open-backup.ts';
import { exchangeReceipts } from '../../src/backup/standby-receipts.ts';
import type { StandbyRecord } from '../../src/model/standby.ts';
import { backupDeps } from '../../src/roles/backup/targets.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { fixturesFolder, unpack } from './fixture.ts';
import { sitesIn, standbyArchive } from './standby-fixture.ts';

for (const version of readdirSync(fixturesFolder)) {
  const archive = join(fixturesFolder, version, standbyArchive);
  if (!existsSync(archive)) continue;

  test(`the standby of ${version} is promoted`, () =>
    withTempFolder(async (folder) => {
      await unpack(archive, folder);
      await using sites = await sitesIn(folder);
      const [{ second }, { signal }] = [sites, new AbortController()];
      const secret = async () => readFileSync(sites.path('secret'), 'utf8');
      const { repository } = await openWithSecret({ url: sites.path('backup') }, secret, backupDeps, signal);
      const names: string[] = [];
      const record = async ({ name }: StandbyRecord) => void names.push(name);
      await exchangeReceipts(repository, { known: [], nowMs: Date.now(), record }, signal);
      assert.equal(names, ['second']);

      await second.must(`standby promote ${second.home} --yes --force`);
      await second.serve().says(/OFFSHORE is running/);
      assert.not.match(await second.shell('get -qr /files read\nbackup ls'), 'standby second');
      execFileSync('diff', ['-r', 'files', 'read'], { cwd: folder });
    }));
}

test.run();

// The present program opens the encrypted disks and tracker backups of every released version.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { decryptBackupPage } from '../../src/roles/tracker/encryption/backup-pages.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { runAsRoot } from '../backup/new-machines.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { encryptedArchive, numbers, withEncryptedMachine } from './encrypted-fixture.ts';
import { fixturesFolder, unpack } from './fixture.ts';

for (const version of readdirSync(fixturesFolder)) {
  const archive = join(fixturesFolder, version, encryptedArchive);
  if (!existsSync(archive)) continue;

  test(`the encrypted disk and tracker backup of ${version} open`, () =>
    withTempFolder(async (folder) => {
      await unpack(archive, folder);
      await withEncryptedMachine(folder, async (machine) => {
        await runAsRoot(machine, `login < ${folder}/secret`);
        assert.is(await runAsRoot(machine, 'cat /link /numbers'), `inline text\n${numbers}`);
      });
      const secret = mustExist(ClusterSecret.parse(2, readFileSync(`${folder}/secret`, 'utf8')), 'the secret is valid');
      const backup = readFileSync(`${folder}/state.backup`);
      const start = backup.indexOf('offshore/backup/2');
      const page = backup.subarray(start, start + backup.readUInt32BE(start - 4));
      assert.ok(Buffer.from(decryptBackupPage(page, { secrets: [secret], data: folder })).includes('inline text'));
    }));
}

test.run();

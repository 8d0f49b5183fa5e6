// The disk of a standby with one complete point, whose state has recorded the standby, and its backup with the receipt.

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { Sites } from '../standby/sites.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { withTempFolder } from '../support/temp-folder.ts';

export const standbyArchive = 'standby.tar.gz';

export async function sitesIn(folder: string): Promise<Sites> {
  const [first, second] = [{ address: '127.0.0.2' }, { address: '127.0.0.3' }];
  const target = { url: `${folder}/backup`, env: {} };
  return new Sites({ folder, basePort: await freeBasePort(), first, second, disks: 3, target });
}

export function writeStandbyFixture(fixture: string): Promise<void> {
  return withTempFolder(async (folder) => {
    await using sites = await sitesIn(folder);
    await sites.startFirst();
    await sites.change(2000);
    await sites.addTarget();
    await sites.backUp();
    await sites.startStandby().says(/Ready to take over/);
    await sites.backUp();
    await sites.first.must('mkdir /recorded');
    await sites.backUp();
    await sites.update();
    await sites.second.server?.kill('SIGTERM');
    writeFileSync(sites.path('secret'), sites.secret);
    const options = ['--create', '--gzip', '--sparse', '--owner=0', '--group=0', '--exclude=LOG*', '--exclude=tracker'];
    execFileSync('tar', [...options, `--file=${fixture}/${standbyArchive}`, 'second', 'backup', 'files', 'secret'], {
      cwd: folder,
    });
  });
}

// `backup run --service`: a systemd service for the runner, with a key of its own.

import { existsSync } from 'node:fs';
import { writePrivate } from '../../platform/private-files.ts';
import type { BackupTools } from '../../shell/cluster/backup-tools.ts';
import { giveToServiceUser, prepareServiceUser, startService } from '../join/systemd.ts';

const [name, home] = ['offshore-backup.service', '/var/lib/offshore-backup'];

export const installBackupService: BackupTools['installService'] = async ({ words, directories }, createKey) => {
  prepareServiceUser(undefined);
  for (const directory of directories) if (existsSync(`${directory}/keys`)) giveToServiceUser(directory);
  writePrivate(`${home}/key`, `${await createKey()}\n`);
  giveToServiceUser(home);
  startService({
    name,
    description: 'OFFSHORE backup',
    words: ['backup', 'run', ...words],
    keyFile: `${home}/key`,
    required: [home],
    optional: [],
    backupDirectories: directories,
    hasLowPort: false,
  });
  return name;
};

// The API calls for off-site backups. Credentials go in, and never come back out.

import * as v from 'valibot';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { backupHealthOf, backupNotices } from '../../model/backup.ts';
import { backupChangeRequest, remoteCredentials, targetName } from '../../protocol/backup-target-api.ts';
import { printable } from '../../protocol/schema/values.ts';
import { unaryCall } from './call.ts';

export const backupCalls = {
  backups: unaryCall('root', {}, async (_, { files, signal }) => {
    const { targets, nowMs, skipped } = await files.backups.overview(signal);
    const described = targets.map((target) => ({
      ...target,
      health: backupHealthOf(target.settings, target.report, nowMs),
      notices: backupNotices(target, nowMs),
    }));
    return { targets: described, skipped, nowMs };
  }),

  addBackup: unaryCall(
    'root',
    { name: targetName, url: printable(2048), credentials: v.exactOptional(remoteCredentials) },
    async (target, { addBackupTarget }) => {
      // The page would present an unavailable server as an outage of the cluster.
      await addBackupTarget(target).catch((cause: unknown) => {
        const isAboutTarget = isOffshoreError(cause) && cause.message !== cause.row.text;
        throw isAboutTarget
          ? new OffshoreError('bad-request', { hint: hintOf(cause) }, { cause, message: cause.message })
          : cause;
      });
    },
  ),

  changeBackups: unaryCall('root', { change: backupChangeRequest }, ({ change }, { files, signal }) =>
    files.backups.change(change, signal),
  ),
};

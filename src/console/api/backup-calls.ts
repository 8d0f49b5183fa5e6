// The API calls for off-site backups. Credentials go in, and never come back out.

import * as v from 'valibot';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { backupHealthOf, backupNotices } from '../../model/backup.ts';
import { backupChangeRequest, remoteCredentials, targetName } from '../../protocol/backup-target-api.ts';
import { printable } from '../../protocol/schema/values.ts';
import { count, hexId, path, text, unaryCall } from './call.ts';

const backupPath = { name: targetName, point: count, path };
const pointChoice = v.variant('kind', [
  v.object({ kind: v.literal('number'), number: count }),
  v.object({ kind: v.literal('time'), wallMs: count }),
]);

export const backupCalls = {
  backups: unaryCall('admin', {}, async (_, { files, signal }) => {
    const { targets, nowMs, skipped } = await files.backups.overview(signal);
    const described = targets.map((target) => ({
      ...target,
      health: backupHealthOf(target, nowMs),
      notices: backupNotices(target, nowMs),
    }));
    return { targets: described, skipped, nowMs };
  }),

  addBackup: unaryCall(
    'admin',
    { name: targetName, url: printable(2048), credentials: v.exactOptional(remoteCredentials) },
    async (target, { addBackupTarget }) => void (await addBackupTarget(target).catch(blameTarget)),
  ),

  changeBackups: unaryCall('admin', { change: backupChangeRequest }, async ({ change }, { files, signal }) => {
    // The trackers take a key from a gateway as one that the gateway has generated, and that its user does not know.
    if (change.kind === 'set-target' && change.secrets !== undefined)
      throw new OffshoreError('permission-denied', {}, { message: "A backup's key cannot be set in the console" });
    await files.backups.change(change, signal);
  }),

  /** `older`: the number with which the next page begins. */
  backupPoints: unaryCall('admin', { name: targetName, from: v.optional(pointChoice) }, async (params, context) => {
    const points = await (await context.backupBrowser()).points(params.name, params.from, context).catch(blameTarget);
    return { points: points.slice(0, limits.backupPointsPerPage), older: points[limits.backupPointsPerPage]?.number };
  }),
  backupFolder: unaryCall('admin', { ...backupPath, after: v.optional(text) }, async ({ after, ...folder }, context) =>
    (await context.backupBrowser()).list(folder, after, context).catch(blameTarget),
  ),
  restoreFromBackup: unaryCall('admin', backupPath, async (source, context) =>
    (await context.backupBrowser()).restore(source, context).catch(blameTarget),
  ),
  backupRestores: unaryCall('admin', {}, async (_, context) => (await context.backupBrowser()).restores(context)),
  stopRestore: unaryCall('admin', { id: hexId }, async ({ id }, context) =>
    (await context.backupBrowser()).stop(id, context),
  ),
};

/** The page would present an unavailable server as an outage of the cluster, and retry without end. */
function blameTarget(cause: unknown): never {
  const isAboutTarget = isOffshoreError(cause) && cause.message !== cause.row.text;
  throw isAboutTarget && cause.code !== 'permission-denied'
    ? new OffshoreError('bad-request', { hint: hintOf(cause) }, { cause, message: cause.message })
    : cause;
}

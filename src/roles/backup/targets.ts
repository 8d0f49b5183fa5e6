// Connects the backup code to real disks and servers.

import { hostname } from 'node:os';
import { isAbsolute } from 'node:path';
import { bucketTarget } from '../../backup/bucket-target.ts';
import { addTarget } from '../../backup/open-backup.ts';
import type { OpenTarget } from '../../backup/target.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { isBucketUrl, newTargetSettings, type TargetAddress } from '../../model/backup.ts';
import { machineTag } from '../../platform/machine-tag.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { drawSecret } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { decryptInThread } from '../../platform/outbound/decrypt-thread.ts';
import { directoryTarget } from '../../platform/outbound/directory-target.ts';
import { outboundHttp } from '../../platform/outbound/http-client.ts';
import { parseBucketUrl, RemoteBucket, type RemoteBucketDeps } from '../../s3/client/remote-bucket.ts';

export const remoteDeps: RemoteBucketDeps = { http: outboundHttp, clock: nodeClock, rng: nodeRng() };

const openTarget: OpenTarget = ({ url, credentials }, mode) => {
  if (isAbsolute(url) && mode === 'create' && process.platform === 'win32')
    throw new OffshoreError(
      'bad-option',
      { hint: 'Run this command on the Linux machine that has the disk.' },
      { message: 'A backup directory cannot be created on Windows' },
    );
  if (isAbsolute(url)) return directoryTarget(url, mode);
  if (!isBucketUrl(url) || credentials === undefined)
    throw new OffshoreError(
      'bad-option',
      {},
      { message: 'A backup target must be an absolute path, or a URL with an S3 key' },
    );
  return bucketTarget(url, new RemoteBucket(parseBucketUrl(url), credentials, remoteDeps));
};

export const backupDeps = {
  decryptOwned: decryptInThread,
  openTarget,
  drawSecret,
  clock: nodeClock,
  nowMs: (): number => Math.round(nodeClock.wallMs()),
  machine: `${hostname() || 'machine'} (${machineTag(0)})`,
} as const;

export async function addTargetFromConsole(
  { name, url, ...login }: TargetAddress & { readonly name: string },
  files: RemoteFiles,
  signal: AbortSignal,
): Promise<void> {
  const old = (await files.backups.overview(signal)).targets.find(({ settings }) => settings.name === name)?.settings;
  const settings = newTargetSettings({ name, url: url.replace(/(?<=.)\/+$/, ''), machine: backupDeps.machine }, old);
  await addTarget({ settings, ...login }, { ...backupDeps, files }, signal);
}

// `serve --recover` and `serve --restore`. The backup file is copied into the machine's directory until the tracker has
// loaded it, so that an interrupted start, or a service, continues the restore instead of creating an empty cluster.

import { existsSync, rmSync, symlinkSync } from 'node:fs';
import { copyFile, rename } from 'node:fs/promises';
import { resolve } from 'node:path';
import { retry } from '../../async/retry.ts';
import { mustExist } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';
import type { RoleOptions } from '../../config/core/role-options.ts';
import type { Trust } from '../../model/access.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { readPrivate, writePrivate } from '../../platform/private-files.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { findTrackers } from '../access/find-trackers.ts';
import { readFetchedSecret } from '../access/secret-store.ts';
import { isEncryptedNode } from '../access/tracker-secret.ts';
import { recover, type Recovery } from '../recovery/recover.ts';
import { unlockTracker } from '../shell/unlock-tracker.ts';
import { encryptedPageOf } from '../tracker/encryption/prepare-restore.ts';
import type { MachineNode } from './machine-join.ts';
import { listedTrackersOf } from './machine-network.ts';
import type { MachineLayout } from './machine-roles.ts';
import { serveError, type ServeOptions, peerOptionUrls } from './serve-options.ts';

export function pendingRestoreOf(home: string): string {
  return `${home}/restore.backup`;
}

/** `--recover`, and `--restore` for disks that still have their chunks. The latter is an explicit choice, and asks nothing. */
export function recoverMachine(
  machine: Pick<MachineLayout, 'name' | 'home' | 'address'> & {
    readonly trust: Trust | undefined;
    readonly nodes: readonly MachineNode[];
    readonly beforeAsking: () => Promise<void>;
  },
  options: ServeOptions,
): Promise<Recovery> {
  const { name, url, data } = mustExist(machine.nodes[0], 'the tracker comes first');
  const backupFile = options.restore && resolve(options.restore);
  if (backupFile !== undefined && !existsSync(backupFile)) throw serveError(`${backupFile} does not exist`);
  return recover({
    ...{ name, url, data, backupFile, beforeAsking: machine.beforeAsking },
    directories: options.directories,
    isConfirmed: options.yes || !options.recover,
    find: ({ trust, cluster, urls }) =>
      findTrackers({
        // The disks may know of a later secret than the state does.
        trust: (machine.trust?.changed ?? 0) > (trust?.changed ?? 0) ? machine.trust : trust,
        cluster,
        urls: [...peerOptionUrls(options), ...listedTrackersOf(machine.trust).map((each) => each.url), ...urls],
        askFrom: [machine.address],
      }),
  });
}

/** Verifies the file and its secret before anything is written. */
export async function checkRestore(home: string, { restore, join }: ServeOptions): Promise<void> {
  if (restore === undefined) return;
  if (join)
    throw serveError('--restore cannot be used with --join', 'Restore the first machine, and let the others join it.');
  if (existsSync(`${home}/tracker`))
    throw serveError(
      `--restore requires empty directories, but ${home} already has a cluster`,
      'To start that cluster, omit --restore. If its tracker is damaged, add --recover.',
    );
  if (!existsSync(restore))
    throw serveError(`${restore} does not exist`, 'To create it: offshore backup fetch TARGET FILE');
  readFetchedSecret(restore);
  await encryptedPageOf(restore);
}

/** Returns the secret of the pending restore, if there is one. */
export async function stageRestore(home: string, { restore }: ServeOptions): Promise<ClusterSecret | undefined> {
  const pending = pendingRestoreOf(home);
  if (restore !== undefined) {
    removePendingRestore(home);
    // The secret of an encrypted cluster must not be copied to this disk.
    if (await encryptedPageOf(restore)) symlinkSync(resolve(`${restore}.secret`), `${pending}.secret`);
    else writePrivate(`${pending}.secret`, readPrivate(`${restore}.secret`) ?? '');
    await copyFile(restore, `${pending}.partial`);
    await rename(`${pending}.partial`, pending);
  }
  return existsSync(pending) ? readFetchedSecret(pending) : undefined;
}

/** The service's user cannot read the owner's copy of the secret, so its encrypted tracker starts locked. */
export async function unlockRestoredService(
  {
    home,
    roles,
    unlockSecret,
  }: {
    readonly home: string;
    readonly roles: readonly RoleOptions[];
    readonly unlockSecret?: ClusterSecret | undefined;
  },
  { restore }: Pick<ServeOptions, 'restore'>,
): Promise<void> {
  const secret = isEncryptedNode(`${home}/tracker`) && (unlockSecret ?? (restore && readFetchedSecret(restore)));
  if (!secret) return;
  const request = { url: roles[0]?.options.advertise ?? '', secret: secret.reveal() };
  const options = { attemptsMax: 1000, deadlineMs: limits.serviceStartMs, backoff: { baseMs: 200, capMs: 2000 } };
  const { signal } = new AbortController();
  await retry(() => unlockTracker(request, nodeClock, signal), options, { clock: nodeClock, rng: nodeRng() }, signal);
}

/** Call once the tracker is ready. */
export function removePendingRestore(home: string): void {
  for (const suffix of ['', '.secret']) rmSync(pendingRestoreOf(home) + suffix, { force: true });
}

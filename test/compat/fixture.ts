// Disks that a version left: those of one tracker and one seeder, packed, and a backup of the tracker's state; with commands that read
// everything on them, and what that version printed. Each is made once, by the version itself, and never changed afterwards.
// The secret and the keys in one are those of a cluster that lived only to make it.

import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { ClusterOptions } from '../cluster/live-cluster.ts';

const run = promisify(execFile);

export const fixturesFolder = resolve('test/compat/fixtures');

/** One tracker, because a cluster of several belongs to the addresses that it was founded with. */
export const shape: ClusterOptions = { trackers: 1, seeders: 1, capacity: '256M' };

/** Paths of the parts. `leases`: those on trees that are in the state, from format level 3 on. `s3`: from level 4 on. `journaled`: files in a journal, from level 5 on. `link`: a link with a password. `secret`: an older secret for the backup `offSite`. */
export function partsOf(fixture: string): { readonly disks: string; readonly backup: string; readonly commands: string; readonly printed: string; readonly leases: string; readonly s3: string; readonly journaled: string; readonly link: string; readonly offSite: string; readonly secret: string } {
  return { disks: join(fixture, 'disks.tar.gz'), backup: join(fixture, 'state.backup'), commands: join(fixture, 'read.txt'), printed: join(fixture, 'printed.txt'), leases: join(fixture, 'leases.json'), s3: join(fixture, 's3.json'), journaled: join(fixture, 'journaled.json'), link: join(fixture, 'link.txt'), offSite: join(fixture, 'off-site'), secret: join(fixture, 'secret.txt') };
}

/** What LevelDB tells about itself (LOG) is not data. */
export async function pack(dir: string, archive: string): Promise<void> {
  await run('tar', ['--create', '--gzip', '--owner=0', '--group=0', '--exclude=LOG', '--exclude=LOG.old', '--file', archive, '--directory', dir, 'tracker-1', 'seeder-1']);
}

export async function unpack(archive: string, dir: string): Promise<void> {
  await mkdir(dir, { recursive: true });
  await run('tar', ['--extract', '--gzip', '--no-same-owner', '--file', archive, '--directory', dir]);
}

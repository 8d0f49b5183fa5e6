// Mounts of this machine, for the shell: brings the kernel's device and the cluster together, ends them in order, and starts a process that outlives this one.

import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { sleep } from '../../async/sleep.ts';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { onAbort } from '../../async/abort.ts';
import type { BlockCache } from '../../client/read/block-cache.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { ClusterMount } from '../../mount/cluster-mount.ts';
import { countSyncs, countUpTo } from '../../observe/on-busy.ts';
import { openDiskCache } from '../../platform/disk-block-cache.ts';
import { expectBodies } from '../../platform/expect-bodies.ts';
import { type FuseDevice, mountFuse } from '../../platform/fuse-device.ts';
import { maybeRaisePriority } from '../../platform/fuse/raise-priority.ts';
import { machineTag } from '../../platform/machine-tag.ts';
import { collectGarbage } from '../../platform/memory/garbage.ts';
import { isLocalRoot, mountedAt, mountType, unmount } from '../../platform/mount-table.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { tuneCompiler } from '../../platform/tune-compiler.ts';
import { quoteName } from '../../shell/failure.ts';
import { startVariables } from '../../shell/options/variable-names.ts';
import type { LocalMounts, MountWish } from '../../shell/shell-io.ts';
import { isAlive, logTail, ownProgram, startProcess } from '../local-cluster/node-process.ts';
import { errnoCodeOf } from '../../platform/errno-code.ts';
import type { MountUser } from '../../mount/core/id-mapping.ts';
import type { MeAnswer } from '../../protocol/access-api.ts';
import { CallerClients } from './caller-clients.ts';

/** `onServe`: from now on this process has files to save before it ends. */
export function localMounts({ onServe }: { readonly onServe: () => void }): LocalMounts {
  return {
    serve: async (wish, remote, { mounted, warn, connectAs }, signal) => {
      mustBeAllowedLocally(wish);
      // A cluster that does not answer is told before there is a directory that hangs.
      const root = await statRoot(wish, remote, signal);
      const me = await remote.access.me(signal);
      const own = ownerOf(wish, me);
      const callers = connectAs && new CallerClients(remote, connectAs);
      const directory = realPath(wish.directory);
      const cached = wish.kept === undefined ? {} : { cache: await openKept(wish.kept, directory) };
      onServe();
      expectBodies();
      // V8 applies that from its next full collection, which would otherwise stall the first programs.
      collectGarbage('all');
      tuneCompiler('hot-paths');
      const onBusy = (): void => tuneCompiler('early');
      const counters = { onSync: countSyncs(nodeClock, onBusy), onRemove: countUpTo(limits.busyRemovals, onBusy) };
      const device = await mountFuse(directory, { ...wish, ...(own === undefined ? {} : { owner: own.mounter }) });
      const mount = new ClusterMount({ root, rootPath: wish.root, cacheMs: wish.cacheMs ?? limits.mountCacheMsDefault, locks: wish.locks ?? 'cluster', writes: callers === undefined ? wish.writes ?? 'behind' : 'synced', own, owners: own === undefined && callers === undefined ? 'named' : 'by-cluster' },
        { remote: callers?.remote ?? remote, ...cached, device: callers?.wrapDevice(device) ?? device, clock: nodeClock, rng: nodeRng(), machineOf: machineTag, warn, ...counters });
      const off = onAbort(signal, () => void end(mount, device).catch(warnOf(warn)));
      maybeRaisePriority();
      mounted();
      try {
        await mount.run();
      } finally {
        off();
        await callers?.close();
      }
    },
    detach: startServing,
    unmount: async (directory, how) => {
      const path = realPath(directory);
      if (mountedAt(path) !== mountType) throw new OffshoreError('bad-request', { hint: 'To list the mounts: findmnt -t fuse.offshore' }, { message: 'No cluster is mounted there' });
      await unmount(path, how).catch((error: unknown) => {
        if (!(error instanceof OffshoreError)) throw error;
        if (/not found in/.test(error.message)) throw new OffshoreError('permission-denied', { hint: 'Use sudo.' }, { message: 'It was mounted by another user' });
        if (error.code !== 'busy') throw error;
        throw new OffshoreError('busy', { hint: `To see which processes are using it: fuser -vm ${path}. Use --lazy to detach it now and unmount it once it is no longer busy.` });
      });
    },
  };
}

/** fusermount3 would ignore `suid` and `dev`, and only root may let the processes of other users act under their names. */
function mustBeAllowedLocally({ as, powers = [] }: MountWish): void {
  const refused = isLocalRoot() ? [] : [...powers, ...(as === undefined ? [] : ['as=caller'])];
  if (refused.length > 0) throw new OffshoreError('permission-denied', { hint: 'Use sudo.' }, { message: `-o ${refused.join(',')} requires root on this machine` });
}

/** Leases and watches need a path without symbolic links. */
async function statRoot({ root = '/' }: MountWish, remote: RemoteFiles, signal: AbortSignal): Promise<NodeInfo> {
  if (root === '/') return remote.stat(root, 'never', signal);
  const info = await statIfThere(remote, root, await remote.formatLevel(signal) >= 2 ? 'none' : 'never', signal);
  if (info?.kind === 'directory') return info;
  throw new OffshoreError(info === undefined ? 'not-found' : 'not-a-directory', {}, { message: `The cluster has no directory ${quoteName(root)}` });
}

/** Undefined where the mount shows owners as the cluster has them: with root's key, and without a key. */
function ownerOf({ as, powers = [] }: MountWish, me: MeAnswer['user']): MountUser | undefined {
  if (as !== undefined && (me?.uid !== 0 || me.scopes.length > 0)) throw new OffshoreError('permission-denied', {}, { message: "-o as=caller requires root's key" });
  if (me === undefined || me.uid === 0) return undefined;
  if (powers.length > 0) throw new OffshoreError('permission-denied', {}, { message: `-o ${powers.join(',')} requires root's key` });
  const idOf = (name: string): number => (/^\d{1,10}$/.test(process.env[name] ?? '') ? Number(process.env[name]) : 0);
  return { user: me, mounter: isLocalRoot() ? { uid: idOf('SUDO_UID'), gid: idOf('SUDO_GID') } : { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 } };
}

/** A folder below the mounted directory would be read by asking this very mount. */
async function openKept(kept: NonNullable<MountWish['kept']>, directory: string): Promise<BlockCache> {
  // It may not be there yet.
  const paths = [realPath(kept.folder), join(realPath(dirname(kept.folder)), basename(kept.folder))];
  if (!paths.some((path) => `${path}/`.startsWith(`${directory}/`))) return openDiskCache(kept);
  throw new OffshoreError('bad-option', {}, { message: `${kept.folder} cannot be used as a cache: the cluster will be mounted over it` });
}

/** Whoever still uses the directory loses it, and nothing that was written. */
async function end(mount: ClusterMount, device: FuseDevice): Promise<void> {
  const isIdle = await device.endIdle().then(() => true, () => false);
  // Bind mounts keep an unmounted file system alive, until a supervisor kills this process.
  await mount.save();
  if (!isIdle) await device.end();
}

async function startServing(words: readonly string[], { directory, log }: { readonly directory: string; readonly log: string }, signal: AbortSignal): Promise<{ readonly pid: number }> {
  const started = await startProcess({ program: ownProgram(), args: words, log, variables: startVariables });
  const endMs = nodeClock.monotonicMs() + limits.mountStartMsMax;
  while (isAlive(started) && nodeClock.monotonicMs() < endMs) {
    if (isServed(directory)) return { pid: started.pid };
    await sleep(limits.nodePollMs, nodeClock, signal);
  }
  throw startError(log, directory);
}

/** The last message in the log of a mount that did not start, without the prefix that the caller adds again. An indented line is its hint. */
function startError(log: string, directory: string): OffshoreError {
  const [last = '', previous = ''] = logTail(log, 2).split('\n').reverse();
  const [line, hint] = last.startsWith('  ') ? [previous, `${last.trim()} (log: ${log})`] : [last, `See ${log}`];
  const message = line.replace(/^offshore: (?:mount: )?/, '').replace(`cannot mount ${quoteName(directory)}: `, '');
  return new OffshoreError('local-io', { hint }, { message: message === '' ? 'The mount process did not start' : message });
}

function isServed(directory: string): boolean {
  try {
    return mountedAt(realPath(directory)) === mountType && readdirSync(directory).length >= 0;
  } catch (error) {
    // It is mounted for the user behind sudo alone, or its key may not list the root.
    return errnoCodeOf(error) === 'EACCES';
  }
}

/** As the kernel lists it. What is missing, or dead, keeps its name. */
function realPath(directory: string): string {
  try {
    return realpathSync(directory);
  } catch {
    return directory.replace(/(?<=.)\/+$/, '');
  }
}

function warnOf(warn: (text: string) => void): (error: unknown) => void {
  return (error) => warn(messageOf(error));
}

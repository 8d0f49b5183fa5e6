// A directory of this machine whose requests come to this process, over /dev/fuse. The mount ends with the process, however that ends, SIGKILL excepted:
// a thread that waits in a read of the device would keep the process from ending.

import { closeSync, openSync, readdirSync, readFileSync, readSync, write, writeSync, writevSync } from 'node:fs';
import { totalBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import { KiB, limits } from '../base/limits.ts';
import { shellWord } from '../base/shell-word.ts';
import type { KernelDevice, KernelMessage } from '../mount/device.ts';
import { errnoCodeOf } from './errno-code.ts';
import { maybeDeviceCalls } from './fuse/device-calls.ts';
import { readRequests } from './fuse/read-requests.ts';
import { disconnectDevice, mountAsUser } from './fuse/user-mount.ts';
import { isLocalRoot, mountDevice, mountedAt, mountType, unmount, unmountNow } from './mount-table.ts';

export interface FuseOptions {
  readonly access: 'read' | 'write';
  /** Who may use it: only the user who mounts it, or all. */
  readonly users: 'root' | 'all';
  /**
   * What files may do to this machine: programs run as their owners (suid), and device nodes lead to devices (dev). Every machine that reaches the cluster
   * can store both, so nothing is usual.
   */
  readonly powers?: readonly ('suid' | 'dev')[];
  /** The one local user that it is for, unless it is for all; absent: the user of this process. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

/** Smaller answers are joined and written as one piece, which is quicker than naming their parts. */
const joinedBytesMax = 16 * KiB;
const sigkillBit = 1 << 8;
/** For the first lines of a thread's status. */
const statusHead = Buffer.alloc(KiB);

/** Throws what keeps this directory from being mounted, with the cure. */
export async function mountFuse(directory: string, options: FuseOptions): Promise<FuseDevice> {
  await makeReady(directory);
  // The kernel must not refuse an ordinary user what root's key allows, unless other users can enter too.
  const isChecked = isLocalRoot() || options.owner !== undefined || options.users === 'all';
  const flags = [
    ...(isChecked ? ['default_permissions'] : []), `max_read=${limits.mountRequestBytesMax}`, ...(options.access === 'read' ? ['ro'] : []), ...(options.users === 'all' ? ['allow_other'] : []),
    ...(['suid', 'dev'] as const).map((power) => (options.powers?.includes(power) === true ? power : `no${power}`)),
  ];
  const file = isLocalRoot() ? await mountAsRoot(directory, [`user_id=${options.owner?.uid ?? 0}`, `group_id=${options.owner?.gid ?? 0}`, ...flags]) : await mountAsUser(directory, flags);
  const device = new FuseDevice(file, directory);
  device.begin();
  return device;
}

async function mountAsRoot(directory: string, flags: readonly string[]): Promise<number> {
  const file = openDevice();
  try {
    await mountDevice(file, directory, flags);
    return file;
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

export class FuseDevice implements KernelDevice {
  readonly #file: number;
  readonly #directory: string;
  readonly #joined = new Uint8Array(joinedBytesMax);
  readonly #calls = maybeDeviceCalls();
  readonly #onExit: () => void;
  readonly #disconnected = new AbortController();
  #state: 'mounted' | 'ended' = 'mounted';
  /** Processes by thread, until `#processesUntilMs`. */
  readonly #processes = new Map<number, number>();
  #processesUntilMs = 0;

  constructor(file: number, directory: string) {
    this.#file = file;
    this.#directory = directory;
    this.#onExit = () => {
      this.#maybeDisconnect();
      unmountNow(directory);
    };
  }

  begin(): void {
    process.once('exit', this.#onExit);
  }

  async receive(take: (message: KernelMessage) => void): Promise<void> {
    await readRequests(this.#file, take, this.#calls, this.#disconnected.signal);
    this.#state = 'ended';
    process.off('exit', this.#onExit);
  }

  answer(parts: readonly Uint8Array[]): void {
    try {
      if (totalBytes(parts) > joinedBytesMax) writevSync(this.#file, parts);
      else this.#writeJoined(parts);
    } catch (error) {
      // Nobody waits for it any more (ENOENT), or the directory is not mounted any more.
      if (errnoCodeOf(error) === undefined) throw error;
    }
  }

  notify(message: Uint8Array): Promise<void> {
    // What the kernel does not know it need not forget.
    return new Promise((resolve) => write(this.#file, message, () => resolve()));
  }

  /** The threads of a program ask many times in turn. The system uses no thread's number again so soon. */
  processOf(thread: number): number {
    const ms = performance.now();
    if (ms > this.#processesUntilMs) {
      this.#processes.clear();
      this.#processesUntilMs = ms + limits.mountThreadKnownMs;
    }
    const owner = this.#processes.get(thread) ?? readProcessOf(thread);
    this.#processes.set(thread, owner);
    return owner;
  }

  isDying(thread: number): boolean {
    try {
      // Any deadly signal of a process becomes SIGKILL for each of its threads (complete_signal(), kernel/signal.c).
      const pending = /^SigPnd:\s+([0-9a-f]+)$/m.exec(readFileSync(`/proc/${thread}/status`, 'latin1'))?.[1] ?? '0';
      return (Number.parseInt(pending.slice(-4), 16) & sigkillBit) !== 0;
    } catch {
      return false;
    }
  }

  /** Waits for nobody: who still uses the directory gets errors. */
  async end(): Promise<void> {
    if (this.#state === 'mounted') await unmount(this.#directory, 'abort').finally(() => this.#maybeDisconnect());
  }

  /** When nothing of it is in use; throws `busy` otherwise. */
  async endIdle(): Promise<void> {
    if (this.#state === 'mounted') await unmount(this.#directory, 'idle');
  }

  /** fusermount3 cannot abort a busy mount, but closing the device does. */
  #maybeDisconnect(): void {
    if (isLocalRoot() || this.#disconnected.signal.aborted) return;
    this.#disconnected.abort();
    disconnectDevice(this.#file);
  }

  #writeJoined(parts: readonly Uint8Array[]): void {
    let length = 0;
    for (const part of parts) {
      this.#joined.set(part, length);
      length += part.length;
    }
    if (this.#calls === undefined) writeSync(this.#file, this.#joined, 0, length);
    else this.#calls.write(this.#file, this.#joined, length);
  }
}

function readProcessOf(thread: number): number {
  try {
    const file = openSync(`/proc/${thread}/status`, 'r');
    try {
      return Number(/^Tgid:\s+(\d+)$/m.exec(statusHead.toString('latin1', 0, readSync(file, statusHead)))?.[1] ?? 0);
    } finally {
      closeSync(file);
    }
  } catch {
    return 0;
  }
}

/** Throws what keeps the directory from being mounted; takes away what a killed process left there. */
async function makeReady(directory: string): Promise<void> {
  try {
    const names = readdirSync(directory);
    if (mountedAt(directory) === mountType) throw new OffshoreError('busy', { hint: `To unmount it: offshore umount ${shellWord(directory)}` }, { message: 'A cluster is already mounted here' });
    if (names.length > 0) throw new OffshoreError('not-empty', { hint: 'Mounting would hide its contents. Use an empty directory.' });
  } catch (error) {
    switch (errnoCodeOf(error)) {
      case 'ENOENT': throw new OffshoreError('not-found', { hint: `Create it first: mkdir -p ${shellWord(directory)}` });
      case 'EACCES':
        if (mountedAt(directory) === undefined) throw new OffshoreError('permission-denied', { hint: 'Use a directory that you own.' });
        throw new OffshoreError('busy', { hint: `To unmount it: offshore umount ${shellWord(directory)}` }, { message: 'Already mounted for another user' });
      case 'ENOTDIR': throw new OffshoreError('not-a-directory');
      case 'ENOTCONN':
        await unmount(directory, 'detach');
        return makeReady(directory);
      default: throw error;
    }
  }
}

function openDevice(): number {
  try {
    return openSync('/dev/fuse', 'r+');
  } catch (cause) {
    const hint = 'Run `modprobe fuse`. A container needs `--device /dev/fuse --cap-add SYS_ADMIN`.';
    throw new OffshoreError('local-io', { hint }, { cause, message: 'Cannot open /dev/fuse' });
  }
}

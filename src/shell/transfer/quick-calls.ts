// The fastest way to write a downloaded file. On a local disk, the calls that finish a small file take less time than
// handing them to another thread, so they run synchronously. On a network file system they must overlap.

import { fchmodSync, fchownSync, fstatSync, futimesSync, statfsSync, writeSync } from 'node:fs';
import { constants, type FileHandle, open } from 'node:fs/promises';
import { limits } from '../../base/limits.ts';
import type { AttributeTarget } from './local-attributes.ts';

export interface FileCalls extends AttributeTarget {
  write(bytes: Uint8Array, start: number, length: number, position: number): Promise<{ readonly bytesWritten: number }>;
}

/** The numbers that statfs(2) reports for ext4, XFS, Btrfs, ZFS, tmpfs and overlayfs. */
const localTypes: readonly number[] = [0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0x01021994, 0x794c7630];
const isLocalByDevice = new Map<number, boolean>();

export function quickCallsOf(handle: FileHandle, path: string): FileCalls {
  const { dev } = fstatSync(handle.fd);
  if (!isLocalByDevice.has(dev)) isLocalByDevice.set(dev, isOnLocalDisk(path));
  if (!isLocalByDevice.get(dev)) return handle;
  return {
    ...attributeCallsOf(handle.fd),
    write: async (...call) =>
      call[2] > limits.blockBytes ? writeLarge(handle, ...call) : { bytesWritten: writeSync(handle.fd, ...call) },
  };
}

export function attributeCallsOf(fd: number): AttributeTarget {
  return {
    chown: async (uid, gid) => fchownSync(fd, uid, gid),
    chmod: async (mode) => fchmodSync(fd, mode),
    utimes: async (accessed, modified) => futimesSync(fd, accessed, modified),
  };
}

/** Aligned memory, which a restore uses, bypasses the page cache. The file is about to be synced anyway. */
async function writeLarge(
  handle: FileHandle,
  ...[bytes, start, length, position]: Parameters<FileCalls['write']>
): ReturnType<FileCalls['write']> {
  const isAligned =
    (bytes.buffer as ArrayBuffer).resizable && bytes.byteOffset + start === 0 && position % limits.pageBytes === 0;
  const direct = isAligned
    ? await open(`/proc/self/fd/${handle.fd}`, constants.O_WRONLY | constants.O_DIRECT).catch(() => undefined)
    : undefined;
  // After any failure, the normal write either succeeds or reports the cause.
  const written = await direct
    ?.write(bytes, 0, length - (length % limits.pageBytes), position)
    .catch(() => undefined)
    .finally(() => direct.close());
  return written ?? handle.write(bytes, start, length, position);
}

export function isOnLocalDisk(path: string): boolean {
  try {
    return localTypes.includes(statfsSync(path).type);
  } catch {
    return false;
  }
}

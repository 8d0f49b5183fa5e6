// Mounts without root. The set-uid program fusermount3 calls mount(2), and sends the open /dev/fuse back over a socket.
// Node.js can receive only sockets that way, so the system calls go through the FFI addon.

import { closeSync, openSync } from 'node:fs';
import { assert } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { type Ffi, loadFfi, systemName } from '../bundled-file.ts';
import { runTool, userMountTool } from '../mount-table.ts';

// These values, and the layouts below, are the same on x64 and arm64.
const [unixDomain, streamSocket, closeOnExec] = [1, 1, 0o2000000];
const [doNotWait, receiveCloseOnExec, rightsMessage] = [0x40, 0x40000000, 1];

/** Messages of fusermount3, with their remedies. The first match applies. */
const hints: readonly (readonly [RegExp, string])[] = [
  [/user_allow_other/, 'Add the line user_allow_other to /etc/fuse.conf, or mount without -o allow_other.'],
  [/no write access|not owned by user/, 'Use a directory that you own.'],
  [
    /\/dev\/fuse|device not found/,
    '/dev/fuse must exist and have mode 666. As root: modprobe fuse; chmod 666 /dev/fuse',
  ],
  [
    /Permission denied|not permitted/,
    'AppArmor on Ubuntu allows mounts only in some places: use a directory below your home, /mnt, /media or /tmp. A container needs `--cap-add SYS_ADMIN`.',
  ],
];

/** Returns the open device. */
export async function mountAsUser(directory: string, options: readonly string[]): Promise<number> {
  const ffi = mustLoadFfi();
  const pair = new Int32Array(2);
  const socketpair = ffi.load(null).func('int socketpair(int, int, int, void *)');
  if (socketpair(unixDomain, streamSocket | closeOnExec, 0, pair) !== 0)
    throw new OffshoreError('local-io', {}, { message: `Cannot create a socket for ${userMountTool}` });
  const [ours = -1, theirs = -1] = pair;
  try {
    const all = ['fsname=offshore', 'subtype=offshore', ...options].join(',');
    await runTool(userMountTool, ['-o', all, '--', directory], theirs).catch((error: unknown) => {
      throw withHint(error);
    });
    return receiveDescriptor(ffi, ours);
  } finally {
    closeSync(ours);
    closeSync(theirs);
  }
}

/**
 * Closes the device, so that programs that still use the mount get errors. The descriptor then refers to /dev/null:
 * responses in flight must not reach another file that reuses its number.
 */
export function disconnectDevice(file: number): void {
  const nothing = openSync('/dev/null', 'r+');
  const result = mustLoadFfi().load(null).func('int dup3(int, int, int)')(nothing, file, closeOnExec);
  assert(result === file, 'both descriptors are open');
  closeSync(nothing);
}

function mustLoadFfi(): Ffi {
  const ffi = ['x64', 'arm64'].includes(process.arch) ? loadFfi() : undefined;
  if (ffi !== undefined) return ffi;
  throw new OffshoreError(
    'permission-denied',
    { hint: 'Use sudo. Mounting without root works on x64 and arm64 with glibc.' },
    { message: `Mounting requires root on ${systemName()}` },
  );
}

function receiveDescriptor(ffi: Ffi, socket: number): number {
  // Allocated outside the heap, so that its address is stable: an iovec, a cmsghdr with one descriptor, a byte of data.
  const memory = Buffer.allocUnsafeSlow(128).fill(0);
  const [vectorAt, controlAt, controlBytes, dataAt] = [0, 16, 24, 40];
  const addressOf = (offset: number): bigint => ffi.address(memory) + BigInt(offset);
  memory.writeBigUInt64LE(addressOf(dataAt), vectorAt);
  memory.writeBigUInt64LE(1n, vectorAt + 8);
  const msghdr = BigUint64Array.of(0n, 0n, addressOf(vectorAt), 1n, addressOf(controlAt), BigInt(controlBytes), 0n);
  const bytes = ffi.load(null).func('int recvmsg(int, void *, int)')(socket, msghdr, doNotWait | receiveCloseOnExec);
  if (bytes === 1 && memory.readInt32LE(controlAt + 12) === rightsMessage) return memory.readInt32LE(controlAt + 16);
  throw new OffshoreError('local-io', {}, { message: `${userMountTool} did not pass on the device` });
}

function withHint(error: unknown): unknown {
  if (!(error instanceof OffshoreError)) return error;
  const hint = hints.find(([pattern]) => pattern.test(error.message))?.[1];
  return hint === undefined ? error : new OffshoreError('permission-denied', { hint }, { message: error.message });
}

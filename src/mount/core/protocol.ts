// Numbers of the protocol that Linux speaks over /dev/fuse: operations, flags, sizes. As far as they are used here; all of them are in include/uapi/linux/fuse.h.

/**
 * Numbers of the protocol: what this program speaks, the oldest that it needs, since when a notice can let a name expire (Linux 6.2), and the first that
 * was released after the kernel began to look at set-gid bits of new files (Linux 6.0).
 */
export const version = { major: 7, minor: 38, minorMin: 31, minorOfExpiry: 38, minorOfSafeModes: 37 } as const;

export const rootId = 1;

export const opcodes = {
  lookup: 1, forget: 2, getattr: 3, setattr: 4, readlink: 5, symlink: 6, mknod: 8, mkdir: 9, unlink: 10, rmdir: 11, rename: 12, link: 13, open: 14, read: 15, write: 16,
  statfs: 17, release: 18, fsync: 20, setxattr: 21, getxattr: 22, listxattr: 23, removexattr: 24, flush: 25, init: 26, opendir: 27, readdir: 28, releasedir: 29, fsyncdir: 30,
  getlk: 31, setlk: 32, setlkw: 33, create: 35, interrupt: 36, destroy: 38, batchForget: 42, fallocate: 43, readdirplus: 44, rename2: 45, lseek: 46,
} as const;

/** `whence` of lseek(2). The kernel handles the others. */
export const seekData = 3;

export const notices = { invalidateInode: 2, invalidateEntry: 3 } as const;

/** What both sides can do: the kernel offers, the answer takes. */
export const abilities = {
  asyncRead: 1 << 0, atomicTruncate: 1 << 3, bigWrites: 1 << 5, readdirplus: 1 << 13, readdirplusAuto: 1 << 14, parallelDirops: 1 << 18, maxPages: 1 << 22,
  cacheSymlinks: 1 << 23, explicitInvalidation: 1 << 25, killPrivileges: 1 << 28,
} as const;
/** Without these the kernel judges locks by itself, among the programs of this machine. */
export const lockAbilities = { record: 1 << 1, flock: 1 << 10 } as const;

/** Bits of `valid` in a change of attributes. */
export const changed = { mode: 1 << 0, uid: 1 << 1, gid: 1 << 2, size: 1 << 3, atime: 1 << 4, mtime: 1 << 5, atimeNow: 1 << 7, mtimeNow: 1 << 8, killPrivileges: 1 << 11 } as const;

export const openFlags = { accessMode: 3, writeOnly: 1, exclusive: 0o200, truncate: 0o1000, append: 0o2000 } as const;
/** Beside the flags of an open that drops the content: whoever asks may not keep set-id bits. */
export const openKillsPrivileges = 1 << 0;
/** In the answer to `open`: pages of the file that the kernel has are still right. */
export const keepCache = 1 << 1;
/** Likewise: reads and writes by this handle bypass the kernel's pages. */
export const directIo = 1 << 0;
export const renameFlags = { never: 1, exchange: 2 } as const;
/** Flags of a write. From the page cache, it says where the bytes belong, however the file was opened. */
export const writeIsCached = 1 << 0;
export const writeKillsPrivileges = 1 << 2;
export const allocateKeepsSize = 1;
/** The lock is one of flock(2), not of fcntl(2). */
export const lockIsFlock = 1;
export const lockTypes = { shared: 0, exclusive: 1, none: 2 } as const;
export const xattrFlags = { create: 1, replace: 2 } as const;
/** Only the time that the kernel believes a name ends. Without it a working directory counts as deleted until it is looked up again. */
export const expireOnly = 1;

export const headerBytes = { request: 40, answer: 16, write: 40 } as const;

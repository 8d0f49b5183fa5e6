// Requests of the kernel, from bytes to data. The layout is that of include/uapi/linux/fuse.h in the byte order of the machine, which is little-endian
// wherever this runs. Numbers of 64 bits are sizes, times and names that were given out here, so that a double holds them.

import { assert } from '../../base/assert.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { type PreciseTime, toPreciseTime } from './posix-metadata.ts';
import { changed, headerBytes, lockIsFlock, lockTypes, opcodes, openFlags, openKillsPrivileges, seekData, writeIsCached, writeKillsPrivileges } from './protocol.ts';
import type { LockOwner, LockRange, LockRequest } from './range-locks.ts';

/** `handle`: the number that the answer to an open gave. `node`: that of an answer about a name. */
export type KernelCall =
  | { readonly kind: 'init'; readonly major: number; readonly minor: number; readonly readAheadBytes: number; readonly abilities: number }
  | { readonly kind: 'lookup'; readonly name: string }
  /** The kernel has let go of so many answers about each node. Has no answer. */
  | { readonly kind: 'forget'; readonly nodes: readonly { readonly node: number; readonly lookups: number }[] }
  | { readonly kind: 'get-attributes' }
  | { readonly kind: 'set-attributes'; readonly change: AttributeWish }
  | { readonly kind: 'read-link' }
  | { readonly kind: 'make-symlink'; readonly name: string; readonly target: string }
  | { readonly kind: 'make-node'; readonly name: string; readonly mode: number; readonly device: number }
  | { readonly kind: 'make-directory'; readonly name: string; readonly mode: number }
  | { readonly kind: 'remove'; readonly name: string; readonly what: 'file' | 'empty-directory' }
  | { readonly kind: 'rename'; readonly name: string; readonly newParent: number; readonly newName: string; readonly flags: number }
  | { readonly kind: 'link'; readonly target: number; readonly name: string }
  | { readonly kind: 'open'; readonly open: OpenWish; readonly privileges: 'kept' | 'killed' }
  | { readonly kind: 'create'; readonly name: string; readonly mode: number; readonly open: OpenWish; readonly isWriteOnly: boolean; readonly privileges: 'kept' | 'killed' }
  | { readonly kind: 'read'; readonly handle: number; readonly offset: number; readonly bytes: number }
  /** `origin`: a program called write(2), or the kernel writes pages back that a program changed through a memory map. */
  | { readonly kind: 'write'; readonly handle: number; readonly offset: number; readonly data: Uint8Array; readonly origin: 'program' | 'page-cache'; readonly privileges: 'kept' | 'killed' }
  /** One descriptor was closed; others of the same handle may be open. Record locks of the owner end. */
  | { readonly kind: 'flush'; readonly handle: number; readonly owner: LockOwner }
  | { readonly kind: 'sync'; readonly handle: number }
  | { readonly kind: 'release'; readonly handle: number }
  /** Which lock would be in the way of this one? */
  | { readonly kind: 'test-lock'; readonly lock: LockRequest }
  | { readonly kind: 'set-lock'; readonly lock: LockRequest; readonly conflict: 'refuse' | 'wait' }
  | { readonly kind: 'unlock'; readonly lock: LockRange }
  | { readonly kind: 'seek'; readonly handle: number; readonly offset: number; readonly target: 'data' | 'hole' }
  | { readonly kind: 'allocate'; readonly handle: number; readonly offset: number; readonly bytes: number; readonly mode: number }
  | { readonly kind: 'open-directory' }
  | { readonly kind: 'read-directory'; readonly handle: number; readonly offset: number; readonly bytes: number; readonly entries: 'names' | 'nodes' }
  | { readonly kind: 'release-directory'; readonly handle: number }
  | { readonly kind: 'sync-directory' }
  | { readonly kind: 'space' }
  | { readonly kind: 'set-extended'; readonly name: string; readonly value: Uint8Array; readonly flags: number }
  | { readonly kind: 'get-extended'; readonly name: string; readonly bytes: number }
  | { readonly kind: 'list-extended'; readonly bytes: number }
  | { readonly kind: 'remove-extended'; readonly name: string }
  /** Whoever waits for this answer got a signal. Has no answer. */
  | { readonly kind: 'interrupt'; readonly request: number }
  | { readonly kind: 'destroy' }
  /** A name that is not UTF-8, which nothing here can have. */
  | { readonly kind: 'bad-name'; readonly wish: 'find' | 'use' }
  | { readonly kind: 'unknown'; readonly opcode: number };

export interface AttributeWish {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly atime?: PreciseTime | 'now';
  readonly mtime?: PreciseTime | 'now';
  readonly bytes?: number;
  readonly privileges: 'kept' | 'killed';
}

export interface OpenWish {
  readonly access: 'read' | 'write';
  readonly writes: 'placed' | 'appended';
  readonly content: 'kept' | 'dropped';
  readonly existing: 'taken' | 'refused';
}

export interface KernelRequest {
  /** Names the answer. */
  readonly id: number;
  readonly node: number;
  readonly uid: number;
  readonly gid: number;
  /** Of the program that asks. */
  readonly thread: number;
  readonly call: KernelCall;
}

export function parseRequest(message: Uint8Array): KernelRequest {
  const head = new Fields(message, 0);
  const body = new Fields(message, headerBytes.request);
  return { id: head.long(8), node: head.long(16), uid: head.int(24), gid: head.int(28), thread: head.int(32), call: parseCall(head.int(4), head.long(16), body) };
}

function parseCall(opcode: number, node: number, body: Fields): KernelCall {
  switch (opcode) {
    case opcodes.init: return { kind: 'init', major: body.int(0), minor: body.int(4), readAheadBytes: body.int(8), abilities: body.int(12) };
    case opcodes.lookup: return named(body.texts(0, 1), ([name]) => ({ kind: 'lookup', name }), 'find');
    case opcodes.forget: return { kind: 'forget', nodes: [{ node, lookups: body.long(0) }] };
    case opcodes.batchForget: return { kind: 'forget', nodes: Array.from({ length: body.int(0) }, (_, i) => ({ node: body.long(8 + 16 * i), lookups: body.long(16 + 16 * i) })) };
    case opcodes.getattr: return { kind: 'get-attributes' };
    case opcodes.setattr: return { kind: 'set-attributes', change: parseChange(body) };
    case opcodes.readlink: return { kind: 'read-link' };
    case opcodes.symlink: return named(body.texts(0, 2), ([name, target]) => ({ kind: 'make-symlink', name, target }));
    case opcodes.mknod: return named(body.texts(16, 1), ([name]) => ({ kind: 'make-node', name, mode: body.int(0), device: body.int(4) }));
    case opcodes.mkdir: return named(body.texts(8, 1), ([name]) => ({ kind: 'make-directory', name, mode: body.int(0) }));
    case opcodes.unlink: return named(body.texts(0, 1), ([name]) => ({ kind: 'remove', name, what: 'file' }));
    case opcodes.rmdir: return named(body.texts(0, 1), ([name]) => ({ kind: 'remove', name, what: 'empty-directory' }));
    case opcodes.rename: return named(body.texts(8, 2), ([name, newName]) => ({ kind: 'rename', name, newParent: body.long(0), newName, flags: 0 }));
    case opcodes.rename2: return named(body.texts(16, 2), ([name, newName]) => ({ kind: 'rename', name, newParent: body.long(0), newName, flags: body.int(8) }));
    case opcodes.link: return named(body.texts(8, 1), ([name]) => ({ kind: 'link', target: body.long(0), name }));
    case opcodes.open: return { kind: 'open', open: parseOpen(body.int(0)), privileges: privilegesOf(body.int(4) & openKillsPrivileges) };
    case opcodes.create: return named(body.texts(16, 1), ([name]) => ({ kind: 'create', name, mode: body.int(4), open: parseOpen(body.int(0)), isWriteOnly: (body.int(0) & openFlags.accessMode) === openFlags.writeOnly, privileges: privilegesOf(body.int(12) & openKillsPrivileges) }));
    case opcodes.read: return { kind: 'read', handle: body.long(0), offset: body.long(8), bytes: body.int(16) };
    case opcodes.write: return {
      kind: 'write', handle: body.long(0), offset: body.long(8), data: body.bytes(headerBytes.write, body.int(16)),
      origin: (body.int(20) & writeIsCached) === 0 ? 'program' : 'page-cache', privileges: privilegesOf(body.int(20) & writeKillsPrivileges),
    };
    case opcodes.flush: return { kind: 'flush', handle: body.long(0), owner: body.exact(16) };
    case opcodes.fsync: return { kind: 'sync', handle: body.long(0) };
    case opcodes.release: return { kind: 'release', handle: body.long(0) };
    case opcodes.getlk: return parseLock(body, (lock) => ({ kind: 'test-lock', lock }));
    case opcodes.setlk: return parseLock(body, (lock) => ({ kind: 'set-lock', lock, conflict: 'refuse' }));
    case opcodes.setlkw: return parseLock(body, (lock) => ({ kind: 'set-lock', lock, conflict: 'wait' }));
    case opcodes.fallocate: return { kind: 'allocate', handle: body.long(0), offset: body.long(8), bytes: body.long(16), mode: body.int(24) };
    case opcodes.lseek: return { kind: 'seek', handle: body.long(0), offset: body.long(8), target: body.int(16) === seekData ? 'data' : 'hole' };
    case opcodes.opendir: return { kind: 'open-directory' };
    case opcodes.readdir: return { kind: 'read-directory', handle: body.long(0), offset: body.long(8), bytes: body.int(16), entries: 'names' };
    case opcodes.readdirplus: return { kind: 'read-directory', handle: body.long(0), offset: body.long(8), bytes: body.int(16), entries: 'nodes' };
    case opcodes.releasedir: return { kind: 'release-directory', handle: body.long(0) };
    case opcodes.fsyncdir: return { kind: 'sync-directory' };
    case opcodes.statfs: return { kind: 'space' };
    case opcodes.setxattr: return named(body.texts(8, 1), ([name], end) => ({ kind: 'set-extended', name, value: body.bytes(end, body.int(0)), flags: body.int(4) }));
    case opcodes.getxattr: return named(body.texts(8, 1), ([name]) => ({ kind: 'get-extended', name, bytes: body.int(0) }));
    case opcodes.listxattr: return { kind: 'list-extended', bytes: body.int(0) };
    case opcodes.removexattr: return named(body.texts(0, 1), ([name]) => ({ kind: 'remove-extended', name }));
    case opcodes.interrupt: return { kind: 'interrupt', request: body.long(0) };
    case opcodes.destroy: return { kind: 'destroy' };
    default: return { kind: 'unknown', opcode };
  }
}

interface Texts {
  readonly texts: readonly string[];
  /** Where the last of them ends. */
  readonly end: number;
}

function named(found: Texts | undefined, make: (texts: readonly [string, string], end: number) => KernelCall, wish: 'find' | 'use' = 'use'): KernelCall {
  return found === undefined ? { kind: 'bad-name', wish } : make([found.texts[0] ?? '', found.texts[1] ?? ''], found.end);
}

function privilegesOf(bit: number): 'kept' | 'killed' {
  return bit === 0 ? 'kept' : 'killed';
}

function parseOpen(flags: number): OpenWish {
  return {
    access: (flags & openFlags.accessMode) === 0 ? 'read' : 'write',
    writes: (flags & openFlags.append) === 0 ? 'placed' : 'appended',
    content: (flags & openFlags.truncate) === 0 ? 'kept' : 'dropped',
    existing: (flags & openFlags.exclusive) === 0 ? 'taken' : 'refused',
  };
}

function parseLock(body: Fields, make: (lock: LockRequest) => KernelCall): KernelCall {
  const family = (body.int(40) & lockIsFlock) === 0 ? 'record' : 'flock';
  const place: LockRange = { family, handle: body.long(0), owner: body.exact(8), start: body.exact(16), last: body.exact(24) };
  const type = body.int(32);
  if (type === lockTypes.none) return { kind: 'unlock', lock: place };
  return make({ ...place, process: body.int(36), mode: type === lockTypes.exclusive ? 'exclusive' : 'shared' });
}

function parseChange(body: Fields): AttributeWish {
  const valid = body.int(0);
  const has = (bit: number): boolean => (valid & bit) !== 0;
  return {
    ...(has(changed.mode) ? { mode: body.int(68) & 0o7777 } : {}),
    ...(has(changed.uid) ? { uid: body.int(76) } : {}),
    ...(has(changed.gid) ? { gid: body.int(80) } : {}),
    ...(has(changed.atimeNow) ? { atime: 'now' as const } : has(changed.atime) ? { atime: toPreciseTime(body.signedLong(32), body.int(56)) } : {}),
    ...(has(changed.mtimeNow) ? { mtime: 'now' as const } : has(changed.mtime) ? { mtime: toPreciseTime(body.signedLong(40), body.int(60)) } : {}),
    ...(has(changed.size) ? { bytes: body.long(16) } : {}),
    privileges: privilegesOf(valid & changed.killPrivileges),
  };
}

const eightBytes = new DataView(new ArrayBuffer(8));

/** Fields by their place behind `start`. It makes no views: they would cost more than the rest of a small request. */
class Fields {
  readonly #bytes: Uint8Array;
  readonly #start: number;

  constructor(bytes: Uint8Array, start: number) {
    this.#bytes = bytes;
    this.#start = start;
  }

  int(place: number): number {
    const bytes = this.#bytes;
    const at = this.#start + place;
    assert(at + 4 <= bytes.length, 'a request has all of its fields');
    return ((bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0;
  }

  long(at: number): number {
    return this.int(at) + this.int(at + 4) * 2 ** 32;
  }

  /** All 64 bits, where a double would not hold them. */
  exact(at: number): bigint {
    eightBytes.setUint32(0, this.int(at), true);
    eightBytes.setUint32(4, this.int(at + 4), true);
    return eightBytes.getBigUint64(0, true);
  }

  signedLong(at: number): number {
    return this.int(at) + (this.int(at + 4) | 0) * 2 ** 32;
  }

  bytes(at: number, length: number): Uint8Array {
    return this.#bytes.subarray(this.#start + at, this.#start + at + length);
  }

  /** So many texts, each with a zero behind it; undefined when one is not UTF-8. */
  texts(at: number, count: number): Texts | undefined {
    const texts: string[] = [];
    let start = this.#start + at;
    for (let i = 0; i < count; i += 1) {
      const end = this.#bytes.indexOf(0, start);
      const text = end < 0 ? undefined : decodeUtf8(this.#bytes, start, end - start);
      if (text === undefined) return undefined;
      texts.push(text);
      start = end + 1;
    }
    return { texts, end: start - this.#start };
  }
}

/** The uid of the program behind a request; undefined for what the kernel asks on its own account, such as releasing a file or writing its pages. */
export function callerOf(bytes: Uint8Array): number | undefined {
  const head = new Fields(bytes, 0);
  const uid = head.int(24);
  return uid === 0 && head.int(32) === 0 && kernelsOwn.has(head.int(4)) ? undefined : uid;
}

/** FORGET, READ, WRITE, RELEASE, INIT, RELEASEDIR, INTERRUPT, DESTROY, BATCH_FORGET. A program in another namespace of processes has no thread number either. */
const kernelsOwn: ReadonlySet<number> = new Set([2, 15, 16, 18, 26, 29, 36, 38, 42]);

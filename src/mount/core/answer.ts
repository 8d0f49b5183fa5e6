// Answers to the kernel, and what it is told unasked, from data to bytes. The layouts are those of include/uapi/linux/fuse.h, little-endian as in `request.ts`.

import { totalBytes } from '../../base/bytes.ts';
import { Slab } from '../../base/slab.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { NodeInfo, NodeKind } from '../../model/node-info.ts';
import { errno, type Errno } from './errno.ts';
import { posixMetadataOf, type PreciseTime, type SpecialFile } from './posix-metadata.ts';
import { abilities, expireOnly, headerBytes, lockAbilities, lockTypes, notices, version } from './protocol.ts';
import type { LockRequest } from './range-locks.ts';

export interface Sight {
  /** What the kernel calls it. */
  readonly node: number;
  readonly info: NodeInfo;
  /** How long the kernel may believe the name, and the attributes. */
  readonly nameMs: number;
  readonly attributesMs: number;
}

/** What programs take a node for. */
export type ProgramKind = NodeKind | SpecialFile['kind'];

export interface Space {
  readonly blockBytes: number;
  readonly blocks: number;
  readonly freeBlocks: number;
  /** Defaults to `freeBlocks`. It is less if the disks or an outer quota have less room than the nearest quota. */
  readonly availableBlocks?: number;
  readonly inodes: number;
  readonly freeInodes: number;
  readonly nameBytesMax: number;
}

const typeBits: Readonly<Record<ProgramKind, number>> = {
  file: 0o100000, directory: 0o040000, symlink: 0o120000, pipe: 0o010000, 'character-device': 0o020000, 'block-device': 0o060000, socket: 0o140000,
};
const typeMask = 0o170000;

export function programKindOf(info: NodeInfo): ProgramKind {
  return (info.bytes === 0 ? posixMetadataOf(info).special?.kind : undefined) ?? info.kind;
}

/** What mknod(2) makes by this mode; undefined for a file. */
export function specialFileOf(mode: number, number: number): SpecialFile | undefined {
  switch (mode & typeMask) {
    case typeBits.pipe: return { kind: 'pipe' };
    case typeBits.socket: return { kind: 'socket' };
    case typeBits['character-device']: return { kind: 'character-device', number };
    case typeBits['block-device']: return { kind: 'block-device', number };
    default: return undefined;
  }
}

/** What `read` and `write` should be called with, for programs that ask. */
const preferredBytes = 1 << 20;
const attributeBytes = 88;
const entryBytes = 40 + attributeBytes;

/** Header of an answer with these parts behind it. */
export function answerHead(request: number, parts: readonly Uint8Array[]): Uint8Array {
  return head(request, totalBytes(parts), 0);
}

export function refusal(request: number, error: Errno): Uint8Array {
  return head(request, 0, -errno[error]);
}

export function initAnswer(kernel: { readonly minor: number; readonly abilities: number; readonly readAheadBytes: number }, limits: { readonly writeBytesMax: number; readonly backgroundMax: number; readonly locks: 'here' | 'cluster' }): Uint8Array {
  const wanted = [...Object.values(abilities), ...(limits.locks === 'here' ? [] : Object.values(lockAbilities))].reduce((sum, bit) => sum | bit, 0);
  const out = new Out(64);
  out.int(0, version.major);
  out.int(4, Math.min(version.minor, kernel.minor));
  out.int(8, kernel.readAheadBytes);
  out.int(12, wanted & kernel.abilities);
  out.short(16, limits.backgroundMax);
  out.short(18, Math.floor(limits.backgroundMax * 0.75));
  out.int(20, limits.writeBytesMax);
  // Times have nanoseconds.
  out.int(24, 1);
  out.short(28, limits.writeBytesMax / 4096);
  return out.bytes;
}

export function attributesAnswer({ info, attributesMs }: Pick<Sight, 'info' | 'attributesMs'>): Uint8Array {
  const out = new Out(16 + attributeBytes);
  out.long(0, Math.floor(attributesMs / 1000));
  out.int(8, (attributesMs % 1000) * 1e6);
  writeAttributes(out, 16, info);
  return out.bytes;
}

export function sightAnswer(sight: Sight): Uint8Array {
  const out = new Out(entryBytes);
  writeSight(out, 0, sight);
  return out.bytes;
}

/** To a lookup: there is no such name, and the kernel may cache that for less than a second. */
export function absentAnswer(ms: number): Uint8Array {
  const out = new Out(entryBytes);
  out.int(32, ms * 1e6);
  return out.bytes;
}

export function openAnswer({ handle, flags }: { readonly handle: number; readonly flags: number }): Uint8Array {
  const out = new Out(16);
  out.long(0, handle);
  out.int(8, flags);
  return out.bytes;
}

/** Of `write`, and of a question how long something is. */
export function countAnswer(count: number): Uint8Array {
  const out = new Out(8);
  out.int(0, count);
  return out.bytes;
}

export function offsetAnswer(offset: number): Uint8Array {
  const out = new Out(8);
  out.long(0, offset);
  return out.bytes;
}

/** The lock that is in the way; none: the one that was asked about would be given. */
export function lockAnswer(lock: LockRequest | undefined): Uint8Array {
  const out = new Out(24);
  if (lock === undefined) {
    out.int(16, lockTypes.none);
    return out.bytes;
  }
  out.exact(0, lock.start);
  out.exact(8, lock.last);
  out.int(16, lockTypes[lock.mode]);
  out.int(20, lock.process);
  return out.bytes;
}

export function spaceAnswer(space: Space): Uint8Array {
  const out = new Out(80);
  out.long(0, space.blocks);
  out.long(8, space.freeBlocks);
  out.long(16, space.availableBlocks ?? space.freeBlocks);
  out.long(24, space.inodes);
  out.long(32, space.freeInodes);
  out.int(40, space.blockBytes);
  out.int(44, space.nameBytesMax);
  out.int(48, space.blockBytes);
  return out.bytes;
}

export interface ListedName {
  readonly name: string;
  readonly ino: number;
  readonly kind: ProgramKind;
  /** Where to go on behind it. */
  readonly next: number;
}

/** At most so long is the entry of this name with its attributes. */
export function listedBytes(name: string): number {
  return entryBytes + 32 + 3 * name.length;
}

/** One name of a directory; with what there is to see of it when that was asked for. The kernel looks for nothing behind a node 0. */
export function listed({ name, ino, kind, next }: ListedName, sight?: Sight | 'unseen'): Uint8Array {
  const text = encodeUtf8(name);
  const at = sight === undefined ? 0 : entryBytes;
  const out = new Out(Math.ceil((at + 24 + text.length) / 8) * 8);
  if (sight !== undefined && sight !== 'unseen') writeSight(out, 0, sight);
  out.long(at, ino);
  out.long(at + 8, next);
  out.int(at + 16, text.length);
  out.int(at + 20, typeBits[kind] >> 12);
  out.bytes.set(text, at + 24);
  return out.bytes;
}

/** Attributes of a node are to be asked for again; with `from`, its pages from there on too. */
export function invalidateInode(node: number, from: number | undefined): Uint8Array {
  const out = new Out(headerBytes.answer + 24);
  writeHead(out, { request: 0, length: 24, error: notices.invalidateInode });
  out.long(16, node);
  out.long(24, from ?? -1);
  return out.bytes;
}

/** A name is to be looked up again. */
export function invalidateName(parent: number, name: string, kernelMinor: number): Uint8Array {
  return nameNotice(parent, name, kernelMinor >= version.minorOfExpiry ? expireOnly : 0);
}

/** The kernel removes a name from its cache, even if it could let it expire. */
export function dropName(parent: number, name: string): Uint8Array {
  return nameNotice(parent, name, 0);
}

function nameNotice(parent: number, name: string, flags: number): Uint8Array {
  const text = encodeUtf8(name);
  const out = new Out(headerBytes.answer + 16 + text.length + 1);
  writeHead(out, { request: 0, length: 17 + text.length, error: notices.invalidateEntry });
  out.long(16, parent);
  out.int(24, text.length);
  out.int(28, flags);
  out.bytes.set(text, 32);
  return out.bytes;
}

function head(request: number, length: number, error: number): Uint8Array {
  const out = new Out(headerBytes.answer);
  writeHead(out, { request, length, error });
  return out.bytes;
}

function writeHead(out: Out, { request, length, error }: { readonly request: number; readonly length: number; readonly error: number }): void {
  out.int(0, headerBytes.answer + length);
  out.int(4, error);
  out.long(8, request);
}

function writeSight(out: Out, at: number, { node, info, nameMs, attributesMs }: Sight): void {
  out.long(at, node);
  out.long(at + 16, Math.floor(nameMs / 1000));
  out.long(at + 24, Math.floor(attributesMs / 1000));
  out.int(at + 32, (nameMs % 1000) * 1e6);
  out.int(at + 36, (attributesMs % 1000) * 1e6);
  writeAttributes(out, at + 40, info);
}

function writeAttributes(out: Out, at: number, info: NodeInfo): void {
  out.long(at, info.ino);
  out.long(at + 8, info.bytes);
  // Never 0 for a file with bytes: tar takes such a file for one hole without reading it.
  out.long(at + 16, Math.ceil(Math.max(Math.min(1, info.bytes), info.bytes - (info.holeBytes ?? 0)) / 512));
  const { special, accessed, modified } = posixMetadataOf(info);
  const mtime = modified ?? { ms: info.mtimeMs, ns: 0 };
  // A new name in a directory moves both of its times, and the state has only the first. A time that a program set is told by the facts.
  const changedMs = Math.max(info.ctimeMs, info.movedMs ?? info.ctimeMs);
  const ctimeMs = info.kind === 'directory' && modified === undefined ? Math.max(info.mtimeMs, changedMs) : changedMs;
  writeTime(out, at, 0, accessed ?? mtime);
  writeTime(out, at, 1, mtime);
  writeTime(out, at, 2, { ms: ctimeMs, ns: 0 });
  out.int(at + 60, typeBits[special?.kind ?? info.kind] | info.mode);
  out.int(at + 64, info.links);
  out.int(at + 68, info.uid);
  out.int(at + 72, info.gid);
  if (special !== undefined && 'number' in special) out.int(at + 76, special.number);
  out.int(at + 80, preferredBytes);
}

/** The three times of a node have their seconds side by side, and then their nanoseconds. */
function writeTime(out: Out, at: number, which: number, { ms, ns }: PreciseTime): void {
  const seconds = Math.floor(ms / 1000);
  out.long(at + 24 + 8 * which, seconds);
  out.int(at + 48 + 4 * which, Math.floor(ms - seconds * 1000) * 1e6 + ns);
}

const slab = new Slab();

/** Fields by their place; what is not written is zero. */
class Out {
  readonly bytes: Uint8Array;

  constructor(length: number) {
    this.bytes = slab.take(length);
  }

  short(at: number, value: number): void {
    this.bytes[at] = value;
    this.bytes[at + 1] = value >> 8;
  }

  int(at: number, value: number): void {
    const { bytes } = this;
    bytes[at] = value;
    bytes[at + 1] = value >> 8;
    bytes[at + 2] = value >> 16;
    bytes[at + 3] = value >> 24;
  }

  exact(at: number, value: bigint): void {
    this.int(at, Number(BigInt.asUintN(32, value)));
    this.int(at + 4, Number(value >> 32n));
  }

  long(at: number, value: number): void {
    this.int(at, value | 0);
    this.int(at + 4, Math.floor(value / 2 ** 32));
  }
}

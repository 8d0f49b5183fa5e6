// A patch: the writes and resizes that turn one version of a file into another.

import { limits } from '../base/limits.ts';

export interface PatchWrite {
  readonly kind: 'write';
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export type PatchStep = PatchWrite | { readonly kind: 'resize'; readonly bytes: number };

/** The result of a patch: the first `keptBytes` of the old version, zeros up to `bytes`, and the writes in order. */
export interface FlatPatch {
  readonly keptBytes: number;
  readonly bytes: number;
  readonly writes: readonly PatchWrite[];
}

export function flatten(steps: readonly PatchStep[], oldBytes: number): FlatPatch {
  let bytes = oldBytes;
  for (const step of steps)
    bytes = step.kind === 'resize' ? step.bytes : Math.max(bytes, step.offset + step.bytes.length);
  const writes: PatchWrite[] = [];
  // Backwards, because a truncation cuts every earlier write.
  let end = Infinity;
  for (const step of steps.toReversed()) {
    if (step.kind === 'resize') end = Math.min(end, step.bytes);
    else if (step.offset < end) writes.push({ ...step, bytes: step.bytes.subarray(0, end - step.offset) });
  }
  return { keptBytes: Math.min(oldBytes, end), bytes, writes: writes.reverse() };
}

/** Applies the writes to `part`, which begins at offset `start` of the file. */
export function applyWrites(part: Uint8Array, start: number, writes: readonly PatchWrite[]): Uint8Array {
  for (const { offset, bytes } of writes) {
    const [from, to] = [Math.max(offset, start), Math.min(offset + bytes.length, start + part.length)];
    if (from < to) part.set(bytes.subarray(from - offset, to - offset), from - start);
  }
  return part;
}

/** The writes are views of `after`. */
export function patchBetween({ before, after }: Readonly<Record<'before' | 'after', Uint8Array>>): PatchStep[] {
  if (before === after) return [];
  const steps: PatchStep[] = [{ kind: 'resize', bytes: after.length }];
  const [older, newer] = [viewOf(before), viewOf(after)];
  for (let at = 0; at < after.length; at += limits.journalBlockBytes) {
    const offset = at;
    while (differsInBlock(older, newer, at)) at += limits.journalBlockBytes;
    if (at > offset) steps.push({ kind: 'write', offset, bytes: after.subarray(offset, at) });
  }
  return steps;
}

/** `older` is treated as zeros beyond its end. */
function differsInBlock(older: DataView, newer: DataView, start: number): boolean {
  const olderBytes = older.byteLength;
  const end = Math.min(start + limits.journalBlockBytes, newer.byteLength);
  let at = start;
  for (const sharedEnd = Math.min(end, olderBytes); at + 4 <= sharedEnd; at += 4)
    if (older.getInt32(at, true) !== newer.getInt32(at, true)) return true;
  for (; at < end; at += 1) if (newer.getUint8(at) !== (at < olderBytes ? older.getUint8(at) : 0)) return true;
  return false;
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}

// The names of a backup's objects, and what all code that reads or writes them shares.

import type { BackupTarget, TargetArea } from '../target.ts';
import { type BackupCipher, saltBytes } from './cipher.ts';

export interface BackupStore {
  readonly target: BackupTarget;
  readonly cipher: BackupCipher;
  /** Returns 64 hex digits from a cryptographic generator. */
  readonly drawSecret: () => string;
}

/** Format 2 spreads new packs over 256 directories, because one directory of FAT32 holds only 16,000. */
export type BackupFormat = 1 | 2;

const namePatterns: Readonly<Record<TargetArea, RegExp>> = {
  keys: /^keys\/[0-9a-f]{16}-[0-9a-f]{16}\.[12]$/,
  packs: /^packs\/(?:2\/[0-9a-f]{2}\/)?[0-9a-f]{32}(?:\.[12])?$/,
  index: /^index\/\d{10}-[0-9a-f]{16}$/,
  points: /^points\/\d{10}-[0-9a-f]{16}\.[12]$/,
  standbys: /^standbys\/[0-9a-f]{16}$/,
};

/**
 * In name order. Foreign files are left out, so they are never deleted. A listing may lack a row, so there are two. That
 * is too costly for packs, whose absence the index confirms by reading them.
 */
export async function listObjects(
  target: BackupTarget,
  area: TargetArea,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const listed = [...(await target.list(area, signal)), ...(area === 'packs' ? [] : await target.list(area, signal))];
  const own = listed.filter(([name]) => namePatterns[area].test(name));
  return new Map(own.sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Keys, points and packs of metadata are stored twice, because losing one of them would cost every file. */
export function twinsOf(name: string): readonly string[] {
  return [`${name}.1`, `${name}.2`];
}

export function withoutTwinSuffix(name: string): string {
  return name.replace(/\.[12]$/, '');
}

/** The position of a point or an index object in its sequence. */
export function serialOf(name: string | undefined): number {
  return Number(/\/(\d+)-/.exec(name ?? '')?.[1] ?? 0);
}

export function nameAfter({ drawSecret }: BackupStore, area: 'index' | 'points', last: string | undefined): string {
  return `${area}/${String(serialOf(last) + 1).padStart(10, '0')}-${drawSecret().slice(0, 16)}`;
}

export function newSalt({ drawSecret }: BackupStore): string {
  return drawSecret().slice(0, 2 * saltBytes);
}

export function putSealed(store: BackupStore, name: string, bytes: Uint8Array, signal: AbortSignal): Promise<void> {
  return store.target.put(name, store.cipher.seal({ salt: newSalt(store), label: name }, bytes), signal);
}

/** Undefined if the object is missing or damaged. */
export function getSealed(
  { target, cipher }: Omit<BackupStore, 'drawSecret'>,
  name: string,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  return withSecondRead(async () => cipher.unseal(name, await target.get(name, undefined, signal)));
}

/** One bad answer may come from a proxy or a cable, so an object is missing or damaged only if a second read agrees. */
export async function withSecondRead<Found>(read: () => Promise<Found | undefined>): Promise<Found | undefined> {
  return (await read()) ?? read();
}

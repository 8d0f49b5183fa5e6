// POSIX metadata that the namespace has no field for: the type of a pipe, socket or device, the access time, and times
// finer than milliseconds. It is stored in one system extended attribute, as words such as `p a=1766427600123.456789`.
// Unknown words are ignored. Writes by other clients take precedence: a special file with content is a regular file,
// and a new modification time invalidates the finer one.

import { fromBase64, toBase64 } from '../../base/base64.ts';
import { decodeUtf8, encodeUtf8 } from '../../base/utf8.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import type { NodeInfo } from '../../model/node-info.ts';

const metadataAttribute = 'offshore.posix';

/** Milliseconds since 1970, and nanoseconds of that millisecond. */
export interface PreciseTime {
  readonly ms: number;
  readonly ns: number;
}

export type SpecialFile =
  | { readonly kind: 'pipe' | 'socket' }
  /** `number`: the major and minor numbers, in the kernel's encoding. */
  | { readonly kind: 'character-device' | 'block-device'; readonly number: number };

export interface PosixMetadata {
  readonly special?: SpecialFile | undefined;
  /** Defaults to the modification time. */
  readonly accessed?: PreciseTime | undefined;
  readonly modified?: PreciseTime | undefined;
}

/** The arguments of utimensat(2). An absent time stays unchanged. */
export interface TimesUpdate {
  readonly atime?: PreciseTime | 'now';
  readonly mtime?: PreciseTime | 'now';
}

/** Times in the state are limited to the range of a JavaScript Date. */
const secondsMax = 8.64e12 - 1;
const letters = { pipe: 'p', socket: 's', 'character-device': 'c', 'block-device': 'b' } as const;

type MetadataSource = Pick<NodeInfo, 'kind' | 'bytes' | 'mtimeMs' | 'extended'>;

/** Cached, because the kernel queries the same file several times in a row. */
let lastParsed: { readonly value: string; readonly metadata: PosixMetadata } = { value: '', metadata: {} };

/** The metadata that is valid for this version of the node. */
export function posixMetadataOf({ kind, bytes, mtimeMs, extended }: MetadataSource): PosixMetadata {
  const { value } = storedPosixMetadata(extended);
  if (value === undefined) return {};
  if (lastParsed.value !== value) lastParsed = { value, metadata: parseMetadata(value) };
  const { special, accessed, modified } = lastParsed.metadata;
  return {
    special: kind === 'file' && bytes === 0 ? special : undefined,
    accessed,
    modified: modified?.ms === mtimeMs ? modified : undefined,
  };
}

/** The node's metadata after a program has set its times. */
export function posixMetadataAfter(info: MetadataSource, { atime, mtime }: TimesUpdate, nowMs: number): PosixMetadata {
  const { special, accessed, modified } = posixMetadataOf(info);
  // As in touch(1): the modification time alone records this.
  if (atime === 'now' && mtime === 'now' && accessed === undefined) return { special };
  const before = accessed ?? modified ?? { ms: info.mtimeMs, ns: 0 };
  // A directory's future time must be recognizable as explicitly set (`answer.ts`).
  const needsStoring = (time: PreciseTime): boolean => time.ns > 0 || (info.kind === 'directory' && time.ms > nowMs);
  return {
    special,
    accessed: atime === 'now' ? { ms: nowMs, ns: 0 } : (atime ?? before),
    modified: mtime === undefined ? modified : mtime !== 'now' && needsStoring(mtime) ? mtime : undefined,
  };
}

/** The value of the attribute; undefined if there is nothing to store. */
export function encodePosixMetadata({ special, accessed, modified }: PosixMetadata): string | undefined {
  const words = [
    ...(special === undefined ? [] : [`${letters[special.kind]}${'number' in special ? `=${special.number}` : ''}`]),
    ...(accessed === undefined ? [] : [`a=${formatTime(accessed)}`]),
    ...(modified === undefined ? [] : [`m=${formatTime(modified)}`]),
  ];
  return words.length === 0 ? undefined : toBase64(encodeUtf8(words.join(' ')));
}

/** A node's extended attributes with its POSIX metadata replaced. */
export function withPosixMetadata(
  extended: readonly ExtendedAttribute[] = [],
  metadata: PosixMetadata,
): readonly ExtendedAttribute[] {
  const value = encodePosixMetadata(metadata);
  const others = extended.filter(({ name }) => name !== metadataAttribute);
  return value === undefined ? others : [...others, { name: metadataAttribute, value }];
}

/** The stored attribute. `value` is absent if the node has none. */
export function storedPosixMetadata(extended: NodeInfo['extended']): {
  readonly name: string;
  readonly value?: string;
} {
  return extended?.find(({ name }) => name === metadataAttribute) ?? { name: metadataAttribute };
}

function parseMetadata(value: string): PosixMetadata {
  const text = decodeUtf8(fromBase64(value) ?? new Uint8Array(0)) ?? '';
  let metadata: PosixMetadata = {};
  for (const word of text.split(' ')) {
    const [name, argument = ''] = word.split('=', 2);
    const time = parseTime(argument);
    const number = /^\d{1,10}$/.test(argument) && Number(argument) < 2 ** 32 ? Number(argument) : undefined;
    if (name === letters.pipe) metadata = { ...metadata, special: { kind: 'pipe' } };
    else if (name === letters.socket) metadata = { ...metadata, special: { kind: 'socket' } };
    else if (name === letters['character-device'] && number !== undefined)
      metadata = { ...metadata, special: { kind: 'character-device', number } };
    else if (name === letters['block-device'] && number !== undefined)
      metadata = { ...metadata, special: { kind: 'block-device', number } };
    else if (name === 'a' && time !== undefined) metadata = { ...metadata, accessed: time };
    else if (name === 'm' && time !== undefined) metadata = { ...metadata, modified: time };
  }
  return metadata;
}

function formatTime({ ms, ns }: PreciseTime): string {
  return `${ms}.${String(ns).padStart(6, '0')}`;
}

function parseTime(text: string): PreciseTime | undefined {
  const [, ms, ns] = /^(-?\d{1,16})\.(\d{6})$/.exec(text) ?? [];
  return ms === undefined ? undefined : { ms: Number(ms), ns: Number(ns) };
}

/** Converts a time that a program supplied. Times out of range are clamped, as on a local file system. */
export function toPreciseTime(seconds: number, nanoseconds: number): PreciseTime {
  const whole = Math.max(-secondsMax, Math.min(secondsMax, seconds));
  return { ms: whole * 1000 + Math.floor(nanoseconds / 1e6), ns: nanoseconds % 1e6 };
}

// POSIX metadata that the namespace has no field for: the type of a pipe, socket or device, the access time, and times
// finer than milliseconds. It is stored in one system extended attribute, as words such as `p a=1766427600123.456789`.
// Unknown words are ignored. Writes by other clients take precedence: a special file with content is a regular file,
// and a new modification time invalidates the finer one.

import { fromBase64, toBase64 } from '../../base/base64.ts';
import { decodeUtf8, encodeUtf8 } from '../../base/utf8.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import type { NodeInfo } from '../../model/node-info.ts';

const factsAttribute = 'offshore.posix';

/** Milliseconds since 1970, and nanoseconds of that millisecond. */
export interface FineTime {
  readonly ms: number;
  readonly ns: number;
}

export type SpecialFile =
  | { readonly kind: 'pipe' | 'socket' }
  /** `number`: the major and minor numbers, in the kernel's encoding. */
  | { readonly kind: 'character-device' | 'block-device'; readonly number: number };

export interface PosixFacts {
  readonly special?: SpecialFile | undefined;
  /** Defaults to the modification time. */
  readonly accessed?: FineTime | undefined;
  readonly modified?: FineTime | undefined;
}

/** The arguments of utimensat(2). An absent time stays unchanged. */
export interface TimesWish {
  readonly atime?: FineTime | 'now';
  readonly mtime?: FineTime | 'now';
}

/** Times in the state are limited to the range of a JavaScript Date. */
const secondsMax = 8.64e12 - 1;
const letters = { pipe: 'p', socket: 's', 'character-device': 'c', 'block-device': 'b' } as const;

type FactsSource = Pick<NodeInfo, 'kind' | 'bytes' | 'mtimeMs' | 'extended'>;

/** Cached, because the kernel queries the same file several times in a row. */
let lastParsed: { readonly value: string; readonly facts: PosixFacts } = { value: '', facts: {} };

/** The facts that are valid for this version of the node. */
export function factsOf({ kind, bytes, mtimeMs, extended }: FactsSource): PosixFacts {
  const { value } = storedFacts(extended);
  if (value === undefined) return {};
  if (lastParsed.value !== value) lastParsed = { value, facts: parseFacts(value) };
  const { special, accessed, modified } = lastParsed.facts;
  return {
    special: kind === 'file' && bytes === 0 ? special : undefined,
    accessed,
    modified: modified?.ms === mtimeMs ? modified : undefined,
  };
}

/** The node's facts after a program has set its times. */
export function factsAfter(info: FactsSource, { atime, mtime }: TimesWish, nowMs: number): PosixFacts {
  const { special, accessed, modified } = factsOf(info);
  // As in touch(1): the modification time alone records this.
  if (atime === 'now' && mtime === 'now' && accessed === undefined) return { special };
  const before = accessed ?? modified ?? { ms: info.mtimeMs, ns: 0 };
  // A directory's future time must be recognizable as explicitly set (`answer.ts`).
  const isFine = (time: FineTime): boolean => time.ns > 0 || (info.kind === 'directory' && time.ms > nowMs);
  return {
    special,
    accessed: atime === 'now' ? { ms: nowMs, ns: 0 } : (atime ?? before),
    modified: mtime === undefined ? modified : mtime !== 'now' && isFine(mtime) ? mtime : undefined,
  };
}

/** The value of the attribute; undefined if there is nothing to store. */
export function factsValue({ special, accessed, modified }: PosixFacts): string | undefined {
  const words = [
    ...(special === undefined ? [] : [`${letters[special.kind]}${'number' in special ? `=${special.number}` : ''}`]),
    ...(accessed === undefined ? [] : [`a=${timeText(accessed)}`]),
    ...(modified === undefined ? [] : [`m=${timeText(modified)}`]),
  ];
  return words.length === 0 ? undefined : toBase64(encodeUtf8(words.join(' ')));
}

/** A node's extended attributes with its facts replaced. */
export function withFacts(
  extended: readonly ExtendedAttribute[] = [],
  facts: PosixFacts,
): readonly ExtendedAttribute[] {
  const value = factsValue(facts);
  const others = extended.filter(({ name }) => name !== factsAttribute);
  return value === undefined ? others : [...others, { name: factsAttribute, value }];
}

/** The stored attribute. `value` is absent if the node has none. */
export function storedFacts(extended: NodeInfo['extended']): { readonly name: string; readonly value?: string } {
  return extended?.find(({ name }) => name === factsAttribute) ?? { name: factsAttribute };
}

function parseFacts(value: string): PosixFacts {
  const text = decodeUtf8(fromBase64(value) ?? new Uint8Array(0)) ?? '';
  let facts: PosixFacts = {};
  for (const word of text.split(' ')) {
    const [name, said = ''] = word.split('=', 2);
    const time = parseTime(said);
    const number = /^\d{1,10}$/.test(said) && Number(said) < 2 ** 32 ? Number(said) : undefined;
    if (name === letters.pipe) facts = { ...facts, special: { kind: 'pipe' } };
    else if (name === letters.socket) facts = { ...facts, special: { kind: 'socket' } };
    else if (name === letters['character-device'] && number !== undefined)
      facts = { ...facts, special: { kind: 'character-device', number } };
    else if (name === letters['block-device'] && number !== undefined)
      facts = { ...facts, special: { kind: 'block-device', number } };
    else if (name === 'a' && time !== undefined) facts = { ...facts, accessed: time };
    else if (name === 'm' && time !== undefined) facts = { ...facts, modified: time };
  }
  return facts;
}

function timeText({ ms, ns }: FineTime): string {
  return `${ms}.${String(ns).padStart(6, '0')}`;
}

function parseTime(text: string): FineTime | undefined {
  const [, ms, ns] = /^(-?\d{1,16})\.(\d{6})$/.exec(text) ?? [];
  return ms === undefined ? undefined : { ms: Number(ms), ns: Number(ns) };
}

/** Converts a time that a program supplied. Times out of range are clamped, as on a local file system. */
export function toFineTime(seconds: number, nanoseconds: number): FineTime {
  const whole = Math.max(-secondsMax, Math.min(secondsMax, seconds));
  return { ms: whole * 1000 + Math.floor(nanoseconds / 1e6), ns: nanoseconds % 1e6 };
}

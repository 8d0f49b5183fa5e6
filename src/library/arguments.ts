// Validates arguments, which may come from untyped code. An option that a call does not support is refused by name:
// ignoring a misspelt condition would overwrite a file.

import { isDate, isUint8Array } from 'node:util/types';
import { OffshoreError } from '../base/errors.ts';
import type { LogIndex, WallMillis } from '../base/ids.ts';
import type { When } from '../model/when.ts';
import { resolveRemote } from '../shell/core/remote-path.ts';

type Rule = readonly [expected: string, accepts: (value: unknown) => boolean];

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';
const boolean: Rule = ['true or false', (value) => typeof value === 'boolean'];
const count: Rule = ['a non-negative integer', isCount];
const countOrInfinity: Rule = ['a non-negative integer', (value) => isCount(value) || value === Infinity];
const text: Rule = ['a non-empty string', isText];
const flag: Rule = ["'w', 'wx' or 'a'", (value) => value === 'w' || value === 'wx' || value === 'a'];

const rules = {
  after: count,
  encoding: ["an encoding such as 'utf8'", (value) => isText(value) && Buffer.isEncoding(value)],
  end: countOrInfinity,
  flag,
  flags: flag,
  force: boolean,
  ifAbsent: boolean,
  ifVersion: ['a version that stat returned', (value) => isText(value) && /^\d{1,15}-\d{1,15}$/.test(value)],
  key: text,
  mode: ['a file mode such as 0o644', (value) => isCount(value) && value <= 0o177777],
  gateway: text,
  profile: text,
  recursive: boolean,
  shared: boolean,
  signal: ['an AbortSignal', (value) => typeof (value as AbortSignal | null)?.addEventListener === 'function'],
  start: count,
  timeout: ['a positive number of milliseconds', (value) => isCount(value) && value > 0],
  trackers: ['one or more addresses', (value) => [value].flat().length > 0 && [value].flat().every(isText)],
  wait: countOrInfinity,
  withFileTypes: boolean,
} as const satisfies Record<string, Rule>;

export type OptionName = keyof typeof rules;

export function invalidArgument(message: string): OffshoreError {
  return new OffshoreError('bad-option', {}, { message });
}

export function validateOptions(options: unknown, supported: readonly OptionName[]): void {
  if (typeof options !== 'object' || options === null) throw invalidArgument('The options must be an object');
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const known = supported.find((each) => each === name);
    if (known === undefined)
      throw invalidArgument(`The option '${name}' is not supported (supported: ${supported.join(', ')})`);
    const [expected, accepts] = rules[known];
    if (!accepts(value)) throw invalidArgument(`The option '${name}' must be ${expected}`);
  }
}

/** As in `node:fs`, an encoding may be given in place of the options. */
export function withEncoding<Options extends { readonly encoding?: BufferEncoding | undefined }>(
  options: BufferEncoding | Options | undefined,
): Options {
  return (typeof options === 'string' ? { encoding: options } : (options ?? {})) as Options;
}

export function parsePath(path: unknown): string {
  if (typeof path !== 'string' || !path.startsWith('/')) throw invalidArgument("The path must begin with '/'");
  return resolveRemote('/', path);
}

export function parseData(data: unknown, encoding: BufferEncoding | undefined): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding);
  if (isUint8Array(data)) return data;
  throw invalidArgument('The data must be a string, a Buffer or a Uint8Array');
}

export function parseMode(mode: unknown, max: number): number {
  if (isCount(mode) && mode <= max) return mode;
  throw invalidArgument(`The mode must be an integer from 0 to 0o${max.toString(8)}`);
}

/** As in `node:fs`, a number counts seconds. */
export function parseTime(time: unknown): WallMillis {
  const ms = isDate(time) ? time.getTime() : typeof time === 'number' ? Math.round(1000 * time) : undefined;
  if (isCount(ms)) return ms as WallMillis;
  throw invalidArgument('The time must be a Date or a number of seconds, and not before 1970');
}

export function parseMoment(moment: unknown): When {
  if (moment === 'now') return { kind: 'now' };
  if (isDate(moment) && isCount(moment.getTime())) return { kind: 'time', wallMs: moment.getTime() as WallMillis };
  const { snapshot, index } = (moment ?? {}) as { readonly snapshot?: unknown; readonly index?: unknown };
  if (isText(snapshot) && index === undefined) return { kind: 'snapshot', name: snapshot };
  if (isCount(index) && snapshot === undefined) return { kind: 'index', index: index as LogIndex };
  throw invalidArgument("The moment must be 'now', a Date, { snapshot: name } or { index: number }");
}

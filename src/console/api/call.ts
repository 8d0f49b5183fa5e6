// Defines a console API call: the rank it requires, its parameters, and its results, one JSON line each. It runs with
// the logged-in user's key, so the trackers authorize it as they would that user's shell.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { isWellFormed } from '../../base/utf8.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { isName } from '../../http/core/names-in-url.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import type { Minute } from '../../observe/last-day.ts';

export interface Me {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  /** In an open cluster every user is root, and there is no key. */
  readonly rank: 'user' | 'operator' | 'root';
  readonly key: string | undefined;
}

export interface Caller {
  readonly files: RemoteFiles;
  readonly me: Me;
  readonly signal: AbortSignal;
  /** Charges memory to the user until the call ends. Throws `overloaded`. */
  readonly reserve: (bytes: number) => void;
  /** The name of this gateway, and its requests of the last day. */
  readonly ownLoad: () => { readonly name: string; readonly minutes: readonly Minute[] };
  /** Identifies this call's changes in the log. */
  readonly operationId: string;
  readonly drawKey: () => KeyPair & { readonly hash: string };
  /** The files at a point in time, or the current files without one. Valid until the call completes. */
  readonly filesAt: (moment: string | undefined) => Promise<RemoteFiles>;
}

export interface Call<Ask, Line> {
  readonly who: Me['rank'];
  /** Throws `bad-request` for an invalid body. */
  run(ask: Ask, caller: Caller): AsyncIterable<Line>;
}

/** Defines a call that responds with many lines. */
export function lines<const Entries extends v.ObjectEntries, Line>(
  who: Me['rank'],
  entries: Entries,
  run: (ask: v.InferOutput<v.ObjectSchema<Entries, undefined>>, caller: Caller) => AsyncIterable<Line>,
): Call<v.InferInput<v.ObjectSchema<Entries, undefined>>, Line> {
  const schema = v.object(entries);
  return { who, run: (ask, caller) => run(mustFit(schema, ask), caller) };
}

export function one<const Entries extends v.ObjectEntries, Line>(
  who: Me['rank'],
  entries: Entries,
  run: (ask: v.InferOutput<v.ObjectSchema<Entries, undefined>>, caller: Caller) => Promise<Line>,
): Call<v.InferInput<v.ObjectSchema<Entries, undefined>>, Line> {
  return lines(who, entries, async function* only(ask, caller) {
    yield await run(ask, caller);
  });
}

export function mustFit<Schema extends v.GenericSchema>(schema: Schema, value: unknown): v.InferOutput<Schema> {
  const read = v.safeParse(schema, value, { abortEarly: true });
  if (read.success) return read.output;
  const [{ path: steps = [], message }] = read.issues;
  const field = steps.map(({ key }) => key).findLast((key) => typeof key === 'string') ?? 'request';
  throw new OffshoreError('bad-request', {}, { message: `The ${field} ${message}` });
}

export const text = v.pipe(
  v.string(),
  v.maxLength(limits.pathBytesMax),
  v.check(isWellFormed, 'must be valid Unicode'),
);
export const name = v.pipe(text, v.check(isName, 'cannot be empty, "." or "..", or contain a slash'));
export const path = v.pipe(
  text,
  v.check(
    (given) => given === '/' || (given.startsWith('/') && given.split('/').slice(1).every(isName)),
    'must be an absolute path',
  ),
);
export const names = v.pipe(v.array(name), v.maxLength(limits.consoleNamesMax));
export const moment = v.optional(text);
export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
export const drawnId = v.pipe(v.string(), v.regex(/^[0-9a-f]{32}$/));

/** Items that fail the test do not count. */
export async function* firstOf<Item>(
  items: AsyncIterable<Item>,
  most: number,
  test: (item: Item) => boolean = () => true,
): AsyncGenerator<Item, void, undefined> {
  let left = most;
  for await (const item of items) {
    if (!test(item)) continue;
    yield item;
    left -= 1;
    if (left <= 0) return;
  }
}

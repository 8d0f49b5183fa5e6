// Defines a console API call: the rank it requires, its parameters, and its results, one JSON line each. It runs with
// the logged-in user's key, so the trackers authorize it as they would that user's shell.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { isWellFormed } from '../../base/utf8.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { isName } from '../../http/core/names-in-url.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import type { TargetAddress } from '../../model/backup.ts';
import type { LookUpHost } from '../../client/reach-of-link.ts';
import type { MinuteMetrics } from '../../observe/last-day.ts';
import type { AlarmSettings, AlarmTestResult } from '../../protocol/alarm-api.ts';
import type { BackupBrowser } from './backup-browser.ts';

export interface CurrentUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  /** In an open cluster every user is root, and there is no key. */
  readonly rank: 'user' | 'operator' | 'admin' | 'root';
  readonly key: string | undefined;
}

/** What the login page offers. `fingerprint`: set while the browser sees the cluster's own certificate. */
export interface LoginOptions {
  readonly provider: string | undefined;
  readonly fingerprint: string | undefined;
}

export interface ConsoleCallContext {
  readonly files: RemoteFiles;
  readonly me: CurrentUser;
  readonly signal: AbortSignal;
  /** Charges memory to the user until the call ends. Throws `overloaded`. */
  readonly reserve: (bytes: number) => void;
  /** The name of this gateway, and its requests of the last day. */
  readonly gatewayLoad: () => { readonly name: string; readonly minutes: readonly MinuteMetrics[] };
  /** The URLs of the cluster's S3 roles. */
  readonly s3Urls: () => readonly string[];
  /** This gateway's alarms. Absent in an open cluster. */
  readonly alarms:
    | {
        wake(): void;
        sendTest(
          user: string,
          draft: AlarmSettings | undefined,
          signal: AbortSignal,
        ): Promise<readonly AlarmTestResult[]>;
      }
    | undefined;
  /** The public key that a copy of a cluster secret stands for. */
  readonly authorityOf: (secret: string) => string | undefined;
  /** Prepares the location from this gateway's machine, and registers it. */
  readonly addBackupTarget: (target: TargetAddress & { readonly name: string }) => Promise<unknown>;
  readonly backupBrowser: () => Promise<BackupBrowser>;
  /** The caller's client, for use after the request has ended. */
  readonly holdFiles: () => Promise<{ readonly files: RemoteFiles; readonly release: () => void }>;
  readonly lookUpHost: LookUpHost;
  /** Identifies this call's changes in the log. */
  readonly operationId: string;
  readonly generateKey: () => KeyPair & { readonly hash: string };
  /** The files at a point in time, or the current files without one. Valid until the call completes. */
  readonly filesAt: (moment: string | undefined) => Promise<RemoteFiles>;
}

export interface ConsoleCall<Ask, Line> {
  readonly who: CurrentUser['rank'];
  /** Throws `bad-request` for an invalid body. */
  run(params: Ask, context: ConsoleCallContext): AsyncIterable<Line>;
}

/** Defines a call that responds with many lines. */
export function streamingCall<const Entries extends v.ObjectEntries, Line>(
  who: CurrentUser['rank'],
  entries: Entries,
  run: (params: v.InferOutput<v.ObjectSchema<Entries, undefined>>, context: ConsoleCallContext) => AsyncIterable<Line>,
): ConsoleCall<v.InferInput<v.ObjectSchema<Entries, undefined>>, Line> {
  const schema = v.object(entries);
  return { who, run: (params, context) => run(parseParams(schema, params), context) };
}

export function unaryCall<const Entries extends v.ObjectEntries, Line>(
  who: CurrentUser['rank'],
  entries: Entries,
  run: (params: v.InferOutput<v.ObjectSchema<Entries, undefined>>, context: ConsoleCallContext) => Promise<Line>,
): ConsoleCall<v.InferInput<v.ObjectSchema<Entries, undefined>>, Line> {
  return streamingCall(who, entries, async function* only(params, context) {
    yield await run(params, context);
  });
}

export function parseParams<Schema extends v.GenericSchema>(schema: Schema, value: unknown): v.InferOutput<Schema> {
  const parsed = v.safeParse(schema, value, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const [{ path: steps = [], message }] = parsed.issues;
  const field = steps.map(({ key }) => key).findLast((key) => typeof key === 'string') ?? 'request';
  throw new OffshoreError('bad-request', {}, { message: invalidFieldText(field, message) });
}

/** Our own problem texts continue a sentence ("must be …"). Valibot's defaults and decoder errors do not. */
export function invalidFieldText(key: string, problem: string): string {
  const field = key.replace(/(?<=.)(?:Ms|Bytes)$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return /^(?:must|cannot|is|does) /.test(problem)
    ? `The ${field} ${problem}`
    : `The ${field} is not valid: ${problem}`;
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
    (input) => input === '/' || (input.startsWith('/') && input.split('/').slice(1).every(isName)),
    'must be an absolute path',
  ),
);
export const names = v.pipe(v.array(name), v.maxLength(limits.consoleNamesMax));
export const moment = v.optional(text);
export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
export const hexId = v.pipe(v.string(), v.regex(/^[0-9a-f]{32}$/));

/** Yields the first `limit` items that satisfy `predicate`. */
export async function* takeFirst<Item>(
  items: AsyncIterable<Item>,
  limit: number,
  predicate: (item: Item) => boolean = () => true,
): AsyncGenerator<Item, void, undefined> {
  let remaining = limit;
  for await (const item of items) {
    if (!predicate(item)) continue;
    yield item;
    remaining -= 1;
    if (remaining <= 0) return;
  }
}

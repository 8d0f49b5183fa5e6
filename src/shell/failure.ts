// From anything thrown to what a person, a script and `$?` see: sentence, code, exit status. The only place that words errors.

import { AssertionError } from '../base/assert.ts';
import { errnoOf } from '../base/errno.ts';
import { OffshoreError, hintOf, messageOf } from '../base/errors.ts';
import { escapeControls } from './core/format.ts';
import { BrokenPipe } from './streams/sink.ts';

export const exitStatus = {
  ok: 0, failed: 1, usage: 2, notDirectory: 3, notFound: 4, unavailable: 5, denied: 6, exists: 7, noSpace: 8, damaged: 9,
  cannotRun: 126, commandNotFound: 127, interrupted: 130, brokenPipe: 141, terminated: 143,
} as const;

/** A command was written wrongly: message, `Try 'x --help'`, exit 2. */
export class UsageProblem extends Error {
  override readonly name = 'UsageProblem';
}

export interface Failure {
  /** Errno where POSIX has one, else the code of the table. */
  readonly code: string;
  readonly text: string;
  readonly exit: number;
  readonly hint?: string;
}

export function toFailure(error: unknown): Failure {
  if (error instanceof BrokenPipe) return { code: 'EPIPE', text: 'Broken pipe', exit: exitStatus.brokenPipe };
  if (error instanceof UsageProblem) return { code: 'EINVAL', text: error.message, exit: exitStatus.usage };
  if (error instanceof OffshoreError) return fromOffshoreError(error);
  if (isAbort(error)) return { code: 'EINTR', text: 'Interrupted', exit: exitStatus.interrupted };
  if (error instanceof AssertionError) return { code: 'internal', text: `Internal error: ${error.message} (this is a bug: please report it)`, exit: exitStatus.failed };
  return { code: 'internal', text: messageOf(error), exit: exitStatus.failed };
}

function fromOffshoreError(error: OffshoreError): Failure {
  const shortage = error.code === 'too-few-copies' ? copiesText(error) : undefined;
  if (shortage !== undefined) return { code: error.code, text: shortage, exit: error.row.exit };
  const node = typeof error.details['node'] === 'string' && error.row.exit === exitStatus.unavailable ? ` (${error.details['node']})` : '';
  const hint = hintOf(error);
  return { code: errnoOf(error.code) ?? error.code, text: `${error.message}${node}`, exit: error.row.exit, ...(hint === undefined ? {} : { hint }) };
}

/** Which seeders took a file, and how many it needs; undefined when the error does not say. */
function copiesText({ details: { seeders, needed, node } }: OffshoreError): string | undefined {
  if (typeof needed !== 'number' || !Array.isArray(seeders) || typeof node !== 'string') return undefined;
  // The one that answered is up, whether or not it took the file.
  const names = [...new Set([...seeders, node])].sort();
  const up = `only ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} up`;
  return `Not stored: ${up}, and each file needs ${needed === 2 ? 'two' : needed} seeders`;
}

/** True for what an aborted signal makes calls throw. */
export function isAbort(error: unknown): boolean {
  return (error instanceof OffshoreError && error.code === 'aborted') || (error instanceof Error && error.name === 'AbortError');
}

/** A name inside a message: quoted as GNU does, without anything that could steer a terminal. */
export function quoteName(name: string): string {
  return `'${escapeControls(name)}'`;
}

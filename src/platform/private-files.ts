// Files that hold secrets: mode 0600 in a directory of mode 0700, replaced atomically and durably. They are small, and
// are read when a process starts. Windows has no modes: there, files inherit the access list of the user's profile.

import {
  accessSync,
  constants,
  chmodSync,
  closeSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { OffshoreError } from '../base/errors.ts';
import { retryWhileHeld } from '../base/held-file.ts';
import { shellWord } from '../base/shell-word.ts';
import { decodeTextFile, normalizeText } from '../base/text-file.ts';
import { errnoCodeOf } from './errno-code.ts';

const isWindows = process.platform === 'win32';

/**
 * Undefined when there is no such file. `owner-only` refuses a file that other users may read. `unless-read-only` accepts
 * it if it cannot be written, which is how containers get secrets.
 */
export function readPrivate(
  path: string,
  readers: 'owner-only' | 'unless-read-only' | 'any' = 'any',
): string | undefined {
  return orLocalError(path, () => {
    const file = openSync(path, 'r');
    try {
      const isAccepted = (mode: number): boolean =>
        (mode & 0o077) === 0 || (readers === 'unless-read-only' && isReadOnly(path, mode));
      if (readers === 'any' || isWindows || isAccepted(fstatSync(file).mode)) return textOf(readFileSync(file));
    } finally {
      closeSync(file);
    }
    throw new OffshoreError(
      'permission-denied',
      { hint: `Run: chmod 600 ${shellWord(path)}` },
      { message: `Key file ${path} is accessible by other users` },
    );
  });
}

function isReadOnly(path: string, mode: number): boolean {
  try {
    accessSync(path, constants.W_OK);
    // Root may write to any file.
    return (mode & 0o222) === 0;
  } catch {
    return true;
  }
}

export function listPrivate(directory: string): readonly string[] {
  return orLocalError(directory, () => readdirSync(directory)) ?? [];
}

export function writePrivate(path: string, content: string): void {
  const directory = dirname(path);
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    mkdirSync(dirname(directory), { recursive: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    rmSync(temporary, { force: true });
    writeFileSync(temporary, content, { mode: 0o600, flag: 'wx', flush: true });
    if (isWindows) retryWhileHeld(() => renameSync(temporary, path));
    else renameSync(temporary, path);
    syncDirectory(directory);
    syncDirectory(dirname(directory));
  } catch (cause) {
    throw localError(path, cause);
  }
}

/**
 * Restricts the mode of a file that a user created. Throws if other users may read it and this process cannot change
 * that.
 */
export function makePrivate(path: string): void {
  orLocalError(path, () => {
    if ((statSync(path).mode & 0o077) === 0) return;
    chmodSync(path, 0o600);
    chmodSync(dirname(path), 0o700);
  });
}

export function removePrivate(path: string): void {
  orLocalError(path, () => {
    rmSync(path);
    syncDirectory(dirname(path));
  });
}

/** Keys are ASCII, so a legacy encoding affects only the text around them. */
function textOf(bytes: Buffer): string {
  return decodeTextFile(bytes) ?? normalizeText(bytes.toString('utf8'));
}

function syncDirectory(directory: string): void {
  // Windows cannot sync a directory.
  if (isWindows) return;
  const file = openSync(directory, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function orLocalError<Value>(path: string, use: () => Value): Value | undefined {
  try {
    return use();
  } catch (error) {
    if (error instanceof OffshoreError) throw error;
    if (errnoCodeOf(error) === 'ENOENT' || errnoCodeOf(error) === 'ENOTDIR') return undefined;
    throw localError(path, error);
  }
}

function localError(path: string, cause: unknown): OffshoreError {
  const code = errnoCodeOf(cause);
  const known = [...getSystemErrorMap().values()].find(([name]) => name === code);
  return new OffshoreError(
    'local-io',
    { path },
    { cause, message: `${path}: ${known === undefined ? (code ?? 'cannot be used') : `${known[1]} (${code})`}` },
  );
}

// Interprets the end of a path as the user typed it: `x/` and `x/.` require a directory, and follow a link to it.
// Normalization removes these endings before other code sees the path, so commands check here first.

import { OffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { quoteName } from '../failure.ts';

interface PathOperand {
  readonly typed: string;
  readonly path: string;
}

/** `.`, `..`, `a/.` or `a/../`: the path refers to a directory, but not by its name in its parent. */
export function endsInDots(typed: string): boolean {
  return /(?:^|\/)\.{1,2}\/*$/.test(typed);
}

export function requiresDirectory(typed: string): boolean {
  return typed.endsWith('/') || endsInDots(typed);
}

/**
 * Rejects `file/`, and an empty operand, which is not a path (POSIX). `follow: 'never'` also rejects a link to a
 * directory, because the link itself would be changed. `missing` says whether the directory may be absent and created
 * later.
 */
export async function checkTrailingSlash(
  files: Pick<RemoteFiles, 'stat'>,
  { typed, path }: PathOperand,
  options: { readonly follow: 'final-symlink' | 'never'; readonly missing: 'allow' | 'reject' },
  signal: AbortSignal,
): Promise<void> {
  if (typed === '') throw new OffshoreError('not-found', {});
  // `.` and `../..` are the working directory and its ancestors.
  if (!requiresDirectory(typed) || path === '/' || /^[./]+$/.test(typed)) return;
  const node = await statIfThere(files, path, options.follow, signal);
  if (node === undefined && options.missing === 'reject') throw new OffshoreError('not-found', { path });
  if (node !== undefined && node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
}

/**
 * The names that one command has created in a directory. As in GNU tools, a duplicate is an error, because the first
 * file would be lost.
 */
export class CreatedNames {
  readonly #names = new Set<string>();

  add(to: string, typed: string): void {
    if (this.#names.has(to))
      throw new OffshoreError(
        'exists',
        {},
        { message: `Will not overwrite just-created ${quoteName(to)} with ${quoteName(typed)}` },
      );
    this.#names.add(to);
  }

  /** Releases a name under which no file was created after all. */
  release(to: string): void {
    this.#names.delete(to);
  }
}

// What the end of a typed path says: `x/` and `x/.` mean a directory, and the one that a link leads to. Paths are made normal before anything else sees
// them, so commands ask here first.

import { OffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { quoteName } from '../failure.ts';

interface Typed {
  readonly typed: string;
  readonly path: string;
}

/** `.`, `..`, `a/.` or `a/../`: a directory by a name that it does not have in its parent. */
export function endsInDots(typed: string): boolean {
  return /(?:^|\/)\.{1,2}\/*$/.test(typed);
}

export function saysDirectory(typed: string): boolean {
  return typed.endsWith('/') || endsInDots(typed);
}

/**
 * Refuses `file/`, and an empty operand, which is no path (POSIX). `never`: a link to a directory is refused too, because the link itself would be changed.
 * `missing`: whether the directory may still be made.
 */
export async function mustBeAsTyped(
  files: Pick<RemoteFiles, 'stat'>,
  { typed, path }: Typed,
  wish: { readonly follow: 'final-symlink' | 'never'; readonly missing: 'fine' | 'refused' },
  signal: AbortSignal,
): Promise<void> {
  if (typed === '') throw new OffshoreError('not-found', {});
  // `.` and `../..` are directories that somebody stands in.
  if (!saysDirectory(typed) || path === '/' || /^[./]+$/.test(typed)) return;
  const node = await statIfThere(files, path, wish.follow, signal);
  if (node === undefined && wish.missing === 'refused') throw new OffshoreError('not-found', { path });
  if (node !== undefined && node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
}

/** Files that one command puts into a directory: two of one name are a mistake, and the first of them would be lost (GNU). */
export class FreshNames {
  readonly #names = new Set<string>();

  add(to: string, typed: string): void {
    if (this.#names.has(to))
      throw new OffshoreError(
        'exists',
        {},
        { message: `Will not overwrite ${quoteName(to)}, which was just made, with ${quoteName(typed)}` },
      );
    this.#names.add(to);
  }

  /** No file has got this name after all. */
  release(to: string): void {
    this.#names.delete(to);
  }
}

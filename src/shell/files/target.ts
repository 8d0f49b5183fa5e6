// Where mv, cp, ln, put and get put things: into an existing directory under the source's name, or at the target itself.
// The rules of GNU cp, once, so that all of them answer alike.

import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { meansDirectory } from '../core/remote-path.ts';
import { quoteName } from '../failure.ts';
import { endsInDots, requiresDirectory } from './path-operands.ts';

export type RemoteTarget =
  | { readonly kind: 'into'; readonly directory: string }
  /** `only`: what was typed can only be the name of a directory, and nothing is there yet. */
  | { readonly kind: 'at'; readonly path: string; readonly only?: 'directories' };

/** Throws `not-a-directory` when several sources, or a trailing slash, need a directory and there is none. */
export async function remoteTarget(
  files: RemoteFiles, target: { readonly typed: string; readonly path: string; readonly mode: 'auto' | 'never-into' | 'must-be-directory' }, signal: AbortSignal,
): Promise<RemoteTarget> {
  if (target.typed === '') throw new OffshoreError('not-found', {});
  if (target.mode === 'never-into') return { kind: 'at', path: target.path, ...onlyOf(target) };
  const kind = await kindOf(files, target.path, signal);
  if (kind === 'directory') return { kind: 'into', directory: target.path };
  if (target.mode === 'must-be-directory' || (meansDirectory(target.typed) && kind !== 'missing')) {
    throw new OffshoreError(kind === 'missing' ? 'not-found' : 'not-a-directory', { path: target.path });
  }
  return { kind: 'at', path: target.path, ...onlyOf(target) };
}

/** The root has no other name than `/`, and is there. */
function onlyOf({ typed, path }: { readonly typed: string; readonly path: string }): { readonly only?: 'directories' } {
  return path !== '/' && requiresDirectory(typed) ? { only: 'directories' } : {};
}

/** Throws when a file would get a name such as `new/`. */
export function mustTake(target: RemoteTarget, kind: 'directory' | 'file' | 'symlink'): void {
  if (target.kind === 'at' && target.only === 'directories' && kind !== 'directory') throw new OffshoreError('not-a-directory', {}, { message: `${quoteName(`${target.path}/`)} is not a directory` });
}

/** What is in `a/.` or `..` comes into the target itself, because such a directory brings no name (GNU). */
export function placeOf(target: RemoteTarget, source: { readonly typed: string; readonly path: string }): string {
  return endsInDots(source.typed) ? (target.kind === 'into' ? target.directory : target.path) : placeIn(target, baseName(source.path));
}

export function placeIn(target: RemoteTarget, sourceName: string): string {
  return target.kind === 'into' ? joinPath(target.directory, sourceName) : target.path;
}

async function kindOf(files: RemoteFiles, path: string, signal: AbortSignal): Promise<'directory' | 'other' | 'missing'> {
  try {
    return (await files.stat(path, 'final-symlink', signal)).kind === 'directory' ? 'directory' : 'other';
  } catch (error) {
    if (isOffshoreError(error, 'not-found')) return 'missing';
    throw error;
  }
}

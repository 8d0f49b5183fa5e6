// Local paths as users type them. Inside the shell they have forward slashes on every system, so on Windows they look
// like `C:/work/a` or `//server/share/a`, which the system accepts too.

import { win32 } from 'node:path';
import { joinPath } from '../../base/fs-path.ts';
import type { NameRules } from '../core/disk-names.ts';

export const localRules: NameRules = process.platform === 'win32' ? 'windows' : 'posix';

/** `~` and relative paths against the shell's local directory. POSIX resolves `..` itself, because it knows the links. */
export function resolveLocal(cwd: string, typed: string, home: string | undefined, rules = localRules): string {
  const text = withSlashes(typed, rules);
  const path = home !== undefined && (text === '~' || text.startsWith('~/')) ? `${home}${text.slice(1)}` : text;
  if (rules === 'windows') {
    if (/^(?:nul|\/dev\/null)$/i.test(path)) return '//./nul';
    // The path of a file URL has a slash before its drive.
    return withSlashes(win32.resolve(cwd, path.replace(/^\/(?=[a-z]:)/i, '')), rules);
  }
  if (path !== text || path.startsWith('/')) return path;
  return path === '' || path === '.' ? cwd : joinPath(cwd, path);
}

export function withSlashes(path: string, rules = localRules): string {
  return rules === 'windows' ? path.replaceAll('\\', '/') : path;
}

/** Removing the last name of `C:/a` leaves `C:`, which Windows would take for the current directory of that drive. */
export function withDriveRoot(path: string): string {
  return localRules === 'windows' && /^[a-z]:$/i.test(path) ? `${path}/` : path;
}

/**
 * The shells of Windows leave patterns to the program. Returns the pattern for an argument that has `*` or `?`. Other
 * characters are literal there.
 */
export function toWindowsPattern(argument: string): string | undefined {
  const path = withSlashes(argument, 'windows').replace(/^\/\/\?\/(?=[a-z]:)/i, '');
  // The two slashes of a UNC path would be merged, so they become backslashes in the first name.
  return /[*?]/.test(path) ? path.replace(/[[\]{}]/g, '\\$&').replace(/^\/\//, '\\\\\\\\') : undefined;
}

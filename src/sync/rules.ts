// Decides which items are synced: not the ones that `.offshoreignore` or the defaults name, and not the directories
// that stay in the cluster only.

import { isOsMetadataFile } from '../model/console.ts';
import { type FolderSettings, ignoreFileName, ownDirectory } from '../model/synced-folder.ts';
import { PathFilter } from '../shell/core/path-filter.ts';
import { isDirectory, pathOf } from './core/item.ts';
import type { Judge } from './core/moves.ts';

/** The lock files of Microsoft Office, LibreOffice and Emacs, swap files of Vim, and unfinished downloads of `get`. */
const transientName =
  /^(?:~\$.*|\.~lock\..*#|\.#.*|\..*\.sw[a-p]|\..*\.offshore-.*\.partial|\.fuse_hidden.*|\.Trash-\d+)$/s;

/** `ignoreFile` has one pattern of `--exclude` in each line. */
export function judgeOf(ignoreFile: string, excluded: FolderSettings['excluded']): Judge {
  const lines = ignoreFile
    .normalize()
    .split(/\r\n?|\n/)
    .map((line) => line.trim());
  const filter = new PathFilter({ include: [], exclude: lines.filter((line) => line !== '' && !line.startsWith('#')) });
  return (item) => {
    const { key, local, remote } = item;
    if (key.toLowerCase() === ownDirectory || isOsMetadataFile(key) || transientName.test(key)) return 'ignored';
    const kind = isDirectory(local) || isDirectory(remote) ? 'directory' : 'other';
    const path = filter.leavesOut === 'nothing' && excluded.length === 0 ? undefined : pathOf(item);
    if (path === undefined || path === ignoreFileName) return 'synced';
    if (filter.judge(path, kind) === 'left-out') return 'ignored';
    const isExcluded = isDirectory(remote) && excluded.some((each) => each.ino === remote?.id || each.path === path);
    return isExcluded ? 'excluded' : 'synced';
  };
}

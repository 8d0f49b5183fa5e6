// What a user can do with the selected entries of a folder. The toolbar, each row's menu and the viewer offer the same.

import type { FolderEntry } from '../../api/file-calls.ts';
import type { Action, Actions } from '../parts/menu.tsx';
import { attempt } from '../state/notice.ts';
import { childPath } from '../state/router.ts';
import { downloadUrl, remove, restoreVersions, showRenameDialog } from './actions.tsx';
import type { FolderListing } from './listing.ts';
import { showMoveDialog } from './move-dialog.tsx';

export function entryActions(
  { path: folder, at }: Pick<FolderListing, 'path' | 'at'>,
  entries: readonly FolderEntry[],
  { mayChange }: { readonly mayChange: boolean },
): Actions {
  const names = entries.map(({ name }) => name);
  const only = entries.length === 1 ? entries[0] : undefined;
  const url = downloadUrl(folder, entries, at);
  return [
    at !== undefined && { text: 'Restore', icon: 'undo', run: () => restoreVersions(folder, names, at) },
    at === undefined && only !== undefined && shareAction(childPath(folder, only.name), only),
    url !== undefined && { text: 'Download', icon: 'down', url, isDownload: true },
    mayChange &&
      only !== undefined && { text: 'Rename', icon: 'rename', run: () => showRenameDialog(folder, only.name) },
    at === undefined && {
      text: mayChange ? 'Move or copy…' : 'Copy…',
      icon: 'move',
      run: () => showMoveDialog(folder, names, { mayMove: mayChange }),
    },
    mayChange && { text: 'Delete', icon: 'trash', run: () => remove(folder, names) },
  ];
}

export function shareAction(path: string, entry: FolderEntry): Action {
  const show = async () => void (await import('../sharing/share-dialog.tsx')).showShareDialog(path, entry);
  return { text: 'Share', icon: 'people', run: () => attempt('Could not share', show) };
}

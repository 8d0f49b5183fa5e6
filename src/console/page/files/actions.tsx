// A user's changes to files. Each is one operation and is followed by a notice that offers Undo, so none asks for
// confirmation.

import { signal } from '@preact/signals';
import type { FolderEntry } from '../../api/file-calls.ts';
import { countText } from '../../../base/human-format.ts';
import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field } from '../parts/fields.tsx';
import { call } from '../state/api.ts';
import { runChange, notice } from '../state/notice.ts';
import { folderTitle } from '../state/people.ts';
import { childPath, href, navigate, route } from '../state/router.ts';
import { numberedName } from './kinds.ts';

/** The entries that were cut or copied with Ctrl+X or Ctrl+C. */
export const clipboard = signal<
  { readonly folder: string; readonly names: string[]; readonly mode: 'move' | 'copy' } | undefined
>(undefined);
/** Servers and proxies refuse longer URLs. */
const urlCharsMax = 7000;

export function describeItems(names: readonly string[], count = names.length): string {
  return names.length === 1 ? `“${names[0]}”` : countText(count, 'item');
}

export async function remove(folder: string, names: string[]): Promise<boolean> {
  return (
    names.length > 0 &&
    runChange(
      `Could not delete ${describeItems(names)}`,
      () => call('remove', { folder, names }),
      (count) => `Deleted ${describeItems(names, count)}.`,
    )
  );
}

export function move(folder: string, names: string[], to: string): Promise<boolean> {
  return runChange(
    `Could not move ${describeItems(names)}`,
    () =>
      call('move', { folder, names, to }).then((result) =>
        followViewedFile(result, childPath(folder, names[0] ?? ''), childPath(to, names[0] ?? '')),
      ),
    (count) => `Moved ${describeItems(names, count)} to “${folderTitle(to)}”.`,
  );
}

/** The viewer stays on its file when the user renames or moves it. */
function followViewedFile<Result>(result: Result, from: string, to: string): Result {
  if (route.value.path === from) navigate(href('browse', to), 'replace');
  return result;
}

export function copy(folder: string, names: string[], to: string): Promise<boolean> {
  const work = async () => {
    const free = await freeNames(to, names);
    return call('copy', {
      pairs: names.map((name) => [childPath(folder, name), childPath(to, free.get(name) ?? name)]),
    });
  };
  return runChange(
    `Could not copy ${describeItems(names)}`,
    work,
    (count) => `Copied ${describeItems(names, count)} to “${folderTitle(to)}”.`,
  );
}

export async function paste(to: string): Promise<void> {
  const contents = clipboard.value;
  clipboard.value = undefined;
  if (contents !== undefined) await (contents.mode === 'move' ? move : copy)(contents.folder, contents.names, to);
}

export function restoreVersions(folder: string, names: readonly string[], at: string): Promise<boolean> {
  const pairs = names.map((name): [string, string] => [childPath(folder, name), childPath(folder, name)]);
  return runChange(
    `Could not restore ${describeItems(names)}`,
    () => call('copy', { pairs, at }),
    (count) => `Restored ${describeItems(names, count)}.`,
  );
}

/**
 * Maps each name to the first of `name`, `name (2)`, `name (3)` … that is free in the folder. `reserved`: names that are
 * about to be taken.
 */
export async function freeNames(
  folder: string,
  names: readonly string[],
  reserved: readonly string[] = [],
): Promise<ReadonlyMap<string, string>> {
  const [free, assigned] = [new Map<string, string>(), new Set(reserved)];
  for (let number = 1; free.size < names.length; number += 1) {
    const candidates = names
      .filter((name) => !free.has(name))
      .map((name) => [name, number === 1 ? name : numberedName(name, number)] as const);
    const taken = (
      await findExisting(
        folder,
        candidates.map(([, candidate]) => candidate),
      )
    ).entries;
    for (const [name, candidate] of candidates) {
      if (taken.has(candidate) || assigned.has(candidate)) continue;
      free.set(name, candidate);
      assigned.add(candidate);
    }
  }
  return free;
}

/** `editors`: the user who has a file open for editing, by path. */
export async function findExisting(
  folder: string,
  names: readonly string[],
): Promise<{ readonly entries: ReadonlyMap<string, FolderEntry>; readonly editors: ReadonlyMap<string, string> }> {
  const [entries, editors] = [new Map<string, FolderEntry>(), new Map<string, string>()];
  for (let at = 0; at < names.length; at += 1000) {
    const found = await call('existing', { folder, names: names.slice(at, at + 1000) });
    for (const entry of found.entries) entries.set(entry.name, entry);
    for (const { path, user } of found.editors) editors.set(path, user);
  }
  return { entries, editors };
}

/** Undefined when the names do not fit into a URL. */
export function downloadUrl(
  folder: string,
  entries: readonly FolderEntry[],
  at: string | undefined,
): string | undefined {
  const [first] = entries;
  if (entries.length === 1 && first !== undefined)
    return href('files', childPath(folder, first.name), { at, [first.kind === 'directory' ? 'zip' : 'save']: '' });
  const url =
    href('files', folder, { at, zip: '' }) + entries.map(({ name }) => `&name=${encodeURIComponent(name)}`).join('');
  return url.length > urlCharsMax ? undefined : url;
}

export function showNewFolderDialog(folder: string): Promise<void> {
  const create = async (name: string): Promise<void> => {
    notice.value = {
      text: `Created folder “${name}”.`,
      operation: (await call('makeFolder', { folder, name })).operation,
    };
    closeDialog();
  };
  return showDialog(
    'New folder',
    <Form submitLabel="Create" onSubmit={(field) => create(field('name'))}>
      <Field label="Name" name="name" />
    </Form>,
  );
}

export function showRenameDialog(folder: string, from: string): Promise<void> {
  const rename = async (name: string): Promise<void> => {
    if (name !== from)
      notice.value = {
        text: `Renamed “${from}” to “${name}”.`,
        operation: followViewedFile(
          await call('rename', { folder, from, name }),
          childPath(folder, from),
          childPath(folder, name),
        ).operation,
      };
    closeDialog();
  };
  return showDialog(
    `Rename “${from}”`,
    <Form submitLabel="Rename" onSubmit={(field) => rename(field('name'))}>
      <Field label="New name" name="name" value={from} />
    </Form>,
  );
}

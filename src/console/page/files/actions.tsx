// A user's changes to files. Each is one operation and is followed by a notice that offers Undo, so none asks for
// confirmation.

import { signal } from '@preact/signals';
import type { Entry } from '../../api/file-calls.ts';
import { countText } from '../../../base/words.ts';
import { closeDialog, Field, Form, showDialog } from '../parts/dialog.tsx';
import { call } from '../state/api.ts';
import { change, notice } from '../state/notice.ts';
import { below, href, nameOf } from '../state/place.ts';
import { numbered } from './kinds.ts';

/** The entries that were cut or copied with Ctrl+X or Ctrl+C. */
export const clipboard = signal<
  { readonly folder: string; readonly names: string[]; readonly how: 'move' | 'copy' } | undefined
>(undefined);
/** Servers and proxies refuse longer URLs. */
const urlCharsMax = 7000;

function what(names: readonly string[], count = names.length): string {
  return names.length === 1 ? `“${names[0]}”` : countText(count, 'item');
}

export async function remove(folder: string, names: string[]): Promise<boolean> {
  return (
    names.length > 0 &&
    change(
      `Could not delete ${what(names)}`,
      () => call('remove', { folder, names }),
      (count) => `Deleted ${what(names, count)}.`,
    )
  );
}

export function move(folder: string, names: string[], to: string): Promise<boolean> {
  return change(
    `Could not move ${what(names)}`,
    () => call('move', { folder, names, to }),
    (count) => `Moved ${what(names, count)} to “${nameOf(to)}”.`,
  );
}

export function copy(folder: string, names: string[], to: string): Promise<boolean> {
  const work = async () => {
    const free = await freeNames(to, names);
    return call('copy', { pairs: names.map((name) => [below(folder, name), below(to, free.get(name) ?? name)]) });
  };
  return change(`Could not copy ${what(names)}`, work, (count) => `Copied ${what(names, count)} to “${nameOf(to)}”.`);
}

export async function paste(to: string): Promise<void> {
  const taken = clipboard.value;
  clipboard.value = undefined;
  if (taken !== undefined) await (taken.how === 'move' ? move : copy)(taken.folder, taken.names, to);
}

export function bringBack(folder: string, names: readonly string[], at: string): Promise<boolean> {
  const pairs = names.map((name): [string, string] => [below(folder, name), below(folder, name)]);
  return change(
    `Could not restore ${what(names)}`,
    () => call('copy', { pairs, at }),
    (count) => `Restored ${what(names, count)}.`,
  );
}

/**
 * Maps each name to the first of `name`, `name (2)`, `name (3)` … that is free in the folder. `avoided`: names that are
 * about to be taken.
 */
export async function freeNames(
  folder: string,
  names: readonly string[],
  avoided: readonly string[] = [],
): Promise<ReadonlyMap<string, string>> {
  const [free, given] = [new Map<string, string>(), new Set(avoided)];
  for (let number = 1; free.size < names.length; number += 1) {
    const tries = names
      .filter((name) => !free.has(name))
      .map((name) => [name, number === 1 ? name : numbered(name, number)] as const);
    const taken = (
      await existing(
        folder,
        tries.map(([, tried]) => tried),
      )
    ).entries;
    for (const [name, tried] of tries) {
      if (taken.has(tried) || given.has(tried)) continue;
      free.set(name, tried);
      given.add(tried);
    }
  }
  return free;
}

/** `editors`: the user who has a file open for editing, by path. */
export async function existing(
  folder: string,
  names: readonly string[],
): Promise<{ readonly entries: ReadonlyMap<string, Entry>; readonly editors: ReadonlyMap<string, string> }> {
  const [entries, editors] = [new Map<string, Entry>(), new Map<string, string>()];
  for (let at = 0; at < names.length; at += 1000) {
    const found = await call('existing', { folder, names: names.slice(at, at + 1000) });
    for (const entry of found.entries) entries.set(entry.name, entry);
    for (const { path, user } of found.editors) editors.set(path, user);
  }
  return { entries, editors };
}

/** Undefined when the names do not fit into a URL. */
export function downloadUrl(folder: string, entries: readonly Entry[], at: string | undefined): string | undefined {
  const [first] = entries;
  if (entries.length === 1 && first !== undefined)
    return href('files', below(folder, first.name), { at, [first.kind === 'directory' ? 'zip' : 'save']: '' });
  const url =
    href('files', folder, { at, zip: '' }) + entries.map(({ name }) => `&name=${encodeURIComponent(name)}`).join('');
  return url.length > urlCharsMax ? undefined : url;
}

export function askFolderName(folder: string): Promise<void> {
  const make = async (name: string): Promise<void> => {
    notice.value = {
      text: `Created folder “${name}”.`,
      operation: (await call('makeFolder', { folder, name })).operation,
    };
    closeDialog();
  };
  return showDialog(
    'New folder',
    <Form verb="Create" does={(field) => make(field('name'))}>
      <Field label="Name" name="name" />
    </Form>,
  );
}

export function askName(folder: string, from: string): Promise<void> {
  const rename = async (name: string): Promise<void> => {
    if (name !== from)
      notice.value = {
        text: `Renamed “${from}” to “${name}”.`,
        operation: (await call('rename', { folder, from, name })).operation,
      };
    closeDialog();
  };
  return showDialog(
    `Rename “${from}”`,
    <Form verb="Rename" does={(field) => rename(field('name'))}>
      <Field label="New name" name="name" value={from} />
    </Form>,
  );
}

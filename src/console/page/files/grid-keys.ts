// Keyboard handling for a folder's list while it has the focus.

import { childPath, navigate, href, parentOf } from '../state/router.ts';
import { showRenameDialog, clipboard, paste, remove } from './actions.tsx';
import type { FolderListing } from './listing.ts';

let typeAhead = { text: '', atMs: 0 };

export function onGridKey(event: KeyboardEvent, listing: FolderListing, mayChange: boolean): void {
  if ((event.target as Element).closest('.heads, .more') || event.altKey) return;
  const action =
    event.ctrlKey || event.metaKey
      ? controlKeyAction(event.key, listing, mayChange)
      : (navigationAction(event, listing) ?? plainKeyAction(event.key, listing, mayChange));
  if (action === undefined) return;
  event.preventDefault();
  void action();
}

type KeyAction = (() => unknown) | undefined;

function navigationAction({ key, shiftKey, currentTarget }: KeyboardEvent, listing: FolderListing): KeyAction {
  const entries = listing.entries.value;
  const from = entries.findIndex(({ name }) => name === listing.active.value);
  const columns = Number(getComputedStyle(currentTarget as Element).getPropertyValue('--columns'));
  const steps = new Map([
    ['ArrowDown', columns],
    ['ArrowUp', -columns],
    ['ArrowRight', 1],
    ['ArrowLeft', -1],
    ['PageDown', 12],
    ['PageUp', -12],
    ['End', entries.length],
    ['Home', -entries.length],
  ]);
  const step = steps.get(key);
  if (step === undefined) return undefined;
  return () => {
    const to = from < 0 && key !== 'End' ? 0 : Math.max(0, Math.min(entries.length - 1, from + step));
    listing.active.value = entries[to]?.name;
    if (shiftKey)
      listing.select(
        entries.filter(
          ({ name }, at) => listing.selected.value.has(name) || (at >= Math.min(from, to) && at <= Math.max(from, to)),
        ),
      );
  };
}

function controlKeyAction(key: string, listing: FolderListing, mayChange: boolean): KeyAction {
  const { path: folder, at } = listing;
  const names = listing.selectedOrFocused().map(({ name }) => name);
  if (key === 'a') return () => listing.select(listing.entries.value);
  if (key === 'v' && mayChange) return () => paste(folder);
  if (names.length === 0 || at !== undefined || !(key === 'c' || (key === 'x' && mayChange))) return undefined;
  return () => {
    clipboard.value = { folder, names, mode: key === 'x' ? 'move' : 'copy' };
  };
}

function plainKeyAction(key: string, listing: FolderListing, mayChange: boolean): KeyAction {
  const { path, at } = listing;
  const active = listing.active.value;
  if (key === 'Backspace') return () => navigate(href('browse', parentOf(path), { at }));
  if (key === 'Escape') return () => listing.select([]);
  if (key === 'Delete' && mayChange)
    return () =>
      remove(
        path,
        listing.selectedOrFocused().map(({ name }) => name),
      );
  if (/^[^\s/?]$/u.test(key)) return () => jump(key, listing);
  if (active === undefined) return undefined;
  if (key === 'Enter') return () => navigate(href('browse', childPath(path, active), { at }));
  if (key === 'F10' || key === 'ContextMenu')
    return () => document.querySelector<HTMLElement>('.is-active .more button')?.click();
  if (key === ' ') return () => listing.toggle(active);
  return key === 'F2' && mayChange ? () => showRenameDialog(path, active) : undefined;
}

function jump(key: string, listing: FolderListing): void {
  typeAhead = {
    text: (Date.now() - typeAhead.atMs < 1000 ? typeAhead.text : '') + key.toLowerCase(),
    atMs: Date.now(),
  };
  const find = (text: string): string | undefined =>
    listing.entries.value.find(({ name }) => name.toLowerCase().startsWith(text))?.name;
  if (find(typeAhead.text) === undefined) typeAhead.text = key.toLowerCase();
  listing.active.value = find(typeAhead.text) ?? listing.active.value;
}

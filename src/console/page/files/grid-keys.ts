// Keyboard handling for a folder's list while it has the focus.

import { below, go, href, parentOf } from '../state/place.ts';
import { askName, clipboard, paste, remove } from './actions.tsx';
import type { Listing } from './listing.ts';

let typed = { text: '', atMs: 0 };

export function onGridKey(event: KeyboardEvent, listing: Listing, mayChange: boolean): void {
  if ((event.target as Element).closest('.heads') || event.altKey) return;
  const act =
    event.ctrlKey || event.metaKey
      ? withControl(event.key, listing, mayChange)
      : (moving(event, listing) ?? alone(event.key, listing, mayChange));
  if (act === undefined) return;
  event.preventDefault();
  void act();
}

type Act = (() => unknown) | undefined;

function moving({ key, shiftKey, currentTarget }: KeyboardEvent, listing: Listing): Act {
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
      listing.choose(
        entries.filter(
          ({ name }, at) => listing.chosen.value.has(name) || (at >= Math.min(from, to) && at <= Math.max(from, to)),
        ),
      );
  };
}

function withControl(key: string, listing: Listing, mayChange: boolean): Act {
  const { path: folder, at } = listing;
  const names = listing.meant().map(({ name }) => name);
  if (key === 'a') return () => listing.choose(listing.entries.value);
  if (key === 'v' && mayChange) return () => paste(folder);
  if (names.length === 0 || at !== undefined || !(key === 'c' || (key === 'x' && mayChange))) return undefined;
  return () => {
    clipboard.value = { folder, names, how: key === 'x' ? 'move' : 'copy' };
  };
}

function alone(key: string, listing: Listing, mayChange: boolean): Act {
  const { path, at } = listing;
  const active = listing.active.value;
  if (key === 'Backspace') return () => go(href('browse', parentOf(path), { at }));
  if (key === 'Escape') return () => listing.choose([]);
  if (key === 'Delete' && mayChange)
    return () =>
      remove(
        path,
        listing.meant().map(({ name }) => name),
      );
  if (/^[^\s/?]$/u.test(key)) return () => jump(key, listing);
  if (active === undefined) return undefined;
  if (key === 'Enter') return () => go(href('browse', below(path, active), { at }));
  if (key === ' ') return () => listing.toggle(active);
  return key === 'F2' && mayChange ? () => askName(path, active) : undefined;
}

function jump(key: string, listing: Listing): void {
  typed = { text: (Date.now() - typed.atMs < 1000 ? typed.text : '') + key.toLowerCase(), atMs: Date.now() };
  const find = (text: string): string | undefined =>
    listing.entries.value.find(({ name }) => name.toLowerCase().startsWith(text))?.name;
  if (find(typed.text) === undefined) typed.text = key.toLowerCase();
  listing.active.value = find(typed.text) ?? listing.active.value;
}

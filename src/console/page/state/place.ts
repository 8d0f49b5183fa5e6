// The router: parses the URL into page, path and query. The console's links navigate without a page load.

import { signal } from '@preact/signals';
import { parseLoginCode } from '../../../model/console.ts';
import { base } from './base.ts';

export interface Place {
  readonly page: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** A point in time in history. */
  readonly at: string | undefined;
  /** A login code. */
  readonly code: string | undefined;
}

type Query = Readonly<Record<string, string | undefined>>;

export const place = signal(readPlace());
let hasMoved = false;

export function href(page: string, path = '/', query: Query = {}): string {
  const asked = new URLSearchParams(
    Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined),
  ).toString();
  return `${base}/${page}${path.split('/').map(encodeURIComponent).join('/')}${asked === '' ? '' : `?${asked}`}`;
}

export function loginUrl(code: string): string {
  return `${location.origin}${base}/#${code}`;
}

export function go(url: string, how: 'push' | 'replace' = 'push'): void {
  history[how === 'push' ? 'pushState' : 'replaceState'](null, '', url);
  if (how === 'push') scrollTo(0, 0);
  hasMoved ||= how === 'push';
  place.value = readPlace();
}

/** Moves the focus to a new page, for keyboard and screen reader users. The first page leaves the focus at the top. */
export function focusAfterMove(element: HTMLElement | null): void {
  if (hasMoved) element?.focus({ preventScroll: true });
}

export function followLinks(): void {
  addEventListener('popstate', () => {
    place.value = readPlace();
  });
  addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a');
    const isPlain = !(event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey);
    const url = link?.getAttribute('href') ?? '';
    if (link === null || !isPlain || !url.startsWith(base) || !/^\/(?!files\/|\/)/.test(url.slice(base.length))) return;
    event.preventDefault();
    go(link.href);
  });
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1) || 'All files';
}

export function below(folder: string, name: string): string {
  return `${folder === '/' ? '' : folder}/${name}`;
}

function readPlace(): Place {
  const [page = 'home', ...names] = location.pathname
    .slice(base.length)
    .split('/')
    .filter((name) => name !== '');
  const query = new URLSearchParams(location.search);
  const code = location.hash.slice(1);
  return {
    page,
    path: `/${names.map(decoded).join('/')}`,
    query,
    at: query.get('at') ?? undefined,
    code: parseLoginCode(code) && code,
  };
}

function decoded(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

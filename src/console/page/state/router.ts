// The router: parses the URL into page, path and query. The console's links navigate without a page load.

import { signal } from '@preact/signals';
import { parseLoginCode } from '../../../model/console.ts';
import { base } from './base.ts';

export interface PageRoute {
  readonly page: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** A point in time in history. */
  readonly at: string | undefined;
  /** A login code. */
  readonly code: string | undefined;
}

type Query = Readonly<Record<string, string | undefined>>;

export const route = signal(parseLocation());
let hasNavigated = false;

export function href(page: string, path = '/', query: Query = {}): string {
  const queryString = new URLSearchParams(
    Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined),
  ).toString();
  return `${base}/${page}${path.split('/').map(encodeURIComponent).join('/')}${queryString === '' ? '' : `?${queryString}`}`;
}

export function loginUrl(code: string): string {
  return `${location.origin}${base}/#${code}`;
}

export function navigate(url: string, mode: 'push' | 'replace' = 'push'): void {
  history[mode === 'push' ? 'pushState' : 'replaceState'](null, '', url);
  if (mode === 'push') scrollTo(0, 0);
  hasNavigated ||= mode === 'push';
  route.value = parseLocation();
}

/** Moves the focus to a new page, for keyboard and screen reader users. The first page leaves the focus at the top. */
export function focusAfterNavigation(element: HTMLElement | null): void {
  if (hasNavigated) element?.focus({ preventScroll: true });
}

export function interceptLinks(): void {
  addEventListener('popstate', () => {
    route.value = parseLocation();
  });
  addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a');
    const isPlain = !(event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey);
    const url = link?.getAttribute('href') ?? '';
    if (link === null || !isPlain || !url.startsWith(base) || !/^\/(?!files\/|\/)/.test(url.slice(base.length))) return;
    event.preventDefault();
    navigate(link.href);
  });
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1) || 'All files';
}

export function childPath(folder: string, name: string): string {
  return `${folder === '/' ? '' : folder}/${name}`;
}

function parseLocation(): PageRoute {
  const [page = 'home', ...names] = location.pathname
    .slice(base.length)
    .split('/')
    .filter((name) => name !== '');
  const query = new URLSearchParams(location.search);
  const code = location.hash.slice(1);
  return {
    page,
    path: `/${names.map(decodeSegment).join('/')}`,
    query,
    at: query.get('at') ?? undefined,
    code: parseLoginCode(code) && code,
  };
}

function decodeSegment(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

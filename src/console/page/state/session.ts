// The logged-in user. A login in one tab applies to all tabs.

import { signal } from '@preact/signals';
import type { CurrentUser } from '../../api/call.ts';
import { call, collect, isLoggedOut, type Item, request } from './api.ts';
import { base } from './base.ts';

export const currentUser = signal<CurrentUser | undefined>(undefined);
export const otherTabs = new BroadcastChannel('offshore-login');

/** Whether the user manages people, machines, alarms and backups. An open cluster has none of them to manage. */
export function mayAdminister(): boolean {
  const { rank, key } = currentUser.value ?? {};
  return (rank === 'admin' || rank === 'root') && key !== undefined;
}

export async function loadCurrentUser(): Promise<void> {
  currentUser.value = await call('me', {});
  isLoggedOut.value = false;
}

export async function logIn(way: 'link' | 'password' | 'secret', credentials: string): Promise<void> {
  await collect(request(way === 'link' ? 'login' : `login/${way}`, credentials));
  await loadCurrentUser();
  otherTabs.postMessage('in');
}

/** Revokes this browser's key first, so that no key of root is left behind. The page then loads again. */
export async function switchUser(credentials: { readonly user: string; readonly password: string }): Promise<void> {
  await collect(request('logout', ''));
  await collect(request('login/password', JSON.stringify(credentials))).finally(() => location.reload());
}

/** The flow stays in this tab, so that a login that another person began cannot be completed here. */
export function visitProvider({ url, flow }: Item<'connectOpenId'>): void {
  sessionStorage.setItem('openid', flow);
  location.assign(url);
}

export async function returnFromProvider(): Promise<void> {
  const flow = sessionStorage.getItem('openid') ?? '';
  sessionStorage.removeItem('openid');
  const [outcome] = await collect(request('login/openid-finish', JSON.stringify({ flow, query: location.search })));
  otherTabs.postMessage('in');
  location.replace(`${base}/${outcome === 'connected' ? 'account' : ''}`);
}

export async function logOut(): Promise<void> {
  await collect(request('logout', ''));
  location.assign(`${base}/`);
}

/** Browsers may refuse storage; then nothing is remembered. */
export function loadLocal(name: string): string | undefined {
  try {
    return localStorage.getItem(`${currentUser.value?.name} ${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function saveLocal(name: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`${currentUser.value?.name} ${name}`);
    else localStorage.setItem(`${currentUser.value?.name} ${name}`, value);
  } catch {
    // As above.
  }
}

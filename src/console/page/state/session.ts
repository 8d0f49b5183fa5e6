// The logged-in user. A login in one tab applies to all tabs.

import { signal } from '@preact/signals';
import type { CurrentUser } from '../../api/call.ts';
import { call, collect, isLoggedOut, request } from './api.ts';
import { base } from './base.ts';

export const currentUser = signal<CurrentUser | undefined>(undefined);
export const otherTabs = new BroadcastChannel('offshore-login');

export async function loadCurrentUser(): Promise<void> {
  currentUser.value = await call('me', {});
  isLoggedOut.value = false;
}

export async function logIn(code: string): Promise<void> {
  await collect(request('login', code));
  await loadCurrentUser();
  otherTabs.postMessage('in');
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

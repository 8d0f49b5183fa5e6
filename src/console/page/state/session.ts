// The logged-in user. A login in one tab applies to all tabs.

import { signal } from '@preact/signals';
import type { Me } from '../../api/call.ts';
import { call, gathered, hasLoginEnded, request } from './api.ts';
import { base } from './base.ts';

export const me = signal<Me | undefined>(undefined);
export const otherTabs = new BroadcastChannel('offshore-login');

export async function learnMe(): Promise<void> {
  me.value = await call('me', {});
  hasLoginEnded.value = false;
}

export async function logIn(code: string): Promise<void> {
  await gathered(request('login', code));
  await learnMe();
  otherTabs.postMessage('in');
}

export async function logOut(): Promise<void> {
  await gathered(request('logout', ''));
  location.assign(`${base}/`);
}

/** Browsers may refuse storage; then nothing is remembered. */
export function remembered(name: string): string | undefined {
  try {
    return localStorage.getItem(`${me.value?.name} ${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function remember(name: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`${me.value?.name} ${name}`);
    else localStorage.setItem(`${me.value?.name} ${name}`, value);
  } catch {
    // As above.
  }
}

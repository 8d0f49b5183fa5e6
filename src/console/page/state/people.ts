// The cluster's users and groups, by which pages show display names. The frame keeps them current.

import { signal } from '@preact/signals';
import type { Item } from './api.ts';
import { nameOf } from './router.ts';
import { currentUser } from './session.ts';

export type Person = Item<'users'>['users'][number];

export const accounts = signal<Item<'users'>>({ users: [], groups: [] });

export function personNamed(name: string | undefined): Person | undefined {
  return accounts.value.users.find((user) => user.name === name);
}

export function displayNameOf(name: string): string {
  return personNamed(name)?.displayName ?? name;
}

/** The name of a uid or gid. */
export function accountNameOf(id: number): string | undefined {
  return accounts.value.groups.find(({ gid }) => gid === id)?.name;
}

/** All users but the built-in ones. */
export function allPeople(): readonly Person[] {
  return accounts.value.users.filter(({ name }) => name !== 'root' && name !== 'nobody');
}

/** The account that the setup created. */
export function ownerAccount(): Person | undefined {
  return allPeople().find(({ role, groups }) => role === 'admin' || groups.includes('operators'));
}

/** All groups but those that each user has. */
export function allGroups(): readonly string[] {
  const users = new Set(accounts.value.users.map(({ name }) => name));
  return accounts.value.groups.flatMap(({ name }) => (users.has(name) ? [] : [name]));
}

export function homeFolder(): string {
  return currentUser.value?.uid === 0 ? '/' : `/home/${currentUser.value?.name}`;
}

export function folderTitle(path: string): string {
  return path !== '/' && path === homeFolder() ? 'My files' : nameOf(path);
}

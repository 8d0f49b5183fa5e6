// A state in which ann shares /home/ann/team with ben, and ways to look at it.

import type { Requester } from '../../../src/model/access.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { AccessWorld, ann, ben, cy, mkdir, put, root } from './access-world.ts';

export const team = '/home/ann/team';
export const denied = 'permission-denied';
export let world: AccessWorld;

export const grant = (name: string, level?: 'view' | 'edit', path = team, by = ann) =>
  world.change(by, { kind: 'set-grant', path, name, ...(level && { level }) });
export const stat = (path: string) => world.queries(root).stat(path, 'never');
export const exists = (path: string) => stat(path).then(Boolean, () => false);
export const ownerOf = async (path: string) => {
  const { uid } = await stat(path);
  return [ann, ben, cy].map((by) => world.actor(by)).find((actor) => actor.uid === uid)?.name;
};
export const trashOf = async (by: Requester) => (await world.queries(by).removed({ limit: 100 })).nodes;
export const activityOf = async (by: Requester, path: string) =>
  (await world.queries(by).log({ path, each: 'change', limit: 1 })).changes.map(({ user, what, paths }) =>
    [user, what, ...paths].join(' '),
  );
export const ln = (from: string, to: string): Operation => ({ kind: 'link', from, to, replace: 'never' });
export const exchange = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'exchange' });

export async function create(level?: number): Promise<void> {
  world = await AccessWorld.create(level);
  await world.must(ann, mkdir(`${team}/trip/day`), put(`${team}/trip/day/photo`), put(`${team}/file`));
  await grant('ben', 'edit');
}

// Derives who can see a file or folder from the modes and grants on its path. It only informs: the trackers decide.

import { useMemo } from 'preact/hooks';
import type { FolderEntry } from '../../api/file-calls.ts';
import type { Item } from '../state/api.ts';
import { accountNameOf, displayNameOf } from '../state/people.ts';
import { childPath } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

type SharedFolder = Item<'grants'>;

export interface Audience {
  readonly path: string;
  /** `from`: the shared folder that has the grant. */
  readonly grants: readonly (SharedFolder['grants'][number] & { readonly from: string })[];
  /** The owners of those folders. */
  readonly managers: readonly string[];
  /** Who else gets in by the modes: all users, the group with this gid, or no one. */
  readonly byModes: 'everyone' | number | 'none';
  /** The owner of the first folder that shuts others out. */
  readonly keeper?: number | undefined;
}

/** `ancestors`: the folders from the root down. Returns a function for that folder's entries, or for the folder itself. */
export function audienceIn(
  ancestors: readonly FolderEntry[],
  shared: readonly SharedFolder[],
): (entry?: FolderEntry) => Audience {
  const byPath = new Map(shared.map((folder) => [folder.path, folder]));
  const step = (above: Audience, { name, mode, uid, gid, kind }: FolderEntry, bit: number): Audience => {
    const path = childPath(above.path, name);
    const own = kind === 'directory' ? byPath.get(path) : undefined;
    const { grants, managers } = (mode & 0o077) === 0 ? { grants: [], managers: [] } : above;
    const byModes = mode & bit ? above.byModes : mode & (bit << 3) && above.byModes !== 'none' ? gid : 'none';
    return {
      path,
      grants: [...grants, ...(own?.grants.map((grant) => ({ ...grant, from: path })) ?? [])],
      managers: own === undefined ? managers : [...managers, own.owner],
      byModes,
      keeper: mode & bit ? above.keeper : uid,
    };
  };
  const top: Audience = { path: '', grants: [], managers: [], byModes: 'everyone' };
  const folder = ancestors.reduce((above, each) => step(above, each, 0o1), top);
  return (entry) => (entry === undefined ? folder : step(folder, entry, 0o4));
}

/** The names of the users and groups, without root, who can see everything. */
export function membersOf({ grants, managers, byModes, keeper }: Audience): readonly string[] {
  const byIds = [keeper, byModes].flatMap((id) => (typeof id === 'number' && accountNameOf(id)) || []);
  return [...new Set([...managers, ...byIds, ...grants.map(({ name }) => name)])].filter((name) => name !== 'root');
}

export function audienceText(audience: Audience): string {
  if (audience.byModes === 'everyone') return 'Everyone';
  const me = currentUser.value?.name;
  const members = membersOf(audience);
  const others = members.filter((name) => name !== me).map((name) => displayNameOf(name).split(' ')[0]);
  if (members.length <= 1 && audience.grants.length === 0 && audience.byModes === 'none')
    return `Only ${others[0] ?? (members.length > 0 || me === 'root' ? 'you' : 'root')}`;
  const names = others.length < members.length ? ['You', ...others] : others;
  return names.length > 3 ? `${names.slice(0, 2).join(', ')} +${names.length - 2}` : names.join(', ');
}

/** Undefined while it loads, and in an open cluster. */
export function useAudience(folder: string | undefined): ReturnType<typeof audienceIn> | undefined {
  const isWanted = folder !== undefined && currentUser.value?.key !== undefined;
  const ancestors = useQuery('ancestors', isWanted ? { path: folder } : undefined).item;
  const { items, isDone } = useQuery('grants', isWanted ? {} : undefined);
  return useMemo(
    () => (ancestors !== undefined && isDone ? audienceIn(ancestors, items) : undefined),
    [ancestors, items, isDone],
  );
}

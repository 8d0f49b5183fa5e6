// Records what people decided: who shared which folder with whom, who is in the team, and who has a small quota. It is
// written only from the steps that succeeded, never from what the cluster reports.

import type { Entry } from './observe.ts';
import type { Person } from './person.ts';

export type Level = 'view' | 'edit';

/** A home, a bucket, or a folder that is or was shared. */
export interface Folder {
  readonly kind: 'home' | 'bucket' | 'shared folder';
  /** Keyed by uid or gid. `by` is a uid. */
  readonly grants: Map<number, { readonly level: Level; readonly by: number }>;
  /** The uids of all who have ever had one of these grants. */
  readonly members: Set<number>;
}

export interface Ledger {
  /** Keyed by the identity of the directory. */
  readonly folders: Map<number, Folder>;
  readonly team: { readonly gid: number; readonly members: Set<number> };
  readonly quotas: Map<number, number>;
  readonly admins: Set<number>;
  /** The unused codes of each uid that has a second factor. */
  readonly recoveryCodes: Map<number, readonly string[]>;
}

export function folderFor({ folders }: Ledger, { identity }: Entry, kind: Folder['kind']): Folder {
  const folder = folders.get(identity) ?? { kind, grants: new Map(), members: new Set() };
  folders.set(identity, folder);
  return folder;
}

/** Call after every change of a grant or of the team. */
export function noteMembers({ folders, team }: Ledger): void {
  for (const { grants, members } of folders.values())
    for (const id of grants.keys()) for (const uid of id === team.gid ? team.members : [id]) members.add(uid);
}

export function formerMembersOf({ folders, team }: Ledger, { identity }: Entry): number[] {
  const { grants, members = [] } = folders.get(identity) ?? {};
  return [...members].filter((uid) => !grants?.has(uid) && !(grants?.has(team.gid) && team.members.has(uid)));
}

/** The entry and its ancestors, outermost first. */
export function chainOf(entry: Entry | undefined): readonly Entry[] {
  return entry === undefined ? [] : [...chainOf(entry.parent), entry];
}

/** The folders at and above the entry, outermost first. */
export function foldersAround({ folders }: Ledger, entry: Entry | undefined): readonly Entry[] {
  return chainOf(entry).filter(({ identity }) => folders.has(identity));
}

/** The strongest grant that another user has given the person at or above the entry. */
export function grantedLevel(ledger: Ledger, { uid }: Person, entry: Entry): Level | undefined {
  const levels = foldersAround(ledger, entry)
    .flatMap(({ identity }) => [...(ledger.folders.get(identity)?.grants ?? [])])
    .filter(([id, { by }]) => by !== uid && (id === uid || (id === ledger.team.gid && ledger.team.members.has(uid))))
    .map(([, { level }]) => level);
  return levels.includes('edit') ? 'edit' : levels[0];
}

/**
 * The outermost folder around the entry whose member the person was, unless the person can still edit the entry. A
 * folder whose own mode lets the person write was never closed.
 */
export function folderLeftBy(ledger: Ledger, person: Person, entry: Entry): Entry | undefined {
  if (grantedLevel(ledger, person, entry) === 'edit') return undefined;
  for (const folder of foldersAround(ledger, entry)) {
    if (folder.uid === person.uid) return undefined;
    const isOpen = (modeBits(ledger, person, folder) & 2) !== 0;
    if (!isOpen && ledger.folders.get(folder.identity)?.members.has(person.uid) === true) return folder;
  }
  return undefined;
}

/** Whether the modes alone give `bits` on the entry. At and below `strangerFrom`, the person is taken to own nothing. */
export function modesAllow(ledger: Ledger, person: Person, entry: Entry, bits: number, strangerFrom?: Entry): boolean {
  const chain = chainOf(entry);
  const from = strangerFrom === undefined ? chain.length : chain.indexOf(strangerFrom);
  return chain.every((each, at) => {
    const needed = each === entry ? bits : 1;
    return (
      (modeBits(ledger, person, at < from ? each : { ...each, uid: -1, gid: groupOf(ledger, each) }) & needed) ===
      needed
    );
  });
}

export function modeBits({ team }: Ledger, { uid }: Person, node: Pick<Entry, 'uid' | 'gid' | 'mode'>): number {
  const isInGroup = node.gid === uid || (node.gid === team.gid && team.members.has(uid));
  return (node.mode >> (node.uid === uid ? 6 : isInGroup ? 3 : 0)) & 7;
}

/** A user's own group is part of owning. */
function groupOf({ team }: Ledger, { gid }: Entry): number {
  return gid === team.gid ? gid : -1;
}

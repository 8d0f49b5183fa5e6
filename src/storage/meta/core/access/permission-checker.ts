// Permission checks for a location in the tree, based on the node's mode, its ancestor directories, their grants and
// the key's scopes. Changes (`authorize.ts`) and reads (`../../access/`) use the same functions. It never writes rows.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Actor, Right, Scope } from '../../../../model/access.ts';
import type { Follow } from '../../../../model/operation.ts';
import {
  type AccessMode,
  canModify,
  noAccess,
  type OwnedNode,
  owns,
  passesSticky,
  type PathAccess,
  permits,
  withGrant,
} from '../../../../model/permission.ts';
import { isDeniedByPolicy } from '../bucket-policy/denials.ts';
import { type Refusal, refusal } from '../context.ts';
import { foundedFact } from '../records/records-facts.ts';
import { type Dirent, type DirentName, direntTable, type Inode, inodeTable } from '../records/records-names.ts';
import { type Found, resolve, rootIno } from '../namespace/resolve.ts';
import type { Rows, Table } from '../records/tables.ts';
import { withS3Restrictions } from '../s3/closed-directories.ts';
import { boundariesAround } from '../sharing/boundaries.ts';
import { GrantResolver } from '../sharing/grant-resolver.ts';
import { Passage } from '../sharing/passage.ts';
import { grantTable } from '../sharing/records.ts';
import { accessNamesOf, lastNamesOf } from './directory-identity.ts';

/** A directory entry and its node. The root has no name. */
export interface TreeLocation extends Partial<DirentName> {
  readonly ino?: Ino;
}

export function denied(path: string): Refusal {
  return refusal('permission-denied', path === '' ? {} : { path });
}

export function treeLocationOf(found: Found): TreeLocation {
  if (found.kind === 'root') return { ino: rootIno };
  const { parent, name } = found;
  return found.kind === 'entry' ? { parent, name, ino: found.dirent.ino } : { parent, name };
}

export class PermissionChecker {
  readonly actor: Actor;
  readonly grants: GrantResolver | undefined;
  readonly #rows: Rows;
  readonly #owners: 'by-mode' | 'unhindered';

  /**
   * With `unhindered`, the mode never restricts the owner. This is for changes that a lease holder authorized
   * individually and then merged, such as a new file with its final mode. An owner could change the mode anyway.
   */
  constructor(rows: Rows, actor: Actor, owners: 'by-mode' | 'unhindered' = 'by-mode') {
    this.#rows = rows;
    this.actor = actor;
    this.#owners = owners;
    this.grants = GrantResolver.of(rows, actor, owners);
  }

  inode(ino: Ino): (Inode & OwnedNode) | undefined {
    const inode = this.#rows.get(inodeTable, ino);
    return inode && this.withGrant(ino, inode);
  }

  /** The node as `has` must see it. `endedAt`: the entry that replaced this version. */
  withGrant<Node extends OwnedNode>(ino: Ino, node: Node, endedAt?: number): Node {
    return this.grants === undefined ? node : withGrant(this.actor, node, this.grants.accessTo(ino, node, endedAt));
  }

  /** False if the user reaches the node only through a grant. The caller must have resolved its path. */
  isReachedByModes(ino: Ino): boolean {
    return this.grants === undefined || this.#accessAt(this.grants, { ino }).reach === 'modes';
  }

  has(node: OwnedNode | undefined, access: AccessMode): boolean {
    return (
      node !== undefined &&
      (permits(this.actor, withS3Restrictions(this.#rows, this.actor, node), access) ||
        (this.#owners === 'unhindered' && owns(this.actor, node)))
    );
  }

  /**
   * Resolves a path, and throws `permission-denied` at the first directory that the user may not search. Reveals
   * nothing about paths outside the key's scopes.
   */
  resolve(path: string, follow: Follow): Found {
    const passesScopes = this.#scopeCheck();
    const passage = new Passage(this.grants);
    const get = <K, V>(table: Table<K, V>, name: K): V | undefined => {
      const row = this.#rows.get(table, name);
      if (table.number !== direntTable.number) return row;
      const { parent, name: own } = name as DirentName;
      const entry = row as Dirent | undefined;
      const location = entry === undefined ? { parent, name: own } : { parent, name: own, ino: entry.ino };
      const isSearchable = this.grants === undefined ? this.has(this.inode(parent), 'x') : this.canTraverse(parent);
      if (!passage.admits({ parent, entry, isSearchable }) || !passesScopes(location)) throw denied(path);
      return row;
    };
    const found = resolve({ get, follower: this.#rows.follower }, path, follow);
    if (
      !passage.isComplete ||
      !this.canSee(treeLocationOf(found)) ||
      (found.kind === 'entry' && this.#isHiddenFromLink(found.dirent))
    )
      throw denied(path);
    return found;
  }

  /** Whether the location is inside the scopes, or is an ancestor directory of one. */
  canSee(location: TreeLocation): boolean {
    const { scopes, link } = this.actor;
    return this.#overlaps(scopes, location) && (link === undefined || this.#overlaps([link], location));
  }

  allows(location: TreeLocation, right: Right): boolean {
    return this.scopesAllow(location, right) && !this.isDenied(location, right);
  }

  /** Whether a bucket policy denies the right. A policy applies to all of the user's keys. */
  isDenied(location: TreeLocation, right: Right): boolean {
    return isDeniedByPolicy(this.#rows, this, location, right);
  }

  /**
   * Whether the scopes allow the right at this location. A scope covers its own directory only if `location` includes
   * that directory's inode. A grant that the user needs to reach the location restricts like a scope.
   */
  scopesAllow(location: TreeLocation, right: Right): boolean {
    const { scopes, link } = this.actor;
    const isChange = right === 'write' || right === 'remove';
    if (isChange && this.grants !== undefined && !canModify(this.#accessAt(this.grants, location))) return false;
    const hasRight = (scope: Scope): boolean => scope.rights.includes(right) && this.#covers(scope, location);
    return (scopes.length === 0 || scopes.some(hasRight)) && (link === undefined || hasRight(link));
  }

  canCreate({ parent, name }: DirentName): boolean {
    return this.has(this.inode(parent), 'wx') && this.allows({ parent, name }, 'write');
  }

  /** Whether the user may remove this name of the node. Replacing it requires the right `write`. */
  canUnlink({ parent, name }: DirentName, ino: Ino, right: 'remove' | 'write'): boolean {
    const [directory, node] = [this.inode(parent), this.inode(ino)];
    if (directory === undefined || node === undefined) return false;
    // A grant on a directory covers its contents, not its name.
    const isOwnGrant = this.grants?.hasBoundaries === true && directory.grant !== 'edit';
    const named = isOwnGrant ? { kind: node.kind, mode: node.mode, uid: node.uid, gid: node.gid } : node;
    return (
      this.has(directory, 'wx') && passesSticky(this.actor, directory, named) && this.allows({ parent, name }, right)
    );
  }

  /** A directory that moves to another parent must itself be writable (rename(2)). */
  canMoveAway(name: DirentName, ino: Ino): boolean {
    const node = this.inode(ino);
    return this.canUnlink(name, ino, 'remove') && (node?.kind !== 'directory' || this.has(node, 'w'));
  }

  /**
   * Whether the user may put a tree in the trash, or take it from there. From format level 6 on, the owner of a home,
   * bucket or shared directory may do so with what others have left in it, which can count against the owner's quota.
   */
  canRemoveTree(name: DirentName, ino: Ino): boolean {
    if (this.canMoveAway(name, ino)) return true;
    if ((this.#rows.get(foundedFact, 'only')?.level ?? 0) < 6 || !this.canUnlink(name, ino, 'remove')) return false;
    return boundariesAround(this.#rows, name.parent).some(({ uid }) => uid === this.actor.uid);
  }

  /**
   * Whether the user may search the directory and all its ancestors. The ancestors of a removed tree are the
   * directories that it was removed from.
   */
  canTraverse(directory: Ino): boolean {
    if (this.grants !== undefined) return this.grants.inside(directory).reach !== 'none';
    let root: Ino = directory;
    for (const ino of this.#ancestors(directory)) {
      if (!this.has(this.inode(ino), 'x')) return false;
      root = ino;
    }
    return root === rootIno || this.isOwn(root);
  }

  canList(directory: Ino): boolean {
    return (
      this.has(this.inode(directory), 'r') &&
      this.canTraverse(directory) &&
      this.allows({ ...this.namesOf(directory)[0], ino: directory }, 'list')
    );
  }

  /**
   * For requests that refer to a node by number: at least one path to it must be accessible. Without `right`, the node
   * only has to be visible in the scopes.
   */
  canReach(ino: Ino, right?: Right): boolean {
    const isAllowed = (location: TreeLocation): boolean =>
      right === undefined ? this.canSee(location) : this.allows(location, right);
    if (ino === rootIno) return isAllowed({ ino });
    const { grants } = this;
    const names = accessNamesOf(this.#rows, ino);
    if (names.length === 0) return this.isOwn(ino) && this.actor.scopes.length === 0 && this.actor.link === undefined;
    const isReached = (name: DirentName): boolean =>
      grants === undefined ? this.canTraverse(name.parent) : this.#accessAt(grants, { ...name, ino }).reach !== 'none';
    return names.some((name) => isReached(name) && isAllowed({ ...name, ino }));
  }

  isOwn(ino: Ino): boolean {
    const node = this.inode(ino);
    return node !== undefined && owns(this.actor, node);
  }

  namesOf(ino: Ino): readonly DirentName[] {
    return lastNamesOf(this.#rows, ino);
  }

  /** Whether the key may read everything at the location. Only such a key may expose it to other users. */
  canExpose(location: TreeLocation, { kind }: Pick<OwnedNode, 'kind'>): boolean {
    return this.allows(location, 'read') && (kind !== 'directory' || this.allows(location, 'list'));
  }

  /**
   * Whether the path to `to` has a shared directory, or group or others may search it but not the path to `from`.
   * Common ancestors are ignored.
   */
  isMoreAccessible({ from, to }: { readonly from: Ino; readonly to: Ino }): boolean {
    const [before, after] = [new Set(this.#ancestors(from)), new Set(this.#ancestors(to))];
    const left = [...before].filter((ino) => !after.has(ino));
    const entered = [...after].filter((ino) => !before.has(ino));
    const searchBits = (directories: readonly Ino[]): number =>
      directories.reduce((bits: number, ino) => bits & (this.inode(ino)?.mode ?? 0), 0o011);
    const isShared = (ino: Ino): boolean => this.#rows.get(grantTable, ino) !== undefined;
    const leavesPrivate = left.some((ino) => ((this.inode(ino)?.mode ?? 0) & 0o077) === 0);
    return (searchBits(entered) & ~searchBits(left)) !== 0 || (leavesPrivate ? [...after] : entered).some(isShared);
  }

  #accessAt(grants: GrantResolver, { parent, ino }: TreeLocation): PathAccess {
    const node = ino === undefined ? undefined : this.#rows.get(inodeTable, ino);
    if (ino !== undefined && node !== undefined && (node.links === 1 || parent === undefined))
      return grants.accessTo(ino, node);
    return parent === undefined ? noAccess : grants.inside(parent);
  }

  /** `#overlaps` for the successive names of one path, in time linear in its depth. */
  #scopeCheck(): (location: TreeLocation) => boolean {
    const { scopes } = this.actor;
    if (scopes.length === 0) return () => true;
    let last: { readonly ino: Ino | undefined; readonly isInside: boolean } | undefined;
    let aboveScopes: ReadonlySet<Ino> | undefined;
    return (location) => {
      const { parent, ino } = location;
      const isParentInside = last !== undefined && last.ino === parent ? last.isInside : undefined;
      const isInside =
        isParentInside === true ||
        scopes.some(
          (scope) =>
            scope.name === undefined && (isParentInside === false ? ino === scope.ino : this.#covers(scope, location)),
        );
      last = { ino, isInside };
      if (isInside || scopes.some((scope) => scope.name !== undefined && this.#covers(scope, location))) return true;
      aboveScopes ??= new Set(scopes.flatMap((scope) => [...this.#ancestors(scope.ino)]));
      return ino !== undefined && aboveScopes.has(ino);
    };
  }

  #isHiddenFromLink({ movedUnread, since }: Dirent): boolean {
    return movedUnread === true && since.index > (this.actor.linkMade ?? Infinity);
  }

  *#ancestors(directory: Ino): Generator<Ino, void, undefined> {
    let steps = 0;
    for (let ino: Ino | undefined = directory; ino !== undefined; ino = this.#parentOf(ino, steps++)) yield ino;
  }

  /** Avoids `#ancestors`, because every operation of a limited key calls this several times, and a generator is slower. */
  #isWithin(inside: Ino, root: Ino): boolean {
    let steps = 0;
    for (let ino: Ino | undefined = inside; ino !== undefined; ino = this.#parentOf(ino, steps++))
      if (ino === root) return true;
    return false;
  }

  #parentOf(ino: Ino, stepsTaken: number): Ino | undefined {
    return stepsTaken < 2 * limits.directoryDepthMax ? this.namesOf(ino)[0]?.parent : undefined;
  }

  #covers(scope: Scope, { parent, name, ino }: TreeLocation): boolean {
    if (scope.name !== undefined) return parent === scope.ino && name === scope.name;
    return ino === scope.ino || (parent !== undefined && this.#isWithin(parent, scope.ino));
  }

  #overlaps(scopes: readonly Scope[], location: TreeLocation): boolean {
    const { ino } = location;
    return (
      scopes.length === 0 ||
      scopes.some((scope) => this.#covers(scope, location) || (ino !== undefined && this.#isWithin(scope.ino, ino)))
    );
  }
}

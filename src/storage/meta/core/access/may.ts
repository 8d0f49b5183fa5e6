// Permission checks for a place in the tree, based on the node's mode, its ancestor directories and the key's scopes.
// Changes (`judge.ts`) and reads (`../../access/`) use the same functions. It never writes rows.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Actor, Right, Scope } from '../../../../model/access.ts';
import type { Follow } from '../../../../model/operation.ts';
import { type Need, type Owned, owns, passesSticky, permits } from '../../../../model/permission.ts';
import { isDeniedByPolicy } from '../bucket-policy/denials.ts';
import { type Refusal, refusal } from '../context.ts';
import { type Dirent, type DirentName, direntTable, type Inode, inodeTable } from '../records/records-names.ts';
import { type Found, resolve, rootIno } from '../namespace/resolve.ts';
import { isClosedByS3 } from '../s3/closed-directories.ts';
import type { Rows, Table } from '../records/tables.ts';
import { lastNamesOf } from './folders.ts';

/** A directory entry and its node. The root has no name. */
export interface Place extends Partial<DirentName> {
  readonly ino?: Ino;
}

export function denied(path: string): Refusal {
  return refusal('permission-denied', path === '' ? {} : { path });
}

export function placeOf(found: Found): Place {
  if (found.kind === 'root') return { ino: rootIno };
  const { parent, name } = found;
  return found.kind === 'entry' ? { parent, name, ino: found.dirent.ino } : { parent, name };
}

export class May {
  readonly actor: Actor;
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
  }

  inode(ino: Ino): Inode | undefined {
    return this.#rows.get(inodeTable, ino);
  }

  has(node: Owned | undefined, need: Need): boolean {
    return (
      node !== undefined &&
      !isClosedByS3(this.#rows, this.actor, node) &&
      (permits(this.actor, node, need) || (this.#owners === 'unhindered' && owns(this.actor, node)))
    );
  }

  /**
   * Like `resolve`, but throws `permission-denied` at the first directory that the user may not search. Reveals nothing
   * about paths outside the key's scopes.
   */
  reach(path: string, follow: Follow): Found {
    const passesScopes = this.#scopeCheck();
    const get = <K, V>(table: Table<K, V>, name: K): V | undefined => {
      const row = this.#rows.get(table, name);
      if (table.number !== direntTable.number) return row;
      const { parent, name: own } = name as DirentName;
      const ino = (row as { readonly ino: Ino } | undefined)?.ino;
      const place = ino === undefined ? { parent, name: own } : { parent, name: own, ino };
      if (!this.has(this.inode(parent), 'x') || !passesScopes(place)) throw denied(path);
      return row;
    };
    const found = resolve({ get, follower: this.#rows.follower }, path, follow);
    if (!this.sees(placeOf(found)) || (found.kind === 'entry' && this.#isHiddenFromLink(found.dirent)))
      throw denied(path);
    return found;
  }

  /** Whether the place is inside the scopes, or is an ancestor directory of one. */
  sees(place: Place): boolean {
    const { scopes, link } = this.actor;
    return this.#touches(scopes, place) && (link === undefined || this.#touches([link], place));
  }

  grants(place: Place, right: Right): boolean {
    return this.scopesGrant(place, right) && !this.isDenied(place, right);
  }

  /** Whether a bucket policy denies the right. A policy applies to all of the user's keys. */
  isDenied(place: Place, right: Right): boolean {
    return isDeniedByPolicy(this.#rows, this, place, right);
  }

  /**
   * Whether the scopes grant the right at this place. A scope covers its own directory only if `place` includes that
   * directory's inode.
   */
  scopesGrant(place: Place, right: Right): boolean {
    const { scopes, link } = this.actor;
    const gives = (scope: Scope): boolean => scope.rights.includes(right) && this.#covers(scope, place);
    return (scopes.length === 0 || scopes.some(gives)) && (link === undefined || gives(link));
  }

  canMake({ parent, name }: DirentName): boolean {
    return this.has(this.inode(parent), 'wx') && this.grants({ parent, name }, 'write');
  }

  /** Whether the user may remove this name of the node. Replacing it requires the right `write`. */
  canUnlink({ parent, name }: DirentName, ino: Ino, right: 'remove' | 'write'): boolean {
    const [directory, node] = [this.inode(parent), this.inode(ino)];
    if (directory === undefined || node === undefined) return false;
    return (
      this.has(directory, 'wx') && passesSticky(this.actor, directory, node) && this.grants({ parent, name }, right)
    );
  }

  /** A directory that moves to another parent must itself be writable (rename(2)). */
  canMoveAway(name: DirentName, ino: Ino): boolean {
    const node = this.inode(ino);
    return this.canUnlink(name, ino, 'remove') && (node?.kind !== 'directory' || this.has(node, 'w'));
  }

  /**
   * Whether the user may search the directory and all its ancestors. The ancestors of a removed tree are the
   * directories that it was removed from.
   */
  canEnter(directory: Ino): boolean {
    let top: Ino = directory;
    for (const ino of this.#upFrom(directory)) {
      if (!this.has(this.inode(ino), 'x')) return false;
      top = ino;
    }
    return top === rootIno || this.isOwn(top);
  }

  canList(directory: Ino): boolean {
    return (
      this.has(this.inode(directory), 'r') &&
      this.canEnter(directory) &&
      this.grants({ ...this.namesOf(directory)[0], ino: directory }, 'list')
    );
  }

  /**
   * For requests that refer to a node by number: at least one path to it must be accessible. Without `right`, the node
   * only has to be visible in the scopes.
   */
  canReach(ino: Ino, right?: Right): boolean {
    const isAllowed = (place: Place): boolean => (right === undefined ? this.sees(place) : this.grants(place, right));
    if (ino === rootIno) return isAllowed({ ino });
    const names = this.namesOf(ino);
    if (names.length === 0) return this.isOwn(ino) && this.actor.scopes.length === 0 && this.actor.link === undefined;
    return names.some((name) => this.canEnter(name.parent) && isAllowed({ ...name, ino }));
  }

  isOwn(ino: Ino): boolean {
    const node = this.inode(ino);
    return node !== undefined && owns(this.actor, node);
  }

  namesOf(ino: Ino): readonly DirentName[] {
    return lastNamesOf(this.#rows, ino);
  }

  /** Whether the key may read everything at the place. A key that may not must not expose the place to other users. */
  canExpose(place: Place, { kind }: Pick<Owned, 'kind'>): boolean {
    return this.grants(place, 'read') && (kind !== 'directory' || this.grants(place, 'list'));
  }

  /** Whether group or others may search the path to `to` but not the path to `from`. Common ancestors are ignored. */
  isMoreOpen({ from, to }: { readonly from: Ino; readonly to: Ino }): boolean {
    const searchBits = (directory: Ino, other: Ino): number => {
      const common = new Set(this.#upFrom(other));
      const own = [...this.#upFrom(directory)].filter((ino) => !common.has(ino));
      return own.reduce((bits, ino) => bits & (this.inode(ino)?.mode ?? 0), 0o011);
    };
    return (searchBits(to, from) & ~searchBits(from, to)) !== 0;
  }

  /** `#touches` for the successive names of one path, in time linear in its depth. */
  #scopeCheck(): (place: Place) => boolean {
    const { scopes } = this.actor;
    if (scopes.length === 0) return () => true;
    let last: { readonly ino: Ino | undefined; readonly isInside: boolean } | undefined;
    let aboveScopes: ReadonlySet<Ino> | undefined;
    return (place) => {
      const { parent, ino } = place;
      const isParentInside = last !== undefined && last.ino === parent ? last.isInside : undefined;
      const isInside =
        isParentInside === true ||
        scopes.some(
          (scope) =>
            scope.name === undefined && (isParentInside === false ? ino === scope.ino : this.#covers(scope, place)),
        );
      last = { ino, isInside };
      if (isInside || scopes.some((scope) => scope.name !== undefined && this.#covers(scope, place))) return true;
      aboveScopes ??= new Set(scopes.flatMap((scope) => [...this.#upFrom(scope.ino)]));
      return ino !== undefined && aboveScopes.has(ino);
    };
  }

  #isHiddenFromLink({ movedUnread, since }: Dirent): boolean {
    return movedUnread === true && since.index > (this.actor.linkMade ?? Infinity);
  }

  *#upFrom(directory: Ino): Generator<Ino, void, undefined> {
    let steps = 0;
    for (let ino: Ino | undefined = directory; ino !== undefined; ino = this.#stepUp(ino, steps++)) yield ino;
  }

  /** Avoids `#upFrom`, because every operation of a limited key calls this several times, and a generator is slower. */
  #isWithin(inside: Ino, top: Ino): boolean {
    let steps = 0;
    for (let ino: Ino | undefined = inside; ino !== undefined; ino = this.#stepUp(ino, steps++))
      if (ino === top) return true;
    return false;
  }

  #stepUp(ino: Ino, stepsTaken: number): Ino | undefined {
    return stepsTaken < 2 * limits.directoryDepthMax ? this.namesOf(ino)[0]?.parent : undefined;
  }

  #covers(scope: Scope, { parent, name, ino }: Place): boolean {
    if (scope.name !== undefined) return parent === scope.ino && name === scope.name;
    return ino === scope.ino || (parent !== undefined && this.#isWithin(parent, scope.ino));
  }

  #touches(scopes: readonly Scope[], place: Place): boolean {
    const { ino } = place;
    return (
      scopes.length === 0 ||
      scopes.some((scope) => this.#covers(scope, place) || (ino !== undefined && this.#isWithin(scope.ino, ino)))
    );
  }
}

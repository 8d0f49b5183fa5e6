// Computes one user's access to nodes from the grants and modes above them. It caches directories, so it must not
// outlive the state that it reads. The rules themselves are in `model/permission.ts`.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Actor } from '../../../../model/access.ts';
import type { Grant } from '../../../../model/grant.ts';
import {
  accessByModes,
  accessInside,
  accessTo,
  canModify,
  isGrantee,
  type NodeSharing,
  noAccess,
  type OwnedNode,
  owns,
  type PathAccess,
  permits,
  strongerAccess,
  withGrant,
} from '../../../../model/permission.ts';
import { accessNamesOf, lastNamesOf } from '../access/directory-identity.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { rootIno } from '../namespace/resolve.ts';
import { standingOf, topOf } from '../namespace/tree.ts';
import { foundedFact } from '../records/records-facts.ts';
import { inodeTable, standingTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { withS3Restrictions } from '../s3/closed-directories.ts';
import { keyDirectoryOf } from '../s3/version-directories.ts';
import { homesIno } from './boundaries.ts';
import { granteeTable, grantsChangedFact, grantTable, movedByOthersTable } from './records.ts';

type OwnerRule = 'by-mode' | 'unhindered';

export class GrantResolver {
  /** Whether the rules of format level 6 apply. */
  readonly hasBoundaries: boolean;
  readonly #owners: OwnerRule;
  readonly #rows: Rows;
  readonly #actor: Actor;
  readonly #inside = new Map<string, PathAccess>();
  #passages: Map<Ino, Map<string, Ino>> | undefined;

  /** Undefined if grants cannot matter. For `owners`, see `PermissionChecker`. */
  static of(rows: Rows, actor: Actor, owners: OwnerRule = 'by-mode'): GrantResolver | undefined {
    const matters = actor.uid !== 0 && rows.get(grantsChangedFact, 'only') !== undefined;
    return matters ? new GrantResolver(rows, actor, owners) : undefined;
  }

  private constructor(rows: Rows, actor: Actor, owners: OwnerRule) {
    this.#owners = owners;
    this.#rows = rows;
    this.#actor = actor;
    this.hasBoundaries = (rows.get(foundedFact, 'only')?.level ?? 0) >= 6;
  }

  /** The access to a node by its current or last names. `endedAt`: the entry that replaced this version of it. */
  accessTo(ino: Ino, node: OwnedNode, endedAt = Infinity): PathAccess {
    const names = accessNamesOf(this.#rows, ino);
    const until = this.#existedUntil(ino, endedAt);
    const parents = names.length === 0 ? [this.#aboveTop(ino)] : names.map(({ parent }) => this.inside(parent, until));
    return parents.map((parent) => this.step(ino, node, parent, until)).reduce(strongerAccess);
  }

  /** The access to those entries of a directory that existed until the entry `endedAt`. */
  inside(directory: Ino, endedAt = Infinity): PathAccess {
    const uncached: { readonly key: string; readonly ino: Ino; readonly until: number }[] = [];
    let access: PathAccess | undefined;
    for (let [ino, until] = [directory, endedAt]; access === undefined; ) {
      const key = `${ino} ${until}`;
      access = this.#inside.get(key);
      if (access !== undefined) break;
      until = this.#existedUntil(ino, until);
      uncached.push({ key, ino, until });
      const parent =
        uncached.length > 2 * limits.directoryDepthMax ? undefined : lastNamesOf(this.#rows, ino)[0]?.parent;
      if (parent === undefined) access = this.#aboveTop(ino);
      else ino = parent;
    }
    for (const { key, ino, until } of uncached.reverse()) {
      const node = this.#rows.get(inodeTable, ino);
      access = node === undefined ? noAccess : this.stepInside(ino, node, access, until);
      this.#inside.set(key, access);
    }
    return access;
  }

  step(ino: Ino, node: OwnedNode, parent: PathAccess, until = Infinity): PathAccess {
    const shared = node.kind === 'directory' ? this.#rows.get(grantTable, ino) : undefined;
    // A former editor cannot let themselves back in, but always keeps their own home.
    const isFormer = parent.heir !== undefined && node.kind === 'directory';
    const isSelfMade = ({ id }: Grant): boolean =>
      this.#rows.get(granteeTable, id)?.some((each) => each.ino === shared?.inos[0] && each.by === this.#actor.uid) ===
      true;
    const isHome =
      isFormer && node.uid === this.#actor.uid && lastNamesOf(this.#rows, ino)[0]?.parent === homesIno(this.#rows);
    const sharing: NodeSharing = {
      grants: shared?.grants.filter((grant) => grant.since < until && !(isFormer && isSelfMade(grant))),
      former: shared?.former,
      movedMax: this.hasBoundaries ? 'view' : 'edit',
      wasMovedByOthers: parent.granted !== 'none' && this.#rows.get(movedByOthersTable, ino) !== undefined,
    };
    return accessTo(
      this.#actor,
      withS3Restrictions(this.#rows, this.#actor, node),
      sharing,
      isHome ? { ...parent, heir: undefined } : this.#aboveVersions(ino, node, parent),
    );
  }

  /** Older versions are stored outside their key's folder. Owning one counts only while the user may write there. */
  #aboveVersions(ino: Ino, node: OwnedNode, parent: PathAccess): PathAccess {
    const key = this.hasBoundaries && node.kind === 'directory' ? keyDirectoryOf(this.#rows, ino) : undefined;
    const [bucket, live] = [key?.bucket, key?.live].map((each) => each && this.#rows.get(inodeTable, each));
    if (key === undefined || !bucket || !live || owns(this.#actor, bucket)) return parent;
    const access = this.inside(key.live);
    const mayWrite = canModify(access) && permits(this.#actor, withGrant(this.#actor, live, access), 'w');
    return mayWrite ? parent : { ...parent, heir: bucket.uid };
  }

  stepInside(ino: Ino, node: OwnedNode, parent: PathAccess, until = Infinity): PathAccess {
    const access = this.step(ino, node, parent, until);
    if (this.#owners === 'unhindered' && owns(this.#actor, node)) return access;
    return accessInside(this.#actor, withS3Restrictions(this.#rows, this.#actor, node), access);
  }

  isGranted(directory: Ino): boolean {
    return this.#rows.get(grantTable, directory)?.grants.some((grant) => isGrantee(this.#actor, grant)) ?? false;
  }

  /** The entries of a directory that lead to a directory that is shared with the user. Undefined if there are none. */
  passagesOf(directory: Ino): ReadonlyMap<string, Ino> | undefined {
    this.#passages ??= this.#findPassages();
    return this.#passages.get(directory);
  }

  #findPassages(): Map<Ino, Map<string, Ino>> {
    const passages = new Map<Ino, Map<string, Ino>>();
    const rows = this.#rows;
    for (const shared of this.#actor.groups.flatMap((id) => rows.get(granteeTable, id) ?? [])) {
      if (!this.isGranted(shared.ino) || topOf(rows, shared.ino) !== rootIno) continue;
      for (const ino of selfAndAncestors(rows, shared.ino)) {
        const { parent, name } = standingOf(rows, ino);
        const known = passages.get(parent as Ino);
        passages.set(parent as Ino, (known ?? new Map()).set(name, ino));
        if (known !== undefined) break;
      }
    }
    return passages;
  }

  #existedUntil(ino: Ino, endedAt: number): number {
    return Math.min(endedAt, this.#rows.get(standingTable, ino)?.removed?.index ?? Infinity);
  }

  /** A tree that is still being built belongs to its builder. */
  #aboveTop(ino: Ino): PathAccess {
    return ino === rootIno || this.#rows.get(inodeTable, ino)?.uid === this.#actor.uid ? accessByModes : noAccess;
  }
}

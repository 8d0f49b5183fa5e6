// The user that the S3 role acts for, who is always confined to `/s3`. The role checks a key's scopes and the bucket's
// policy for each S3 key. Trackers restrict it only to whole buckets, because one S3 request also moves older versions
// and parts that are stored outside its key (docs/decisions/0179).

import type { Ino } from '../../../../base/ids.ts';
import { type Actor, type Requester, nobody, type Right, rights, type Scope } from '../../../../model/access.ts';
import { attributeJson, bucketsName, s3Attributes } from '../../../../model/s3.ts';
import { refusal } from '../context.ts';
import { settingsFact } from '../records/records-facts.ts';
import { direntTable, inodeTable, standingTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';

type S3Requester = Extract<Requester, { readonly kind: 's3' }>;

const readRights: readonly Right[] = ['read', 'list'];
const emptyScope: Scope = { ino: 0 as Ino, rights: [] };

export function bucketsIno(rows: Rows): Ino | undefined {
  const found = rows.get(direntTable, { parent: rootIno, name: bucketsName });
  return found?.kind === 'directory' ? found.ino : undefined;
}

/** `caller`: the user of the key, absent for a request without a signature. `owner` finds a user by uid. */
interface Users {
  readonly caller: Actor | undefined;
  readonly owner: (uid: number) => Actor;
}

/** Throws `permission-denied`. */
export function s3Actor(rows: Rows, requester: S3Requester, users: Users): Actor & { readonly viaS3: true } {
  return { ...userOf(rows, requester, users), viaS3: true };
}

/** Whether the request comes from an S3 role or from the lifecycle sweep. */
export function isS3(actor: Actor | undefined): boolean {
  return actor !== undefined && 'viaS3' in actor;
}

function userOf(rows: Rows, { as, bucket }: S3Requester, users: Users): Actor {
  const { caller, owner } = users;
  if (as === 'caller' && caller !== undefined) return { ...caller, scopes: widenToBuckets(rows, caller.scopes) };
  if (as === 'upkeep' && bucket === undefined) return owner(0);
  const isBucket = bucket !== undefined && rows.get(standingTable, bucket)?.parent === bucketsIno(rows);
  const inode = isBucket ? rows.get(inodeTable, bucket) : undefined;
  if (bucket === undefined || inode?.kind !== 'directory') throw refusal('not-found');
  const within = (granted: readonly Right[]): readonly Scope[] => [{ ino: bucket, rights: granted }];
  if (as === 'upkeep') return { ...owner(inode.uid), scopes: within(rights) };
  const { open, readers, writers } = Object(attributeJson(inode, s3Attributes.bucket)) as Record<string, unknown>;
  if (as === 'caller' && (open === true || rows.get(settingsFact, 'only')?.s3Public === 'on'))
    return { ...owner(nobody.uid), scopes: within(rights) };
  const includesCaller = (list: unknown): boolean =>
    Array.isArray(list) && list.some((name) => name === '*' || name === caller?.name);
  if (as === 'caller' || !(includesCaller(readers) || includesCaller(writers))) throw refusal('permission-denied');
  return {
    ...owner(inode.uid),
    name: caller?.name ?? nobody.name,
    scopes: within(includesCaller(writers) ? rights : readRights),
  };
}

function widenToBuckets(rows: Rows, scopes: readonly Scope[]): readonly Scope[] {
  const bucketsRoot = bucketsIno(rows);
  if (bucketsRoot === undefined) return [emptyScope];
  if (scopes.length === 0) return [{ ino: bucketsRoot, rights }];
  return scopes.map(({ ino, rights: granted }) => {
    const ancestors = ino === rootIno ? [bucketsRoot] : [...selfAndAncestors(rows, ino)];
    const at = ancestors.indexOf(bucketsRoot);
    const canModify = granted.includes('write') || granted.includes('remove');
    return at < 0 ? emptyScope : { ino: ancestors[at - 1] ?? bucketsRoot, rights: canModify ? rights : readRights };
  });
}

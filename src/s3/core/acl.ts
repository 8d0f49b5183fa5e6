// Maps canned ACLs to modes and back. The owner and the group may always read and write; an ACL controls only the
// access of others.

import type { NodeInfo } from '../../model/node-info.ts';
import { type BucketRecord, type CannedAcl, cannedAcls, type Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { childOf, childrenOf, type Element, textOf } from './xml.ts';

const everybody = 'http://acs.amazonaws.com/groups/global/AllUsers';
const signedIn = 'http://acs.amazonaws.com/groups/global/AuthenticatedUsers';

const others: Readonly<Record<CannedAcl, number>> = {
  private: 0,
  'authenticated-read': 4,
  'public-read': 4,
  'public-read-write': 6,
};

export function objectMode(acl: CannedAcl = 'private'): number {
  return 0o660 | others[acl];
}

/**
 * Others may always traverse it, because S3 lets them read a public object in a private bucket. New nodes get the
 * bucket's group.
 */
export function directoryMode(acl: CannedAcl = 'private'): number {
  return 0o2771 | others[acl];
}

/** `said`: the ACL that S3 recorded when it set the mode. */
export function aclOf({ mode }: Pick<NodeInfo, 'mode'>, said: CannedAcl | undefined): CannedAcl {
  if ((mode & 4) === 0) return 'private';
  if ((mode & 2) !== 0) return 'public-read-write';
  return said === 'authenticated-read' ? said : 'public-read';
}

/** Undefined when the headers name none. */
export function aclInHeaders(headers: ReadonlyMap<string, string>): CannedAcl | undefined {
  if ([...headers.keys()].some((name) => name.startsWith('x-amz-grant-')))
    throw new S3Error('AccessControlListNotSupported');
  const word = headers.get('x-amz-acl');
  if (word === undefined || word === '') return undefined;
  // The bucket's owner is in the group of its objects.
  const acl =
    word === 'bucket-owner-read' || word === 'bucket-owner-full-control'
      ? 'private'
      : cannedAcls.find((each) => each === word);
  if (acl === undefined) throw new S3Error('InvalidArgument', `The canned ACL ${word} is not supported`);
  return acl;
}

/** The canned ACL that a list of grants means. */
export function aclInXml(policy: Xml, owner: string): CannedAcl {
  const all = childrenOf(childOf(policy, 'AccessControlList'), 'Grant');
  const isOwners = (grant: Xml): boolean => textOf(childOf(grant, 'Grantee'), 'ID') === owner;
  // The owner keeps all rights, so a list that grants it fewer could not be enforced.
  if (all.some(isOwners) && !all.some((grant) => isOwners(grant) && textOf(grant, 'Permission') === 'FULL_CONTROL'))
    throw new S3Error('AccessControlListNotSupported');
  const grants = all
    .filter((grant) => !isOwners(grant))
    .map((grant) => `${textOf(childOf(grant, 'Grantee'), 'URI')} ${textOf(grant, 'Permission')}`);
  const text = [...new Set(grants)].sort().join();
  const acl = cannedAcls.find(
    (each) =>
      groupGrants(each)
        .map((grant) => grant.join(' '))
        .join() === text,
  );
  if (acl === undefined) throw new S3Error('AccessControlListNotSupported');
  return acl;
}

export function toAclXml(acl: CannedAcl, owner: string): Element {
  const grantee = (type: string): string =>
    `Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="${type}"`;
  const grants = groupGrants(acl).map(
    ([uri, permission]): Element => [
      'Grant',
      [
        [grantee('Group'), [['URI', uri]]],
        ['Permission', permission],
      ],
    ],
  );
  const own: Element = ['Grant', [person(grantee('CanonicalUser'), owner), ['Permission', 'FULL_CONTROL']]];
  return ['AccessControlPolicy', [person('Owner', owner), ['AccessControlList', [...grants, own]]]];
}

export function person(element: string, name: string): Element {
  return [
    element,
    [
      ['ID', name],
      ['DisplayName', name],
    ],
  ];
}

export const publicBlocks = [
  'BlockPublicAcls',
  'IgnorePublicAcls',
  'BlockPublicPolicy',
  'RestrictPublicBuckets',
] as const;

export function blocks({ publicBlock }: BucketRecord, what: (typeof publicBlocks)[number]): boolean {
  return textOf(publicBlock, what)?.toLowerCase() === 'true';
}

export function mustAllowAcl(bucket: BucketRecord, acl: CannedAcl | undefined): void {
  if (acl !== undefined && acl !== 'private' && blocks(bucket, 'BlockPublicAcls'))
    throw new S3Error('AccessDenied', 'The bucket blocks public ACLs');
}

function groupGrants(acl: CannedAcl): readonly (readonly [string, string])[] {
  if (acl === 'private') return [];
  return acl === 'public-read-write'
    ? [
        [everybody, 'READ'],
        [everybody, 'WRITE'],
      ]
    : [[acl === 'public-read' ? everybody : signedIn, 'READ']];
}

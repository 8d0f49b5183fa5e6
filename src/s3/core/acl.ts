// Maps canned ACLs to modes and back. The owner and the group may always read and write; an ACL controls only the
// access of others.

import type { NodeInfo } from '../../model/node-info.ts';
import { type BucketRecord, type CannedAcl, cannedAcls, ownerships, type Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { childOf, childrenOf, type Element, textOf } from './xml.ts';

const allUsers = 'http://acs.amazonaws.com/groups/global/AllUsers';
const authenticatedUsers = 'http://acs.amazonaws.com/groups/global/AuthenticatedUsers';

const otherBits: Readonly<Record<CannedAcl, number>> = {
  private: 0,
  'authenticated-read': 4,
  'public-read': 4,
  'public-read-write': 6,
};

export function objectMode(acl: CannedAcl = 'private'): number {
  return 0o660 | otherBits[acl];
}

/**
 * Others may always traverse it, because S3 lets them read a public object in a private bucket. New nodes get the
 * bucket's group.
 */
export function directoryMode(acl: CannedAcl = 'private'): number {
  return 0o2771 | otherBits[acl];
}

/** `recorded`: the ACL that S3 recorded when it set the mode. */
export function aclOf({ mode }: Pick<NodeInfo, 'mode'>, recorded: CannedAcl | undefined): CannedAcl {
  if ((mode & 4) === 0) return 'private';
  if ((mode & 2) !== 0) return 'public-read-write';
  return recorded === 'authenticated-read' ? recorded : 'public-read';
}

/** Undefined when the headers name none. */
export function aclFromHeaders(headers: ReadonlyMap<string, string>): CannedAcl | undefined {
  if ([...headers.keys()].some((name) => name.startsWith('x-amz-grant-')))
    throw new S3Error('AccessControlListNotSupported');
  const value = headers.get('x-amz-acl');
  if (value === undefined || value === '') return undefined;
  // The bucket's owner is in the group of its objects.
  const acl =
    value === 'bucket-owner-read' || value === 'bucket-owner-full-control'
      ? 'private'
      : cannedAcls.find((each) => each === value);
  if (acl === undefined) throw new S3Error('InvalidArgument', `The canned ACL ${value} is not supported`);
  return acl;
}

/** The canned ACL that a list of grants means. */
export function aclFromXml(policy: Xml, owner: string): CannedAcl {
  const all = childrenOf(childOf(policy, 'AccessControlList'), 'Grant');
  const isOwnerGrant = (grant: Xml): boolean => textOf(childOf(grant, 'Grantee'), 'ID') === owner;
  // The owner keeps all rights, so a list that grants it fewer could not be enforced.
  if (
    all.some(isOwnerGrant) &&
    !all.some((grant) => isOwnerGrant(grant) && textOf(grant, 'Permission') === 'FULL_CONTROL')
  )
    throw new S3Error('AccessControlListNotSupported');
  const grants = all
    .filter((grant) => !isOwnerGrant(grant))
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
  const ownerGrant: Element = ['Grant', [userElement(grantee('CanonicalUser'), owner), ['Permission', 'FULL_CONTROL']]];
  return ['AccessControlPolicy', [userElement('Owner', owner), ['AccessControlList', [...grants, ownerGrant]]]];
}

export function userElement(element: string, name: string): Element {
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

export function hasPublicBlock({ publicBlock }: BucketRecord, setting: (typeof publicBlocks)[number]): boolean {
  return textOf(publicBlock, setting)?.toLowerCase() === 'true';
}

export function mustAllowAcl(bucket: BucketRecord, acl: CannedAcl | undefined): void {
  if (acl === undefined || acl === 'private') return;
  if (bucket.ownership === 'BucketOwnerEnforced')
    throw new S3Error('AccessControlListNotSupported', 'The bucket does not allow ACLs. Use a bucket policy');
  if (hasPublicBlock(bucket, 'BlockPublicAcls')) throw new S3Error('AccessDenied', 'The bucket blocks public ACLs');
}

export function parseOwnership(text: string | undefined, bucketAcl: CannedAcl = 'private'): BucketRecord['ownership'] {
  const ownership = ownerships.find((each) => each === text);
  if (ownership !== text)
    throw new S3Error('InvalidArgument', `The object ownership must be one of ${ownerships.join(', ')}`);
  if (ownership === 'BucketOwnerEnforced' && bucketAcl !== 'private')
    throw new S3Error('InvalidBucketAclWithObjectOwnership');
  return ownership;
}

function groupGrants(acl: CannedAcl): readonly (readonly [string, string])[] {
  if (acl === 'private') return [];
  return acl === 'public-read-write'
    ? [
        [allUsers, 'READ'],
        [allUsers, 'WRITE'],
      ]
    : [[acl === 'public-read' ? allUsers : authenticatedUsers, 'READ']];
}

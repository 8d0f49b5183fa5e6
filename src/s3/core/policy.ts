// Bucket policies: statements that allow everybody, or named users, to use objects of the bucket or below a prefix. Any other policy is refused with the
// part that is not understood, never passed over.

import { userNameForm } from '../../model/access.ts';
import { S3Error } from './errors.ts';

const bucketActions = ['ListBucket', 'ListBucketVersions', 'ListBucketMultipartUploads', 'GetBucketLocation'] as const;
const readActions = [
  'GetObject',
  'GetObjectVersion',
  'GetObjectTagging',
  'GetObjectAttributes',
  'ListMultipartUploadParts',
] as const;
const writeActions = [
  'PutObject',
  'PutObjectTagging',
  'DeleteObjectTagging',
  'DeleteObject',
  'DeleteObjectVersion',
  'AbortMultipartUpload',
] as const;
const actions = [...bucketActions, ...readActions, ...writeActions];

export type Action = (typeof actions)[number];

export interface Grant {
  /** Names of users, or `*`. */
  readonly users: readonly string[];
  readonly actions: readonly Action[];
  readonly onBucket: boolean;
  /** Keys; one that ends with `*` is a prefix. */
  readonly keys: readonly string[];
}

/** Throws `MalformedPolicy`. */
export function readPolicy(text: string, bucket: string): readonly Grant[] {
  const { Statement } = fieldsOf(parse(text), ['Version', 'Id', 'Statement']);
  const statements = Array.isArray(Statement) ? Statement : [Statement];
  if (statements.length === 0) throw refusal('The policy has no statement');
  return statements.map((statement): Grant => {
    const { Effect, Principal, Action, Resource } = fieldsOf(statement, [
      'Sid',
      'Effect',
      'Principal',
      'Action',
      'Resource',
    ]);
    if (Effect !== 'Allow')
      throw refusal('Only "Effect": "Allow" is supported: without a policy, only the owner and the group have access');
    const resources = textsIn(Resource, 'Resource').map((each) => resourceOf(each, bucket));
    return {
      users: Principal === '*' ? ['*'] : textsIn(fieldsOf(Principal, ['AWS'])['AWS'], 'Principal').map(userOf),
      actions: textsIn(Action, 'Action').flatMap(actionsOf),
      onBucket: resources.includes(undefined),
      keys: resources.filter((each) => each !== undefined),
    };
  });
}

/** A policy that does not read any more, as after the bucket was renamed, allows nothing. */
export function grantsOf(policy: string | undefined, bucket: string): readonly Grant[] {
  try {
    return policy === undefined ? [] : readPolicy(policy, bucket);
  } catch (error) {
    if (error instanceof S3Error) return [];
    throw error;
  }
}

/** `user` is undefined for a request without a signature. */
export function allows(
  grants: readonly Grant[],
  { user, action, key }: { readonly user: string | undefined; readonly action: Action; readonly key: string },
): boolean {
  const reaches = ({ onBucket, keys }: Grant): boolean =>
    bucketActions.some((each) => each === action)
      ? onBucket
      : keys.some((each) => (each.endsWith('*') ? key.startsWith(each.slice(0, -1)) : key === each));
  return grants.some(
    (grant) =>
      grant.users.some((each) => each === '*' || each === user) && grant.actions.includes(action) && reaches(grant),
  );
}

export function isPublic({ users }: Grant): boolean {
  return users.includes('*');
}

/** For the record of the bucket, by which trackers bound the policy. */
export function usersOf(grants: readonly Grant[]): {
  readonly readers: readonly string[];
  readonly writers: readonly string[];
} {
  const writing = grants.filter((grant) => writeActions.some((action) => grant.actions.includes(action)));
  const named = (some: readonly Grant[]): readonly string[] => [...new Set(some.flatMap(({ users }) => users))];
  return { readers: named(grants), writers: named(writing) };
}

function userOf(principal: string): string {
  const name = principal.replace(/^arn:aws:iam::[^:]*:(?:user\/)?/, '');
  // `arn:aws:iam::ACCOUNT:root` names an account, and not the user root.
  if (name !== '*' && (!userNameForm.test(name) || principal.endsWith(':root')))
    throw refusal(`The principal ${principal} is not "*" or arn:aws:iam:::user/NAME`);
  return name;
}

function actionsOf(pattern: string): readonly Action[] {
  const wanted = pattern === '*' ? '*' : (/^s3:(.*)$/.exec(pattern.toLowerCase())?.[1] ?? '');
  const found = actions.filter((action) =>
    wanted.endsWith('*') ? action.toLowerCase().startsWith(wanted.slice(0, -1)) : action.toLowerCase() === wanted,
  );
  if (found.length === 0) throw refusal(`The action ${pattern} is not supported. These are: ${actions.join(', ')}`);
  return found;
}

/** Undefined stands for the bucket itself. */
function resourceOf(resource: string, bucket: string): string | undefined {
  const [, name, key] = /^arn:aws:s3:::([^/]+)(?:\/([^*?$]*\*?))?$/.exec(resource) ?? [];
  if (name !== bucket && name !== '*')
    throw refusal(`The resource ${resource} is not this bucket, a key in it, or a prefix with * at its end`);
  return key;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw refusal('The policy is not JSON');
  }
}

function fieldsOf(value: unknown, known: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw refusal(`An object with ${known.join(', ')} is missing`);
  const other = Object.keys(value).find((name) => !known.includes(name));
  if (other !== undefined) throw refusal(`${other} is not supported in a policy`);
  return value as Readonly<Record<string, unknown>>;
}

function textsIn(value: unknown, name: string): readonly string[] {
  const list: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (list.length === 0 || !list.every((each) => typeof each === 'string'))
    throw refusal(`${name} is a text, or a list of texts`);
  return list;
}

function refusal(message: string): S3Error {
  return new S3Error('MalformedPolicy', message);
}

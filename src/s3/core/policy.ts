// Bucket policies for S3 requests: validates a new policy, and evaluates a stored one. `model/bucket-policy` has the syntax.

import {
  type Action,
  isBucketAction,
  listActions,
  settingNames,
  versionForms,
  writeActions,
} from '../../model/bucket-policy/actions.ts';
import type { RequestContext } from '../../model/bucket-policy/conditions.ts';
import {
  applies,
  denyLevel,
  type Effect,
  isDeny,
  parsePolicy,
  type Statement,
  storedStatements,
} from '../../model/bucket-policy/statements.ts';
import { PolicyError } from '../../model/bucket-policy/syntax.ts';
import { matches } from '../../model/bucket-policy/wildcards.ts';
import { limits } from '../../base/limits.ts';
import { S3Error } from './errors.ts';
import { copySourceOf, parseNonNegativeInteger, type S3Request } from './request.ts';

/** For a new policy. Throws `MalformedPolicy`. */
export function readPolicy(text: string, bucket: string, level: number): readonly Statement[] {
  try {
    const statements = parsePolicy(text);
    for (const statement of statements) validateStatement(statement, bucket, level);
    return statements;
  } catch (error) {
    throw error instanceof PolicyError ? new S3Error('MalformedPolicy', error.message) : error;
  }
}

/** After a bucket is renamed, its policy names another bucket: it allows nothing, and still denies. */
export function statementsOf(policy: string | undefined, bucket: string): readonly Statement[] {
  return storedStatements(policy).filter((each) => isDeny(each) || each.buckets.every((name) => matches(name, bucket)));
}

/** Undefined if no statement applies; the modes then decide. */
export function evaluate(
  statements: readonly Statement[],
  request: { readonly action: Action; readonly key: string; readonly context: RequestContext },
): Effect | undefined {
  const versionForm = request.context['s3:VersionId'] === undefined ? undefined : versionForms[request.action];
  const applicable = statements.filter(
    (each) =>
      applies(each, request) || (versionForm !== undefined && applies(each, { ...request, action: versionForm })),
  );
  return applicable.some(isDeny) ? 'Deny' : applicable[0]?.effect;
}

export function isPublic({ effect, users }: Statement): boolean {
  return effect === 'Allow' && users.includes('*');
}

/** Stored in the bucket's record, which trackers use to limit what an Allow can grant. */
export function usersOf(statements: readonly Statement[]): {
  readonly readers: readonly string[];
  readonly writers: readonly string[];
} {
  const allowing = statements.filter((each) => !isDeny(each));
  const writing = allowing.filter(({ actions }) => writeActions.some((action) => actions.has(action)));
  const distinctUsers = (subset: readonly Statement[]): readonly string[] => [
    ...new Set(subset.flatMap(({ users }) => users)),
  ];
  return { readers: distinctUsers(allowing), writers: distinctUsers(writing) };
}

/** The action of a request that reads or changes a bucket's setting, or deletes the bucket. */
export function settingActionOf({ method, key, query }: S3Request): Action | undefined {
  if (key !== '') return undefined;
  const name = Object.entries(settingNames).find(([parameter]) => query.has(parameter))?.[1];
  if (method === 'DELETE' && (name === undefined || name === 'BucketPolicy')) return `Delete${name ?? 'Bucket'}`;
  return name && (method === 'GET' ? `Get${name}` : `Put${name}`);
}

export interface PolicyRequester {
  readonly user: string | undefined;
  readonly origin: string;
  readonly address: string;
}

export function contextOf(
  request: S3Request,
  { user, origin, address }: PolicyRequester,
  action: Action | undefined,
): RequestContext {
  const { headers, query } = request;
  const source = copySourceOf(request);
  // The parts of an upload and its completion do not repeat the headers that were evaluated when it was created.
  const atCreation = (name: string): string | undefined | null => (query.has('uploadId') ? null : headers.get(name));
  const listing = {
    's3:prefix': query.get('prefix') ?? '',
    's3:delimiter': query.get('delimiter'),
    's3:max-keys': String(parseNonNegativeInteger(query.get('max-keys'), 'max-keys') ?? limits.s3PageMax),
  };
  return {
    'aws:username': user,
    'aws:SecureTransport': String(origin.startsWith('https:')),
    'aws:SourceIp': address,
    'aws:Referer': headers.get('referer'),
    'aws:UserAgent': headers.get('user-agent'),
    's3:x-amz-acl': atCreation('x-amz-acl'),
    's3:x-amz-server-side-encryption': atCreation('x-amz-server-side-encryption'),
    's3:x-amz-storage-class': atCreation('x-amz-storage-class'),
    's3:x-amz-metadata-directive': atCreation('x-amz-metadata-directive'),
    's3:x-amz-copy-source': source && `${source.bucket}/${source.key}`,
    ...(listActions.some((each) => each === action) ? listing : {}),
  };
}

function validateStatement(statement: Statement, bucket: string, level: number): void {
  const { buckets, actions, onBucket, keyPatterns, exceptKeys } = statement;
  const other = buckets.find((name) => !matches(name, bucket));
  if (other !== undefined)
    throw new PolicyError(`The resource arn:aws:s3:::${other} does not match the bucket ${bucket}`);
  if (!isDeny(statement)) return;
  if (level < denyLevel)
    throw new PolicyError(
      `Deny requires format level ${denyLevel}. Run: offshore config set format-level ${denyLevel}`,
    );
  if (![...actions].some((action) => (isBucketAction(action) ? onBucket : exceptKeys || keyPatterns.length > 0)))
    throw new PolicyError(
      `The actions of a Deny do not apply to its resources. Use arn:aws:s3:::${bucket}/* for objects and arn:aws:s3:::${bucket} for the bucket`,
    );
}

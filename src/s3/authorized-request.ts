// A request that is authorized for a bucket: as its own user, as `nobody`, or as the owner through the bucket policy.
// Every operation on a bucket or key starts here and declares the access that it needs, so that it is refused before
// the body is sent. Trackers check the modes again on every read and change.

import { sleep } from '../async/sleep.ts';
import type { ErrorCodeName } from '../base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { randomId } from '../base/random-id.ts';
import { randomInt } from '../base/rng.ts';
import type { RemoteFile } from '../client/remote-files.ts';
import type { Action } from '../model/bucket-policy/actions.ts';
import { type Effect, isDeny } from '../model/bucket-policy/statements.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { Outcome } from '../model/operation.ts';
import { type AccessMode, owns, permits, type User } from '../model/permission.ts';
import { type BucketRecord, type CannedAcl, isBucketName } from '../model/s3.ts';
import { bucketRecordOf, objectRecordOf, type S3Place, type S3PlacesQuery } from '../protocol/s3-api.ts';
import { type S3Call, clientFor } from './call.ts';
import type { KeyLookup, S3Client } from './cluster.ts';
import { hasPublicBlock } from './core/acl.ts';
import type { KeyChange } from './core/changes.ts';
import { S3Error } from './core/errors.ts';
import { keyAllows, type RequiredRight, type PathScope } from './core/key-rights.ts';
import { type KeyState, keyStateOf, levelOf, type ObjectVersion, findVersion } from './core/key-state.ts';
import { isFolderMarker, namesOf, pathIn } from './core/keys.ts';
import { contextOf, evaluate, isPublic, settingActionOf, statementsOf } from './core/policy.ts';
import type { S3Request } from './core/request.ts';
import { isDeleteMarker, versionIdOf } from './core/versions.ts';
import { mustAllowSession } from './sessions.ts';

export interface RequiredAccess {
  /** Bucket and key default to the values in the request. */
  readonly bucket?: string;
  readonly key?: string;
  readonly version?: string | undefined;
  /** For a listing: the scopes must cover this prefix. */
  readonly prefix?: string;
  /** The right that the signing key needs. */
  readonly right: RequiredRight;
  /**
   * The access that the user needs. `member`: the bucket's owner or group. `grantee`: also a user with a grant on the
   * bucket or on the key's path. `object`: the operation checks the object's own mode.
   */
  readonly need: 'list' | 'write' | 'object' | 'grantee' | 'member' | 'owner';
  /** The request's action in a policy. For bucket settings it is derived from the request. */
  readonly action?: Action;
  /** Further actions that the request's headers imply. */
  readonly impliedActions?: readonly Action[];
  /** The request is going to read the bytes of the current object. */
  readonly opensContent?: boolean;
}

export const conflicts: readonly ErrorCodeName[] = [
  'exists',
  'precondition-failed',
  'not-found',
  'not-a-directory',
  'is-a-directory',
  'not-a-file',
  'not-empty',
  'no-attribute',
  'symlink-in-path',
];

/** Whatever the policy denies, the bucket's owner can repair it. */
const policyActions: readonly (Action | undefined)[] = ['GetBucketPolicy', 'PutBucketPolicy', 'DeleteBucketPolicy'];

/** An Allow only adds access: where the owner's modes refuse the request, it runs as the caller. */
export async function authorize(call: S3Call, access: RequiredAccess): Promise<AuthorizedRequest> {
  return (await authorizeIdentities(call, access, 'first'))[0];
}

/**
 * `all`: as the owner if the policy allows that, and as the caller if the modes do. Each may see directories that the
 * other does not.
 */
export async function authorizeIdentities(
  call: S3Call,
  access: RequiredAccess,
  extent: 'first' | 'all',
): Promise<readonly [AuthorizedRequest, ...AuthorizedRequest[]]> {
  const { request, ticket, cluster, signal } = call;
  const { bucket = request.bucket, key = request.key, version } = access;
  if (!isBucketName(bucket)) throw new S3Error('InvalidBucketName');
  if (key !== '') namesOf(key);
  if (ticket?.session !== undefined)
    mustAllowSession(call, {
      actions: actionsOf(request, access),
      resource: key ? `${bucket}/${key}` : bucket,
      version,
    });
  const checkScopes = (scopes: readonly PathScope[]): void => {
    if (scopes.length > 0 && !keyAllows(scopes, access.right, `${pathIn(bucket)}/${access.prefix ?? key}`))
      throw new S3Error('AccessDenied', 'The scope of the access key does not allow this operation');
  };
  const query = {
    bucket,
    key: key === '' ? undefined : key,
    version,
    denials: 'obeyed',
    open: access.opensContent === true || undefined,
  } as const;
  const callerClient = ticket && clientFor(call, { as: 'caller' });
  let first: KeyLookup;
  try {
    first = await (callerClient?.lookUp(query, signal) ?? cluster.bucket(bucket, signal));
  } catch (error) {
    if (!isOffshoreError(error, 'not-found')) throw error;
    // A scoped key must not learn which buckets exist outside its directories.
    checkScopes(ticket?.scopes ?? []);
    throw new S3Error('NoSuchBucket');
  }
  const scopes = first.scopes ?? ticket?.scopes ?? [];
  checkScopes(scopes);
  const settings = bucketRecordOf(first.bucket);
  const expected = request.headers.get(
    access.bucket === undefined ? 'x-amz-expected-bucket-owner' : 'x-amz-source-expected-bucket-owner',
  );
  if (expected !== undefined && expected !== (await cluster.userName(first.bucket.uid, signal)))
    throw new S3Error('AccessDenied', `The bucket ${bucket} does not belong to the expected owner`);
  const isOwner = ticket !== undefined && owns(ticket.user, first.bucket);
  const { byPolicy, listsByPolicy } =
    settings.policy === undefined ? noPolicy : applyPolicy(call, { ...access, bucket, key }, { settings, isOwner });
  const authorizations: AuthorizedRequest[] = [];
  for (const as of ['owner', 'caller'] as const) {
    if (as === 'owner' ? !byPolicy : callerClient === undefined && settings.open !== true && !first.allOpen) continue;
    const client =
      as === 'caller' && callerClient !== undefined ? callerClient : clientFor(call, { as, bucket: first.bucket.ino });
    const place = client === callerClient ? first : await orNoSuchBucket(client.lookUp(query, signal));
    const authorized =
      place.user &&
      new AuthorizedRequest(call, { query, scopes, isOwner, listsByPolicy, client, place, byPolicy: as === 'owner' });
    if (authorized?.hasAccess(access.need) !== true) continue;
    authorizations.push(authorized);
    if (extent === 'first' && (!byPolicy || canAccessVersion(authorized, access))) return [authorized];
  }
  const [best, ...others] = authorizations;
  if (best === undefined) throw new S3Error('AccessDenied');
  return [best, ...others];
}

/** False when the mode of the object refuses the request, or when the caller may not learn that the object is missing. */
function canAccessVersion(authorized: AuthorizedRequest, { need, right }: RequiredAccess): boolean {
  try {
    if (authorized.state.key !== '' && (need === 'object' || need === 'grantee' || need === 'member'))
      authorized.mustVersion(right === 'read' ? 'r' : 'w');
    return true;
  } catch (error) {
    if (error instanceof S3Error) return error.code !== 'AccessDenied';
    throw error;
  }
}

function actionsOf(request: S3Request, access: RequiredAccess): readonly (Action | undefined)[] {
  const { action = settingActionOf(request), impliedActions = [] } = access;
  return [action, ...impliedActions, ...(bypassesGovernance(request) ? (['BypassGovernanceRetention'] as const) : [])];
}

export function bypassesGovernance({ headers }: S3Request): boolean {
  return headers.get('x-amz-bypass-governance-retention')?.toLowerCase() === 'true';
}

const noPolicy = { byPolicy: false, listsByPolicy: undefined } as const;

/** Throws when the policy denies the request. */
function applyPolicy(
  { request, ticket, http }: S3Call,
  access: RequiredAccess & { readonly bucket: string; readonly key: string },
  { settings, isOwner }: { readonly settings: BucketRecord; readonly isOwner: boolean },
): Pick<Authorization, 'byPolicy' | 'listsByPolicy'> {
  const { bucket, key, version, action = settingActionOf(request), impliedActions = [] } = access;
  const statements = statementsOf(settings.policy, bucket).filter((each) =>
    isDeny(each) ? true : !isOwner && !(isPublic(each) && hasPublicBlock(settings, 'RestrictPublicBuckets')),
  );
  if (statements.length === 0 || (isOwner && policyActions.includes(action))) return noPolicy;
  if (action === undefined) {
    // A batch of keys cannot be evaluated as one request; its caller then authorizes each key.
    if (statements.some(isDeny)) throw new S3Error('AccessDenied');
    return noPolicy;
  }
  const requester = { user: ticket?.user.name, origin: http.origin, address: http.address };
  const context = { ...contextOf(request, requester, action), 's3:VersionId': version };
  const effectOf = (candidate: Action): Effect | undefined => evaluate(statements, { action: candidate, key, context });
  const needed = [action, ...impliedActions];
  const denied = actionsOf(request, access).find((each) => each !== undefined && effectOf(each) === 'Deny');
  if (denied !== undefined) throw new S3Error('AccessDenied', `The bucket policy denies s3:${denied}`);
  return {
    byPolicy: needed.every((each) => effectOf(each) === 'Allow'),
    listsByPolicy: evaluate(statements, { action: 'ListBucket', key, context: { ...context, 's3:prefix': key } }),
  };
}

interface Authorization {
  readonly client: S3Client;
  readonly query: S3PlacesQuery;
  readonly place: KeyLookup;
  readonly scopes: readonly PathScope[];
  readonly isOwner: boolean;
  readonly byPolicy: boolean;
  /** The policy's effect on a listing with the key as its prefix. */
  readonly listsByPolicy: Effect | undefined;
}

export class AuthorizedRequest {
  readonly client: S3Client;
  /** The caller owns the bucket, or is root. */
  readonly isOwner: boolean;
  readonly storageClass: string;
  /** The user against whom modes are checked. */
  readonly user: User;
  /** As of the last lookup. */
  state: KeyState;
  readonly #call: S3Call;
  readonly #authorization: Authorization;

  constructor(call: S3Call, authorization: Authorization) {
    if (authorization.place.user === undefined) throw new S3Error('AccessDenied');
    this.#call = call;
    this.#authorization = authorization;
    this.client = authorization.client;
    this.isOwner = authorization.isOwner;
    this.storageClass = authorization.place.storageClass;
    this.user = authorization.place.user;
    this.state = this.#stateOf(authorization.place);
  }

  get settings(): BucketRecord {
    return this.state.settings;
  }

  /** The current object, if the first lookup opened it. */
  openedFile(version: ObjectVersion): RemoteFile | undefined {
    const { content, way } = this.#authorization.place;
    const isOpened = content !== undefined && way.includes(version.node) && version === this.state.current;
    return isOpened ? this.client.files.fileOf(version.path, { node: version.node, content }) : undefined;
  }

  /** Whether the request runs as its caller, with a key that is not limited. */
  get isUnlimited(): boolean {
    return !this.#authorization.byPolicy && this.#authorization.scopes.length === 0;
  }

  get level(): number {
    return levelOf(this.#authorization.place);
  }

  /** Whether the scopes of the caller's access key grant `right` on a key of this bucket. */
  keyAllows(right: RequiredRight, key = this.state.key): boolean {
    return keyAllows(this.#authorization.scopes, right, `${pathIn(this.state.bucket)}/${key}`);
  }

  hasAccess(need: RequiredAccess['need']): boolean {
    const { bucket } = this.state.place;
    if (need === 'object') return true;
    if (need === 'owner') return this.isOwner;
    if (need === 'member') return this.isOwner || this.#authorization.byPolicy || this.user.groups.includes(bucket.gid);
    if (need === 'grantee') return this.hasAccess('member') || this.#isGranted();
    // If only a directory in the bucket is shared, the trackers check the prefix.
    if (need === 'list') return bucket.grant === 'traverse' || this.modeAllows(bucket, 'rx', this.settings.acl);
    return this.modeAllows(this.#directories().at(-1) ?? bucket, 'wx', this.settings.acl);
  }

  /** For a writer of the key: false if only a grant on an inner directory admits them, which covers no older versions. */
  mayChangeOlderVersions(): boolean {
    const directories = this.#directories().map(({ grant: _grant, ...node }) => node);
    return (
      this.state.place.bucket.grant === 'edit' ||
      directories.every((each, at) =>
        this.modeAllows(each, at < directories.length - 1 ? 'x' : 'wx', this.settings.acl),
      )
    );
  }

  /** Checks the mode. Its bits for others apply only as far as the S3 settings allow. */
  modeAllows(node: NodeInfo, need: AccessMode, acl: CannedAcl | undefined): boolean {
    const isPublicBlocked =
      hasPublicBlock(this.settings, 'IgnorePublicAcls') ||
      this.settings.ownership === 'BucketOwnerEnforced' ||
      (this.#call.ticket === undefined && acl === 'authenticated-read');
    return permits(this.user, isPublicBlocked ? { ...node, mode: node.mode & ~0o6 } : node, need);
  }

  /**
   * The version that the request names, or the newest one. A caller that may not list the bucket gets AccessDenied for
   * a missing object.
   */
  mustVersion(need: 'r' | 'w', state = this.state): ObjectVersion {
    const id = this.#authorization.query.version;
    const version = id === undefined ? (state.current ?? state.older[0]) : findVersion(state, id);
    const isMarker = version !== undefined && isDeleteMarker(version.name);
    if (version === undefined || isMarker || (id === undefined && version !== state.current)) {
      const { listsByPolicy, byPolicy } = this.#authorization;
      const mayList = state.place.bucket.grant === 'traverse' ? this.#isGranted() : this.hasAccess('list');
      if (listsByPolicy === undefined ? byPolicy || !mayList : listsByPolicy === 'Deny')
        throw new S3Error('AccessDenied');
      if (!isMarker)
        throw new S3Error(id === undefined ? 'NoSuchKey' : 'NoSuchVersion', undefined, {
          'x-amz-delete-marker': 'false',
        });
      throw new S3Error(id === undefined ? 'NoSuchKey' : 'MethodNotAllowed', undefined, {
        'x-amz-delete-marker': 'true',
        'x-amz-version-id': versionIdOf(version.name),
      });
    }
    if (!this.modeAllows(version.node, need, isFolderMarker(state.key) ? this.settings.acl : version.record.acl))
      throw new S3Error('AccessDenied');
    return version;
  }

  async refresh(): Promise<KeyState> {
    const place = await orNoSuchBucket(this.client.lookUp(this.#authorization.query, this.#call.signal));
    if (place.bucket.ino !== this.#authorization.place.bucket.ino) throw new S3Error('NoSuchBucket');
    if (place.user === undefined) throw new S3Error('AccessDenied');
    this.state = this.#stateOf(place);
    return this.state;
  }

  /**
   * Commits the change that `plan` builds from the key's current state, and plans again after a conflict. Only
   * `reupload` is returned as a failed outcome.
   */
  async commit(
    plan: (state: KeyState, random: string) => KeyChange | Promise<KeyChange>,
  ): Promise<{ readonly change: KeyChange; readonly outcome: Outcome | undefined }> {
    const { keyMutexes, clock, rng, signal, id } = this.#call;
    const attempt = async (
      state: KeyState,
    ): Promise<{ readonly change: KeyChange; readonly outcome: Outcome | undefined } | undefined> => {
      const change = await plan(state, randomId(rng));
      const { operations } = change;
      const [outcome] =
        operations.length === 0
          ? []
          : await this.client.files.run([{ kind: 'together', operations }], { signal, operationId: id });
      if (outcome === undefined || outcome.ok || outcome.code === 'reupload')
        return change.isPartial ? undefined : { change, outcome };
      if (!conflicts.includes(outcome.code)) throw new OffshoreError(outcome.code, outcome.details);
      return undefined;
    };
    return (
      (await attempt(this.state)) ??
      keyMutexes.run(`${this.state.bucket}/${this.state.key}`, signal, async () => {
        for (let tries = 0; tries < limits.s3AttemptsMax; tries += 1) {
          if (tries > 1) await sleep(randomInt(rng, 0, 5 * tries), clock, signal);
          const done = await attempt(await this.refresh());
          if (done !== undefined) return done;
        }
        throw new S3Error('OperationAborted');
      })
    );
  }

  #isGranted(): boolean {
    const { bucket, way } = this.state.place;
    return [bucket, ...way].some(({ grant }) => grant !== undefined && grant !== 'traverse');
  }

  /** The bucket, and the existing directories above the key. */
  #directories(): readonly NodeInfo[] {
    const { key, place } = this.state;
    const ancestors = key === '' ? [] : place.way.slice(0, namesOf(key).length - 1);
    return [place.bucket, ...ancestors.filter(({ kind }) => kind === 'directory')];
  }

  #stateOf(place: S3Place): KeyState {
    const { bucket, key = '' } = this.#authorization.query;
    const base = { bucket, key, place, settings: bucketRecordOf(place.bucket) };
    return key === '' ? { ...base, current: undefined, older: [] } : keyStateOf(base, objectRecordOf);
  }
}

export async function orNoSuchBucket<Value>(read: Promise<Value>): Promise<Value> {
  try {
    return await read;
  } catch (error) {
    throw isOffshoreError(error, 'not-found') ? new S3Error('NoSuchBucket') : error;
  }
}

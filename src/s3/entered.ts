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
import { type Need, owns, permits, type User } from '../model/permission.ts';
import { type BucketRecord, type CannedAcl, isBucketName } from '../model/s3.ts';
import { bucketRecordOf, objectRecordOf, type S3Place, type S3PlacesQuery } from '../protocol/s3-api.ts';
import { type Call, clientFor } from './call.ts';
import type { FoundPlace, S3Client } from './cluster.ts';
import { blocks } from './core/acl.ts';
import type { Change } from './core/changes.ts';
import { S3Error } from './core/errors.ts';
import { keyAllows, type Needed, type PathScope } from './core/key-rights.ts';
import { type KeyState, keyStateOf, levelOf, type Version, versionWith } from './core/key-state.ts';
import { isMarker, namesOf, pathIn } from './core/keys.ts';
import { contextOf, evaluate, isPublic, settingActionOf, statementsOf } from './core/policy.ts';
import { isDeleteMarker, versionIdOf } from './core/versions.ts';

export interface Wish {
  /** Bucket and key default to the values in the request. */
  readonly bucket?: string;
  readonly key?: string;
  readonly version?: string | undefined;
  /** For a listing: the scopes must cover this prefix. */
  readonly prefix?: string;
  /** The right that the signing key needs. */
  readonly right: Needed;
  /**
   * The access that the user needs. `member`: the bucket's owner or group. `object`: the operation checks the object's
   * own mode.
   */
  readonly need: 'list' | 'write' | 'object' | 'member' | 'owner';
  /** The request's action in a policy. For bucket settings it is derived from the request. */
  readonly action?: Action;
  /** Further actions that the request's headers imply. */
  readonly also?: readonly Action[];
  /** The request is going to read the bytes of the current object. */
  readonly opens?: boolean;
}

const conflicts: readonly ErrorCodeName[] = [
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
export async function enter(call: Call, wish: Wish): Promise<Entered> {
  return (await enterWays(call, wish, 'first'))[0];
}

/**
 * `all`: as the owner if the policy allows that, and as the caller if the modes do. Each may see directories that the
 * other does not.
 */
export async function enterWays(
  call: Call,
  wish: Wish,
  wanted: 'first' | 'all',
): Promise<readonly [Entered, ...Entered[]]> {
  const { request, ticket, cluster, signal } = call;
  const { bucket = request.bucket, key = request.key, version } = wish;
  if (!isBucketName(bucket)) throw new S3Error('InvalidBucketName');
  if (key !== '') namesOf(key);
  const checkScopes = (scopes: readonly PathScope[]): void => {
    if (scopes.length > 0 && !keyAllows(scopes, wish.right, `${pathIn(bucket)}/${wish.prefix ?? key}`))
      throw new S3Error('AccessDenied', 'The scope of the access key does not allow this operation');
  };
  const query = {
    bucket,
    key: key === '' ? undefined : key,
    version,
    denials: 'obeyed',
    open: wish.opens === true || undefined,
  } as const;
  const own = ticket && clientFor(call, { as: 'caller' });
  let first: FoundPlace;
  try {
    first = await (own?.place(query, signal) ?? cluster.bucket(bucket, signal));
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
    wish.bucket === undefined ? 'x-amz-expected-bucket-owner' : 'x-amz-source-expected-bucket-owner',
  );
  if (expected !== undefined && expected !== (await cluster.userName(first.bucket.uid, signal)))
    throw new S3Error('AccessDenied', `The bucket ${bucket} does not belong to the expected owner`);
  const isOwner = ticket !== undefined && owns(ticket.user, first.bucket);
  const { byPolicy, listsByPolicy } =
    settings.policy === undefined ? noPolicy : applyPolicy(call, { ...wish, bucket, key }, { settings, isOwner });
  const ways: Entered[] = [];
  for (const as of ['owner', 'caller'] as const) {
    if (as === 'owner' ? !byPolicy : own === undefined && settings.open !== true && !first.allOpen) continue;
    const client = as === 'caller' && own !== undefined ? own : clientFor(call, { as, bucket: first.bucket.ino });
    const place = client === own ? first : await inBucket(client.place(query, signal));
    const entered =
      place.user &&
      new Entered(call, { query, scopes, isOwner, listsByPolicy, client, place, byPolicy: as === 'owner' });
    if (entered?.has(wish.need) !== true) continue;
    ways.push(entered);
    if (wanted === 'first' && (!byPolicy || reachesVersion(entered, wish))) return [entered];
  }
  const [best, ...others] = ways;
  if (best === undefined) throw new S3Error('AccessDenied');
  return [best, ...others];
}

/** False when the mode of the object refuses the request, or when the caller may not learn that the object is missing. */
function reachesVersion(entered: Entered, { need, right }: Wish): boolean {
  try {
    if (entered.state.key !== '' && (need === 'object' || need === 'member'))
      entered.mustVersion(right === 'read' ? 'r' : 'w');
    return true;
  } catch (error) {
    if (error instanceof S3Error) return error.code !== 'AccessDenied';
    throw error;
  }
}

const noPolicy = { byPolicy: false, listsByPolicy: undefined } as const;

/** Throws when the policy denies the request. */
function applyPolicy(
  { request, ticket, http }: Call,
  wish: Wish & { readonly bucket: string; readonly key: string },
  { settings, isOwner }: { readonly settings: BucketRecord; readonly isOwner: boolean },
): Pick<Way, 'byPolicy' | 'listsByPolicy'> {
  const { bucket, key, version, action = settingActionOf(request), also = [] } = wish;
  const statements = statementsOf(settings.policy, bucket).filter((each) =>
    isDeny(each) ? true : !isOwner && !(isPublic(each) && blocks(settings, 'RestrictPublicBuckets')),
  );
  if (statements.length === 0 || (isOwner && policyActions.includes(action))) return noPolicy;
  if (action === undefined) {
    // A batch of keys cannot be evaluated as one request; its caller then authorizes each key.
    if (statements.some(isDeny)) throw new S3Error('AccessDenied');
    return noPolicy;
  }
  const requester = { user: ticket?.user.name, origin: http.origin, address: http.address };
  const context = { ...contextOf(request, requester, action), 's3:VersionId': version };
  const effectOf = (wanted: Action): Effect | undefined => evaluate(statements, { action: wanted, key, context });
  const bypasses = request.headers.get('x-amz-bypass-governance-retention')?.toLowerCase() === 'true';
  const needed = [action, ...also];
  const denied = [...needed, ...(bypasses ? (['BypassGovernanceRetention'] as const) : [])].find(
    (each) => effectOf(each) === 'Deny',
  );
  if (denied !== undefined) throw new S3Error('AccessDenied', `The bucket policy denies s3:${denied}`);
  return {
    byPolicy: needed.every((each) => effectOf(each) === 'Allow'),
    listsByPolicy: evaluate(statements, { action: 'ListBucket', key, context: { ...context, 's3:prefix': key } }),
  };
}

interface Way {
  readonly client: S3Client;
  readonly query: S3PlacesQuery;
  readonly place: FoundPlace;
  readonly scopes: readonly PathScope[];
  readonly isOwner: boolean;
  readonly byPolicy: boolean;
  /** What the policy says about a listing with the key as its prefix. */
  readonly listsByPolicy: Effect | undefined;
}

export class Entered {
  readonly client: S3Client;
  /** The caller owns the bucket, or is root. */
  readonly isOwner: boolean;
  readonly storageClass: string;
  /** The user against whom modes are checked. */
  readonly user: User;
  /** As of the last lookup. */
  state: KeyState;
  readonly #call: Call;
  readonly #way: Way;

  constructor(call: Call, authorization: Way) {
    if (authorization.place.user === undefined) throw new S3Error('AccessDenied');
    this.#call = call;
    this.#way = authorization;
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
  opened(version: Version): RemoteFile | undefined {
    const { content, way } = this.#way.place;
    const isOpened = content !== undefined && way.includes(version.node) && version === this.state.current;
    return isOpened ? this.client.files.fileOf(version.path, { node: version.node, content }) : undefined;
  }

  /** Whether the request runs as its caller, with a key that is not limited. */
  get isUnlimited(): boolean {
    return !this.#way.byPolicy && this.#way.scopes.length === 0;
  }

  get level(): number {
    return levelOf(this.#way.place);
  }

  /** Whether the scopes of the caller's access key grant `right` on a key of this bucket. */
  keyAllows(right: Needed, key = this.state.key): boolean {
    return keyAllows(this.#way.scopes, right, `${pathIn(this.state.bucket)}/${key}`);
  }

  has(need: Wish['need']): boolean {
    const {
      key,
      place: { bucket, way },
    } = this.state;
    if (need === 'object') return true;
    if (need === 'owner') return this.isOwner;
    if (need === 'member') return this.isOwner || this.#way.byPolicy || this.user.groups.includes(bucket.gid);
    if (need === 'list') return this.may(bucket, 'rx', this.settings.acl);
    const above = key === '' ? [] : way.slice(0, namesOf(key).length - 1);
    return this.may(above.findLast(({ kind }) => kind === 'directory') ?? bucket, 'wx', this.settings.acl);
  }

  /** Checks the mode. Its bits for others apply only as far as the S3 settings allow. */
  may(node: NodeInfo, need: Need, acl: CannedAcl | undefined): boolean {
    const isShut =
      blocks(this.settings, 'IgnorePublicAcls') || (this.#call.ticket === undefined && acl === 'authenticated-read');
    return permits(this.user, isShut ? { ...node, mode: node.mode & ~0o6 } : node, need);
  }

  /**
   * The version that the request names, or the newest one. A caller that may not list the bucket gets AccessDenied for
   * a missing object.
   */
  mustVersion(need: 'r' | 'w', state = this.state): Version {
    const id = this.#way.query.version;
    const version = id === undefined ? (state.current ?? state.older[0]) : versionWith(state, id);
    const isMarked = version !== undefined && isDeleteMarker(version.name);
    if (version === undefined || isMarked || (id === undefined && version !== state.current)) {
      const { listsByPolicy, byPolicy } = this.#way;
      if (listsByPolicy === undefined ? byPolicy || !this.has('list') : listsByPolicy === 'Deny')
        throw new S3Error('AccessDenied');
      if (!isMarked)
        throw new S3Error(id === undefined ? 'NoSuchKey' : 'NoSuchVersion', undefined, {
          'x-amz-delete-marker': 'false',
        });
      throw new S3Error(id === undefined ? 'NoSuchKey' : 'MethodNotAllowed', undefined, {
        'x-amz-delete-marker': 'true',
        'x-amz-version-id': versionIdOf(version.name),
      });
    }
    if (!this.may(version.node, need, isMarker(state.key) ? this.settings.acl : version.record.acl))
      throw new S3Error('AccessDenied');
    return version;
  }

  async look(): Promise<KeyState> {
    const place = await inBucket(this.client.place(this.#way.query, this.#call.signal));
    if (place.bucket.ino !== this.#way.place.bucket.ino) throw new S3Error('NoSuchBucket');
    if (place.user === undefined) throw new S3Error('AccessDenied');
    this.state = this.#stateOf(place);
    return this.state;
  }

  /**
   * Commits the change that `plan` builds from the key's current state, and plans again after a conflict. Only
   * `reupload` is returned as a failed outcome.
   */
  async change(
    plan: (state: KeyState, random: string) => Change | Promise<Change>,
  ): Promise<{ readonly change: Change; readonly outcome: Outcome | undefined }> {
    const { turns, clock, rng, signal, id } = this.#call;
    const attempt = async (
      state: KeyState,
    ): Promise<{ readonly change: Change; readonly outcome: Outcome | undefined } | undefined> => {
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
      turns.run(`${this.state.bucket}/${this.state.key}`, signal, async () => {
        for (let tries = 0; tries < limits.s3TriesMax; tries += 1) {
          if (tries > 1) await sleep(randomInt(rng, 0, 5 * tries), clock, signal);
          const done = await attempt(await this.look());
          if (done !== undefined) return done;
        }
        throw new S3Error('OperationAborted');
      })
    );
  }

  #stateOf(place: S3Place): KeyState {
    const { bucket, key = '' } = this.#way.query;
    const seen = { bucket, key, place, settings: bucketRecordOf(place.bucket) };
    return key === '' ? { ...seen, current: undefined, older: [] } : keyStateOf(seen, objectRecordOf);
  }
}

export async function inBucket<Value>(read: Promise<Value>): Promise<Value> {
  try {
    return await read;
  } catch (error) {
    throw isOffshoreError(error, 'not-found') ? new S3Error('NoSuchBucket') : error;
  }
}

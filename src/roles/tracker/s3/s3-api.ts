// The routes for the S3 role: tickets for signed requests, key lookups and listings.

import type { Context, Hono } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import type { Ino, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { OperationId } from '../../../model/operation.ts';
import { bucketsName, bucketsPath } from '../../../model/s3.ts';
import {
  type S3KeysAnswer,
  type S3KeysQuery,
  s3KeysQuery,
  s3PagesRequest,
  type S3Place,
  type S3PlaceQuery,
  s3PlaceQuery,
  type S3PlacesAnswer,
  type S3PlacesQuery,
  s3PlacesRequest,
  type S3TicketAnswer,
  type S3TicketRequest,
  s3TicketRequest,
} from '../../../protocol/s3-api.ts';
import { isValidKey, namesOf, pathIn } from '../../../s3/core/keys.ts';
import { isSameSecret, sessionSecretOf, signingKeyOf, signV2, signV4 } from '../../../security/s3-signature.ts';
import { scopesWithPaths } from '../../../storage/meta/access/lists.ts';
import { liveKey, mustActor } from '../../../storage/meta/core/access/actor.ts';
import { denied, PermissionChecker } from '../../../storage/meta/core/access/permission-checker.ts';
import { mustSupportPolicy } from '../../../storage/meta/core/bucket-policy/denials.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { rootIno } from '../../../storage/meta/core/namespace/resolve.ts';
import type { PathLookup } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { directoriesOn } from '../../../storage/meta/core/s3/hidden-rights.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { answer, answerJson, frameOf, jsonAnswer, mount, readJson, readQuery } from '../../http/exchange.ts';
import { type AccessRouteDeps, nowOf, readRows } from '../access/route-helpers.ts';
import type { S3Secrets } from '../access/s3-secrets.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { toWireContent } from '../api/namespace.ts';
import { resultOf } from '../batched-result.ts';
import { listKeys } from './key-list.ts';
import { mustBucket, KeyResolver, resolveKey } from './key-resolver.ts';

export interface S3ApiDeps extends AccessRouteDeps {
  readonly recalls: Pick<TreeRecalls, 'read' | 'beginReads' | 'change'>;
  readonly s3Secrets: S3Secrets;
  readonly drawSecret: () => string;
}

type WireKeyLookup = NonNullable<S3PlacesAnswer['results'][number]['value']>;
type PackedKeyLookup = { -readonly [Field in keyof WireKeyLookup]: WireKeyLookup[Field] };

export function mountS3Api(app: Hono, deps: S3ApiDeps): void {
  mount(app, 's3Ticket', async (c, signal) => {
    const request = await readJson(c, s3TicketRequest, 8 * limits.headersBytesMax, signal);
    const found = await readRows(deps, signal, (view) => ticketFor(view, request, deps));
    if (found.ticket !== undefined) await ensureBucketsDirectory(deps, signal);
    return answerJson(c, found);
  });
  mount(app, 's3Place', async (c, signal) => {
    const query = readQuery(c, s3PlaceQuery);
    return answerJson(
      c,
      await readAs(c, deps, keyLookupOf(query), signal, async (view, actor): Promise<S3Place> => {
        if (actor !== undefined) mustSupportPolicy(view, mustBucket(view, query.bucket), query);
        return { ...(await resolveKey(view, query, actor)), ...scopesOf(c, view, deps) };
      }),
    );
  });
  // A log index alone does not identify a state: another cluster at this address can have the same index.
  let incarnation: string | undefined;
  mount(app, 's3Places', async (c, signal) => {
    const readAll = deps.recalls.beginReads(undefined, signal);
    const { places: queries, cached } = await readJson(c, s3PlacesRequest, limits.jsonBodyBytesMax, signal);
    const { by } = frameOf(c).caller;
    const response = await readAll(async (view, isUnleased) => {
      const resolver = new KeyResolver(view, by && mustActor(view, by, nowOf(deps)));
      const positions = new Map<NodeInfo, number>();
      const positionOf = (node: NodeInfo): number =>
        positions.get(node) ?? positions.set(node, positions.size).size - 1;
      const find = async (query: S3PlacesQuery) => {
        if (!isUnleased(() => keyLookupOf(query))) return undefined;
        const resolved = await resolver.find(query);
        const file = query.open && query.key !== undefined ? await resolver.manifest(query.key, resolved) : undefined;
        const { storageClass, isOpen, arrivedMs, olderWay, older } = resolved;
        const packed: PackedKeyLookup = {
          storageClass,
          isOpen,
          bucket: positionOf(resolved.bucket),
          way: resolved.way.map(positionOf),
        };
        if (arrivedMs !== undefined) packed.arrivedMs = arrivedMs;
        if (olderWay.length > 0) packed.olderWay = olderWay.map(positionOf);
        if (older.length > 0) packed.older = older;
        if (file !== undefined) packed.content = toWireContent(file, 0);
        return packed;
      };
      const results: S3PlacesAnswer['results'][number][] = [];
      incarnation ??= deps.drawSecret().slice(0, 16);
      const stateTag = `${incarnation} ${view.index}`;
      const uncached = cached?.stateTag === stateTag ? queries.slice(0, cached.from) : queries;
      for (const query of uncached) results.push(await resultOf(() => find(query)));
      const common = { ...resolver.common, ...scopesOf(c, view, deps) };
      return jsonAnswer({ common, stateTag, nodes: [...positions.keys()], results } satisfies S3PlacesAnswer);
    });
    return answer(c, response);
  });
  mount(app, 's3Keys', async (c, signal) => {
    const query = readQuery(c, s3KeysQuery);
    return answerJson(
      c,
      await readAs(c, deps, bucketLookupOf(query), signal, (view, actor) => pageOf(view, query, actor)),
    );
  });
  mount(app, 's3Pages', async (c, signal) => {
    const readAll = deps.recalls.beginReads(undefined, signal);
    const { pages } = await readJson(c, s3PagesRequest, limits.jsonBodyBytesMax, signal);
    const { by } = frameOf(c).caller;
    const results = await readAll((view, isUnleased) => {
      const actor = by && mustActor(view, by, nowOf(deps));
      const list = async (query: S3KeysQuery) =>
        isUnleased(() => bucketLookupOf(query)) ? pageOf(view, query, actor) : undefined;
      return Promise.all(pages.map((query) => resultOf(() => list(query))));
    });
    return answerJson(c, { results });
  });
}

function pageOf(view: PinnedView, query: S3KeysQuery, actor: Actor | undefined): Promise<S3KeysAnswer> {
  const bucket = mustBucket(view, query.bucket);
  const permissions = actor && new PermissionChecker(view, actor);
  if (permissions === undefined) throw denied(pathIn(query.bucket));
  return listKeys(view, bucket, query, mustListPrefix(view, permissions, bucket.ino, query));
}

/** Returns whether a directory may be entered, for keys that begin with the prefix. */
export function mustListPrefix(
  view: PinnedView,
  permissions: PermissionChecker,
  ino: Ino,
  { bucket, prefix }: Pick<S3KeysQuery, 'bucket' | 'prefix'>,
): (directory: NodeInfo) => boolean {
  const passed = passedToPrefix(view, permissions, ino, prefix);
  if (passed.size === 0 && !permissions.canList(ino)) throw denied(pathIn(bucket));
  return (directory) =>
    passed.has(directory.ino) || permissions.has(permissions.withGrant(directory.ino, directory), 'rx');
}

/** The directories above a shared directory that contains the prefix. A listing only descends through them. */
function passedToPrefix(
  view: PinnedView,
  permissions: PermissionChecker,
  bucket: Ino,
  prefix: string,
): ReadonlySet<Ino> {
  const directories =
    permissions.grants === undefined ? [] : directoriesOn(view, bucket, prefix.split('/').slice(0, -1));
  const at = directories.findLastIndex(
    (ino) => permissions.grants?.isGranted(ino) === true && permissions.canList(ino),
  );
  return new Set(at < 0 ? [] : [bucket, ...directories.slice(0, at)]);
}

function bucketLookupOf({ bucket }: S3KeysQuery): PathLookup {
  return { path: pathIn(bucket), extent: 'tree', follow: 'none' };
}

function keyLookupOf({ bucket, key }: S3PlaceQuery): PathLookup {
  return {
    path: pathIn(bucket, key !== undefined && isValidKey(key) ? namesOf(key) : []),
    extent: 'itself',
    follow: 'none',
  };
}

function scopesOf(c: Context, view: PinnedView, deps: S3ApiDeps): Pick<S3Place, 'scopes'> {
  const { by } = frameOf(c).caller;
  if (by?.kind !== 's3' || by.id === '') return {};
  return { scopes: scopesWithPaths(view, mustActor(view, { kind: 'key', id: by.id }, nowOf(deps)).scopes) };
}

/** Like `/tmp`, the directory lets every user create buckets. An existing directory is left unchanged. */
export async function ensureBucketsDirectory(
  {
    raft,
    recalls,
    drawSecret,
  }: Pick<S3ApiDeps, 'raft' | 'drawSecret'> & { readonly recalls: Pick<TreeRecalls, 'change'> },
  signal: AbortSignal,
): Promise<void> {
  if (metaMachine(raft).rows.get(direntTable, { parent: rootIno, name: bucketsName }) !== undefined) return;
  const operations = [{ kind: 'make-directory', path: bucketsPath, mode: 0o1777, parents: 'must-exist' } as const];
  const operation = drawSecret().slice(0, 32) as OperationId;
  await recalls.change(
    { kind: 'batch', operation, user: 'cluster', operations, by: { kind: 's3', id: '', as: 'upkeep' } },
    signal,
    'ordinary',
  );
}

function ticketFor(view: PinnedView, request: S3TicketRequest, deps: S3ApiDeps): S3TicketAnswer {
  const { id, day, text, signature, session, issue } = request;
  const now = nowOf(deps);
  const { scopes, name, uid, gid, groups } = mustActor(view, { kind: 'key', id }, now);
  const secret = deps.s3Secrets.secretOf(view, id);
  if (secret === undefined || (session !== undefined && session.expiresMs <= now.wallMs))
    throw new OffshoreError('key-refused', { key: id });
  const signer = session === undefined ? secret : sessionSecretOf(secret, session);
  const signingKey = day && signingKeyOf(signer, day);
  if (!isSameSecret(signature, signingKey === undefined ? signV2(signer, text) : signV4(signingKey, text))) return {};
  const latestExpiryMs = now.wallMs + limits.stsSessionMsMax + limits.s3ClockSkewMsMax;
  const parentEndsMs = liveKey(view, id, now)?.ends?.wallMs ?? Number.POSITIVE_INFINITY;
  const issued =
    session === undefined && day?.service === 'sts' && issue !== undefined && issue.expiresMs <= latestExpiryMs
      ? { secret: sessionSecretOf(secret, issue), expiresMs: Math.min(issue.expiresMs, parentEndsMs) as WallMillis }
      : undefined;
  const proof = deps.s3Secrets.proofFor(id, secret, now.wallMs);
  return {
    ticket: {
      user: { name, uid, gid, groups },
      scopes: scopesWithPaths(view, scopes),
      proof,
      ...(signingKey === undefined ? {} : { signingKey }),
      ...(issued && { issued }),
    },
  };
}

async function readAs<Value>(
  c: Context,
  deps: S3ApiDeps,
  lookup: PathLookup,
  signal: AbortSignal,
  read: (view: PinnedView, actor: Actor | undefined) => Promise<Value>,
): Promise<Value> {
  const { by } = frameOf(c).caller;
  const scope = { holder: undefined, reach: { looks: [lookup] } };
  return (
    await deps.recalls.read(scope, signal, (queries) =>
      queries.pinned((view) => read(view, by && mustActor(view, by, nowOf(deps)))),
    )
  ).value;
}

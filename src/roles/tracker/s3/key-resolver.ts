// Everything that the S3 role must know about one key before it reads or changes it, read from one pinned state.

import { OffshoreError } from '../../../base/errors.ts';
import type { Ino, WallMillis } from '../../../base/ids.ts';
import type { Actor } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { reserved } from '../../../model/s3.ts';
import { bucketRecordOf, type S3Place, type S3PlaceQuery } from '../../../protocol/s3-api.ts';
import {
  isValidKey,
  isFolderMarker,
  namesOf,
  versionsDirectoryNames,
  pathIn,
  locateObject,
} from '../../../s3/core/keys.ts';
import { withPassage } from '../../../storage/meta/access/passages.ts';
import { PermissionChecker } from '../../../storage/meta/core/access/permission-checker.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { foundedFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { defaultSettings, noOrigins } from '../../../storage/meta/core/settings.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { manifest, policy } from '../../../storage/meta/query-names.ts';
import type { FileManifest } from '../../../storage/meta/query-types.ts';
import { arrivalMs } from './arrival.ts';
import { findOlderVersion, listOlderVersions } from './key-list.ts';

/** `isOpen`: the caller may enter every directory on the path. */
export type ResolvedKey = Omit<S3Place, keyof KeyResolver['common'] | 'scopes'> & { readonly isOpen: boolean };

/** Throws `not-found`. */
export function mustBucket(view: PinnedView, name: string): NodeInfo {
  const bucketsRoot = bucketsIno(view);
  const found = bucketsRoot === undefined ? undefined : view.get(direntTable, { parent: bucketsRoot, name });
  if (found?.kind !== 'directory') throw new OffshoreError('not-found', { bucket: name });
  return describe(view, found.ino);
}

export async function resolveKey(view: PinnedView, query: S3PlaceQuery, actor: Actor | undefined): Promise<S3Place> {
  const resolver = new KeyResolver(view, actor);
  const { user, ...common } = resolver.common;
  const { isOpen, ...resolved } = await resolver.find(query);
  return { ...common, ...resolved, ...(isOpen && user && { user }) };
}

interface CachedBucket {
  readonly node: NodeInfo;
  readonly storageClass: string;
  readonly isOpen: boolean;
}

/** Looks up keys for one caller, and caches the buckets and nodes that they share. */
export class KeyResolver {
  readonly #view: PinnedView;
  readonly #permissions: PermissionChecker | undefined;
  readonly #buckets = new Map<string, CachedBucket>();
  readonly #nodes = new Map<Ino, NodeInfo>();

  constructor(view: PinnedView, actor: Actor | undefined) {
    this.#view = view;
    this.#permissions = actor && new PermissionChecker(view, actor);
  }

  get common(): Pick<S3Place, 'index' | 'allOpen' | 'corsOrigins' | 'level' | 'user'> {
    const view = this.#view;
    const actor = this.#permissions?.actor;
    const { s3Public, s3Cors } = view.get(settingsFact, 'only') ?? defaultSettings;
    return {
      index: view.index,
      allOpen: s3Public === 'on',
      ...(s3Cors !== noOrigins && { corsOrigins: s3Cors }),
      level: view.get(foundedFact, 'only')?.level ?? 0,
      ...(actor && { user: { name: actor.name, uid: actor.uid, gid: actor.gid, groups: actor.groups } }),
    };
  }

  /**
   * Without an actor, or if the actor may not traverse the path, only the bucket is returned: its policy may grant
   * access.
   */
  async find({ bucket: name, key, version }: S3PlaceQuery): Promise<ResolvedKey> {
    const [view, permissions] = [this.#view, this.#permissions];
    const {
      node: bucket,
      storageClass: bucketClass,
      isOpen,
    } = this.#buckets.get(name) ?? (await this.#loadBucket(name));
    if (key !== undefined && !isValidKey(key))
      throw new OffshoreError('bad-request', { field: 'key', problem: 'is not a valid object key' });
    const way = this.#nodesOnPath(bucket, key === undefined ? [] : [...namesOf(key), reserved.self]);
    const directories = way.filter(({ kind }) => kind === 'directory');
    const storageClass = directories.findLast((each) => each.storageClass !== undefined)?.storageClass ?? bucketClass;
    const bucketOnly = { bucket, storageClass, isOpen: false, way: [], olderWay: [], older: [] };
    if (permissions === undefined || !isOpen) return bucketOnly;
    const isReachable =
      permissions.grants === undefined
        ? directories.every((each) => permissions.has(each, 'x'))
        : key === undefined || permissions.canTraverse((directories.at(-1) ?? bucket).ino);
    if (!isReachable) return bucketOnly;
    const { versioning, lifecycle } = bucketRecordOf(bucket);
    const location = key === undefined || lifecycle === undefined ? undefined : locateObject(key, way);
    const versionsPathNames =
      key === undefined || isFolderMarker(key) || versioning === undefined ? [] : versionsDirectoryNames(key);
    const olderWay = this.#nodesOnPath(bucket, versionsPathNames);
    // Older versions stay protected after their key's directory is renamed or removed. A writer still needs their
    // names, to add a newer version.
    if (version !== undefined && olderWay.some((each) => each.kind === 'directory' && !permissions.has(each, 'x')))
      return bucketOnly;
    const versionsDirectory = olderWay[versionsPathNames.length - 1];
    const ids = [version, versioning?.status === 'Suspended' ? 'null' : undefined].filter((id) => id !== undefined);
    const older =
      versionsDirectory?.kind === 'directory'
        ? (await selectOlderVersions(view, versionsDirectory, ids)).map((entry) => ({
            ...entry,
            node: this.#withGrant(entry.node),
          }))
        : [];
    const resolved = { bucket, storageClass, isOpen: true, way, olderWay, older };
    return location?.node === undefined
      ? resolved
      : { ...resolved, arrivedMs: arrivalMs(view, name, location.names) as WallMillis };
  }

  /** The manifest of the current object, if the caller may read it. */
  async manifest(key: string, { bucket, way }: ResolvedKey): Promise<FileManifest | undefined> {
    const { names, node } = locateObject(key, way);
    const permissions = this.#permissions;
    if (node?.kind !== 'file' || permissions?.has(node, 'r') !== true) return undefined;
    const { ino } = node;
    const parent = (way[way.indexOf(node) - 1] ?? bucket).ino;
    if (!permissions.allows({ parent, name: names.at(-1) ?? '', ino }, 'read')) return undefined;
    return manifest(this.#view, { kind: 'ino', ino }, { fromPage: 0, pages: 1 });
  }

  async #loadBucket(name: string): Promise<CachedBucket> {
    const [stored, permissions] = [mustBucket(this.#view, name), this.#permissions];
    const node =
      permissions === undefined ? stored : withPassage(permissions, permissions.withGrant(stored.ino, stored));
    const isOpen =
      permissions?.canReach(node.ino) === true && (node.grant === 'traverse' || permissions.has(node, 'x'));
    const bucket = { node, storageClass: await policy(this.#view, pathIn(name)), isOpen };
    this.#buckets.set(name, bucket);
    return bucket;
  }

  #withGrant(node: NodeInfo): NodeInfo {
    return this.#permissions?.withGrant(node.ino, node) ?? node;
  }

  #nodesOnPath(bucket: NodeInfo, names: readonly string[]): readonly NodeInfo[] {
    const nodes: NodeInfo[] = [];
    for (const name of names) {
      const parent = nodes.at(-1) ?? bucket;
      const found = parent.kind === 'directory' ? this.#view.get(direntTable, { parent: parent.ino, name }) : undefined;
      if (found === undefined) break;
      const node = this.#nodes.get(found.ino) ?? this.#withGrant(describe(this.#view, found.ino));
      this.#nodes.set(found.ino, node);
      nodes.push(node);
    }
    return nodes;
  }
}

async function selectOlderVersions(
  view: PinnedView,
  versionsDirectory: NodeInfo,
  ids: readonly string[],
): Promise<readonly DirectoryEntry[]> {
  const entries = [...(await listOlderVersions(view, versionsDirectory.ino, 2))];
  for (const id of ids) {
    const found = await findOlderVersion(view, versionsDirectory.ino, id);
    if (found !== undefined && !entries.some(({ name }) => name === found.name)) entries.push(found);
  }
  return entries;
}

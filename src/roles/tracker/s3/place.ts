// Everything that the S3 role must know about one key before it reads or changes it, read from one pinned state.

import { OffshoreError } from '../../../base/errors.ts';
import type { Ino, WallMillis } from '../../../base/ids.ts';
import type { Actor } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { reserved } from '../../../model/s3.ts';
import { bucketRecordOf, type S3Place, type S3PlaceQuery } from '../../../protocol/s3-api.ts';
import { isKey, isMarker, namesOf, olderNames, pathIn, spotOf } from '../../../s3/core/keys.ts';
import { May } from '../../../storage/meta/core/access/may.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { foundedFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { manifest, policy } from '../../../storage/meta/query-names.ts';
import type { FileManifest } from '../../../storage/meta/query-types.ts';
import { arrivalMs } from './arrival.ts';
import { olderWith, someOlder } from './key-list.ts';

/** `isOpen`: the caller may enter every directory on the path. */
export type KeyPlace = Omit<S3Place, keyof Places['common'] | 'scopes'> & { readonly isOpen: boolean };

/** Throws `not-found`. */
export function mustBucket(view: PinnedView, name: string): NodeInfo {
  const top = bucketsIno(view);
  const found = top === undefined ? undefined : view.get(direntTable, { parent: top, name });
  if (found?.kind !== 'directory') throw new OffshoreError('not-found', { bucket: name });
  return describe(view, found.ino);
}

export async function placeOf(view: PinnedView, query: S3PlaceQuery, actor: Actor | undefined): Promise<S3Place> {
  const places = new Places(view, actor);
  const { user, ...common } = places.common;
  const { isOpen, ...place } = await places.find(query);
  return { ...common, ...place, ...(isOpen && user && { user }) };
}

interface Bucket {
  readonly node: NodeInfo;
  readonly storageClass: string;
  readonly isOpen: boolean;
}

/** Looks up keys for one caller, and caches the buckets and nodes that they share. */
export class Places {
  readonly #view: PinnedView;
  readonly #may: May | undefined;
  readonly #buckets = new Map<string, Bucket>();
  readonly #nodes = new Map<Ino, NodeInfo>();

  constructor(view: PinnedView, actor: Actor | undefined) {
    this.#view = view;
    this.#may = actor && new May(view, actor);
  }

  get common(): Pick<S3Place, 'index' | 'allOpen' | 'level' | 'user'> {
    const view = this.#view;
    const actor = this.#may?.actor;
    return {
      index: view.index,
      allOpen: view.get(settingsFact, 'only')?.s3Public === 'on',
      level: view.get(foundedFact, 'only')?.level ?? 0,
      ...(actor && { user: { name: actor.name, uid: actor.uid, gid: actor.gid, groups: actor.groups } }),
    };
  }

  /**
   * Without an actor, or if the actor may not traverse the path, only the bucket is returned: its policy may grant
   * access.
   */
  async find({ bucket: name, key, version }: S3PlaceQuery): Promise<KeyPlace> {
    const [view, may] = [this.#view, this.#may];
    const { node: bucket, storageClass: usualClass, isOpen } = this.#buckets.get(name) ?? (await this.#bucket(name));
    if (key !== undefined && !isKey(key))
      throw new OffshoreError('bad-request', { field: 'key', problem: 'is not a valid object key' });
    const way = this.#nodesOn(bucket, key === undefined ? [] : [...namesOf(key), reserved.self]);
    const directories = way.filter(({ kind }) => kind === 'directory');
    const storageClass = directories.findLast((each) => each.storageClass !== undefined)?.storageClass ?? usualClass;
    const closed = { bucket, storageClass, isOpen: false, way: [], olderWay: [], older: [] };
    if (may === undefined || !isOpen || !directories.every((each) => may.has(each, 'x'))) return closed;
    const { versioning, lifecycle } = bucketRecordOf(bucket);
    const spot = key === undefined || lifecycle === undefined ? undefined : spotOf(key, way);
    const shelfNames = key === undefined || isMarker(key) || versioning === undefined ? [] : olderNames(key);
    const olderWay = this.#nodesOn(bucket, shelfNames);
    // Older versions stay protected after their key's directory is renamed or removed. A writer still needs their
    // names, to add a newer version.
    if (version !== undefined && olderWay.some((each) => each.kind === 'directory' && !may.has(each, 'x')))
      return closed;
    const shelf = olderWay[shelfNames.length - 1];
    const ids = [version, versioning?.status === 'Suspended' ? 'null' : undefined].filter((id) => id !== undefined);
    const older = shelf?.kind === 'directory' ? await olderOf(view, shelf, ids) : [];
    const place = { bucket, storageClass, isOpen: true, way, olderWay, older };
    return spot?.node === undefined ? place : { ...place, arrivedMs: arrivalMs(view, name, spot.names) as WallMillis };
  }

  /** The manifest of the current object, if the caller may read it. */
  async manifest(key: string, { bucket, way }: KeyPlace): Promise<FileManifest | undefined> {
    const { names, node } = spotOf(key, way);
    const may = this.#may;
    if (node?.kind !== 'file' || may?.has(node, 'r') !== true) return undefined;
    const { ino } = node;
    const parent = (way[way.indexOf(node) - 1] ?? bucket).ino;
    if (!may.grants({ parent, name: names.at(-1) ?? '', ino }, 'read')) return undefined;
    return manifest(this.#view, { kind: 'ino', ino }, { fromPage: 0, pages: 1 });
  }

  async #bucket(name: string): Promise<Bucket> {
    const node = mustBucket(this.#view, name);
    const isOpen = this.#may?.canReach(node.ino) === true && this.#may.has(node, 'x');
    const bucket = { node, storageClass: await policy(this.#view, pathIn(name)), isOpen };
    this.#buckets.set(name, bucket);
    return bucket;
  }

  #nodesOn(bucket: NodeInfo, names: readonly string[]): readonly NodeInfo[] {
    const nodes: NodeInfo[] = [];
    for (const name of names) {
      const parent = nodes.at(-1) ?? bucket;
      const found = parent.kind === 'directory' ? this.#view.get(direntTable, { parent: parent.ino, name }) : undefined;
      if (found === undefined) break;
      const node = this.#nodes.get(found.ino) ?? describe(this.#view, found.ino);
      this.#nodes.set(found.ino, node);
      nodes.push(node);
    }
    return nodes;
  }
}

async function olderOf(view: PinnedView, shelf: NodeInfo, ids: readonly string[]): Promise<readonly DirectoryEntry[]> {
  const entries = [...(await someOlder(view, shelf.ino, 2))];
  for (const id of ids) {
    const found = await olderWith(view, shelf.ino, id);
    if (found !== undefined && !entries.some(({ name }) => name === found.name)) entries.push(found);
  }
  return entries;
}

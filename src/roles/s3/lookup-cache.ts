// Caches the key lookups that a tracker served from one version of its state (docs/decisions/0298). An entry may be
// used only after a tracker has confirmed, for the request at hand, that this version is still current.

import { registerReclaimableMemory } from '../../async/reclaimable-memory.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { S3PlacesQuery } from '../../protocol/s3-api.ts';
import type { KeyLookup } from '../../s3/cluster.ts';

export class KeyLookupCache {
  readonly #bytesMax: number;
  /** A lookup depends on the caller's permissions, so callers never share entries. */
  #byCaller = new WeakMap<object, Map<string, KeyLookup>>();
  #bytes = 0;
  #stateTag = '';

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    registerReclaimableMemory(this);
  }

  /** Identifies the state that all entries were read from. */
  get stateTag(): string {
    return this.#stateTag;
  }

  get(caller: object, query: S3PlacesQuery): KeyLookup | undefined {
    const lookup = this.#byCaller.get(caller)?.get(cacheKeyOf(query));
    return query.open === true && lookup?.content === undefined ? undefined : lookup;
  }

  /** Evicts all entries if the state has changed. Returns whether it is unchanged. */
  revalidate(stateTag: string): boolean {
    if (stateTag === this.#stateTag) return true;
    this.#stateTag = stateTag;
    this.releaseMemory();
    return false;
  }

  /** `lookup` must be from the state `stateTag`. A full cache is cleared. */
  set(caller: object, query: S3PlacesQuery, lookup: KeyLookup): void {
    const name = cacheKeyOf(query);
    const bytes = 2 * name.length + estimateBytes(lookup);
    if (bytes > this.#bytesMax) return;
    if (this.#bytes + bytes > this.#bytesMax) this.releaseMemory();
    this.#bytes += bytes;
    const lookups = this.#byCaller.get(caller);
    if (lookups === undefined) this.#byCaller.set(caller, new Map([[name, lookup]]));
    else lookups.set(name, lookup);
  }

  releaseMemory(): void {
    this.#byCaller = new WeakMap();
    this.#bytes = 0;
  }
}

/** Neither a bucket name nor a version id contains a slash. */
function cacheKeyOf({ bucket, version = '', key = '' }: S3PlacesQuery): string {
  return `${bucket}/${version}/${key}`;
}

const objectBytes = 200;

function estimateBytes({ bucket, way, olderWay, older, content, scopes = [], user }: KeyLookup): number {
  let bytes = 2 * objectBytes + nodeBytes(bucket) + 8 * (user?.groups.length ?? 0);
  for (const node of way) bytes += nodeBytes(node);
  for (const node of olderWay) bytes += nodeBytes(node);
  for (const { node } of older) bytes += nodeBytes(node);
  for (const { path = '' } of scopes) bytes += objectBytes + path.length;
  if (content?.kind === 'inline') bytes += content.base64.length;
  if (content?.kind === 'chunked') for (const page of content.pages) bytes += objectBytes * page.length;
  return bytes;
}

function nodeBytes({ extended = [], target = '' }: NodeInfo): number {
  return extended.reduce((sum, { name, value }) => sum + name.length + value.length, objectBytes + target.length);
}

// Caches the key lookups that a tracker answered from one version of its state (docs/decisions/0298). An entry may be
// used only after a tracker has confirmed, for the request at hand, that this version is still current.

import { registerSpareMemory } from '../../async/spare-memory.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { S3PlacesQuery } from '../../protocol/s3-api.ts';
import type { FoundPlace } from '../../s3/cluster.ts';

export class PlaceCache {
  readonly #bytesMax: number;
  /** A lookup depends on the caller's permissions, so callers never share entries. */
  #byCaller = new WeakMap<object, Map<string, FoundPlace>>();
  #bytes = 0;
  #stateTag = '';

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    registerSpareMemory(this);
  }

  /** Identifies the state that all entries were read from. */
  get stateTag(): string {
    return this.#stateTag;
  }

  get(caller: object, query: S3PlacesQuery): FoundPlace | undefined {
    const place = this.#byCaller.get(caller)?.get(nameOf(query));
    return query.open === true && place?.content === undefined ? undefined : place;
  }

  /** Evicts all entries if the state has changed. Returns whether it is unchanged. */
  revalidate(stateTag: string): boolean {
    if (stateTag === this.#stateTag) return true;
    this.#stateTag = stateTag;
    this.releaseMemory();
    return false;
  }

  /** `place` must be from the state `stateTag`. A full cache is cleared. */
  set(caller: object, query: S3PlacesQuery, place: FoundPlace): void {
    const name = nameOf(query);
    const bytes = 2 * name.length + estimateBytes(place);
    if (bytes > this.#bytesMax) return;
    if (this.#bytes + bytes > this.#bytesMax) this.releaseMemory();
    this.#bytes += bytes;
    const places = this.#byCaller.get(caller);
    if (places === undefined) this.#byCaller.set(caller, new Map([[name, place]]));
    else places.set(name, place);
  }

  releaseMemory(): void {
    this.#byCaller = new WeakMap();
    this.#bytes = 0;
  }
}

/** Neither a bucket name nor a version id contains a slash. */
function nameOf({ bucket, version = '', key = '' }: S3PlacesQuery): string {
  return `${bucket}/${version}/${key}`;
}

const objectBytes = 200;

function estimateBytes({ bucket, way, olderWay, older, content, scopes = [], user }: FoundPlace): number {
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

// Whole small files, many in one request, for trees. It gives what comes right at the first try; the rest is for whoever opens files one by one: that asks
// other copies, tells seeders of damage and says what is wrong.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { ChunkId, Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { neighbours } from '../../model/chunk-parts.ts';
import type { Layout, SeederInfo } from '../../model/layout.ts';
import { isCut, parseStorageClass } from '../../model/storage-class.ts';
import { decodeJsonBytes } from '../../protocol/json-body.ts';
import { type ManifestsAnswer, manifestsAnswer } from '../../protocol/namespace-api.ts';
import type { Bandwidth } from '../wire/bandwidth.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { BundledLocation, BundleReader } from './bundle-reader.ts';
import type { ChunkReader } from './chunk-reader.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import type { ListedFile } from '../remote-files.ts';
import type { SeederClient } from '../wire/seeder-client.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface ReadManyDeps {
  readonly trackers: TrackerClient;
  readonly layouts: LayoutCache;
  readonly seeders: SeederClient;
  readonly reader: ChunkReader;
  readonly hasher: ChunkHasher;
  readonly bandwidth: Bandwidth;
  readonly bundles: BundleReader;
}

/** What one seeder is asked for, and who needs it. */
interface Question {
  readonly seeder: SeederInfo;
  readonly storageClass: string;
  readonly paths: Map<ChunkId, string[]>;
  bytes: number;
}

/** Bytes by path. */
export async function readMany(files: readonly ListedFile[], deps: ReadManyDeps, signal: AbortSignal): Promise<ReadonlyMap<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>();
  const questions = new Map<string, Question>();
  const bundles = new Map<ChunkId, BundledLocation[]>();
  const layout = await deps.layouts.current(signal);
  const manifests = await manifestsOf(files, deps.trackers, signal);
  for (const { path, node } of files) {
    const manifest = manifests.get(node.ino);
    // Another version than the one that was listed: its length and time are others too.
    if (manifest?.version !== node.version) continue;
    const [entry] = manifest.entries;
    if (manifest.bundled !== undefined && entry?.kind === 'chunk') {
      const place = { path, storageClass: manifest.storageClass, bundle: { chunk: entry.chunk, bytes: entry.bytes }, bytes: node.bytes, ...manifest.bundled };
      bundles.set(entry.chunk, [...(bundles.get(entry.chunk) ?? []), place]);
    } else if (manifest.inline !== undefined) found.set(path, decodeJsonBytes(manifest.inline) ?? new Uint8Array(0));
    else if (entry === undefined || entry.bytes !== node.bytes) continue;
    else if (entry.kind === 'hole') found.set(path, new Uint8Array(entry.bytes));
    else if (parseStorageClass(manifest.storageClass)?.kind === 'copies') {
      const { storageClass } = manifest;
      const [seeder] = deps.reader.copiesOf({ storageClass, chunk: entry.chunk, bytes: entry.bytes }, layout);
      if (seeder === undefined) continue;
      const name = `${seeder.id} ${storageClass}`;
      const question = questions.get(name) ?? { seeder, storageClass, paths: new Map<ChunkId, string[]>(), bytes: 0 };
      questions.set(name, question);
      question.paths.set(entry.chunk, [...(question.paths.get(entry.chunk) ?? []), path]);
      question.bytes += entry.bytes;
    }
  }
  await forEachLimit(questions.values(), limits.packsInFlight, async (question, inner) => {
    for (const { path, bytes } of await ask(question, deps, inner)) found.set(path, bytes);
  }, signal);
  await forEachLimit([...bundles.values()].flatMap(neighbours), limits.packsInFlight, async (places, inner) => {
    for (const { path, bytes } of await readBundle(places, layout, deps, inner)) found.set(path, bytes);
  }, signal);
  for (const { path, node } of files) if (found.get(path)?.length !== node.bytes) found.delete(path);
  return found;
}

/** Files of one bundle lie side by side as their directory does: one request brings what lies between the first and the last of them. */
async function readBundle(places: readonly BundledLocation[], layout: Layout, deps: ReadManyDeps, signal: AbortSignal): Promise<readonly { readonly path: string; readonly bytes: Uint8Array }[]> {
  const [first] = places;
  if (first === undefined) return [];
  const { storageClass, bundle } = first;
  const start = Math.min(...places.map(({ offset }) => offset));
  const part = { offset: start, bytes: Math.max(...places.map(({ offset, bytes }) => offset + bytes)) - start };
  const parsed = parseStorageClass(storageClass);
  const [seeder] = parsed === undefined || isCut(parsed, bundle.bytes) ? [] : deps.reader.copiesOf({ storageClass, ...bundle }, layout);
  try {
    const bytes = await deps.bandwidth.run({ bytes: part.bytes, direction: 'down' }, signal, async () => (seeder === undefined
      ? (await deps.bundles.readBundle(first, signal)).subarray(start, start + part.bytes)
      : deps.seeders.getPart(seeder, { storageClass, chunk: bundle.chunk }, part, signal)));
    const right: { readonly path: string; readonly bytes: Uint8Array }[] = [];
    for (const place of places) {
      const own = bytes.slice(place.offset - start, place.offset - start + place.bytes);
      if (await deps.bundles.verify(place, own)) right.push({ path: place.path, bytes: own });
    }
    return right;
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return [];
  }
}

async function manifestsOf(files: readonly ListedFile[], trackers: TrackerClient, signal: AbortSignal): Promise<ReadonlyMap<Ino, ManifestsAnswer['files'][number]>> {
  const manifests = new Map<Ino, ManifestsAnswer['files'][number]>();
  for (let at = 0; at < files.length;) {
    const inos = files.slice(at).map(({ node }) => node.ino).join(',');
    const answer = await trackers.read('manifests', { inos, inline: 'too' }, manifestsAnswer, signal);
    for (const file of answer.files) manifests.set(file.ino, file);
    at += Math.max(1, answer.done);
  }
  return manifests;
}

async function ask({ seeder, storageClass, paths, bytes }: Question, deps: ReadManyDeps, signal: AbortSignal): Promise<readonly { readonly path: string; readonly bytes: Uint8Array }[]> {
  try {
    const chunks = await deps.bandwidth.run({ bytes, direction: 'down' }, signal, () => deps.seeders.getMany(seeder, { storageClass, chunks: [...paths.keys()] }, signal));
    const right: { readonly path: string; readonly bytes: Uint8Array }[] = [];
    for (const chunk of chunks) {
      if (await deps.hasher.name(chunk.bytes) !== chunk.chunk) continue;
      for (const path of paths.get(chunk.chunk) ?? []) right.push({ path, bytes: chunk.bytes });
    }
    return right;
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return [];
  }
}

// Every file at and below a path with the chunks that it needs, one directory page and a few hundred manifests at a time. What goes or changes
// meanwhile is left out: whoever looks through a whole tree sees no single moment of it.

import { isOffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import { classCode, parseStorageClass } from '../../model/storage-class.ts';
import { listAnswer, manifestAnswer, type ManifestsAnswer, manifestsAnswer, nodeAnswer } from '../../protocol/namespace-api.ts';
import type { ChunkRef } from '../core/chunk-standing.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface FileChunks {
  readonly path: string;
  readonly node: NodeInfo;
  /** Seeders store it, but the trackers do not name its chunks to this user (`withheld-file.ts`). */
  readonly isWithheld: boolean;
  /** Page by page, holes left out; none for files that live at the trackers. */
  chunks(signal: AbortSignal): AsyncIterable<readonly ChunkRef[]>;
}

type ListedManifest = ManifestsAnswer['files'][number];

/** Throws when there is nothing at the path. A final symlink is followed, others are not. */
export async function* filesBelow(path: string, trackers: TrackerClient, signal: AbortSignal): AsyncGenerator<FileChunks, void, undefined> {
  const { node } = await trackers.read('node', { path, follow: 'final-symlink' }, nodeAnswer, signal);
  if (node.kind !== 'directory') {
    yield* withManifests([{ path, node }], trackers, signal);
    return;
  }
  const waiting = [path];
  for (let directory = waiting.pop(); directory !== undefined; directory = waiting.pop()) {
    const below: string[] = [];
    for await (const entries of pagesOf(directory, trackers, signal)) {
      const nodes = entries.map(({ name, node: found }) => ({ path: directory === '/' ? `/${name}` : `${directory}/${name}`, node: found }));
      yield* withManifests(nodes.filter((each) => each.node.kind === 'file'), trackers, signal);
      for (const each of nodes) if (each.node.kind === 'directory') below.push(each.path);
    }
    // Reversed, so that the first directory comes first.
    waiting.push(...below.reverse());
  }
}

async function* pagesOf(path: string, trackers: TrackerClient, signal: AbortSignal): AsyncGenerator<readonly DirectoryEntry[], void, undefined> {
  let after: string | undefined;
  do {
    const page = await maybeGone(trackers.read('list', { path, after, limit: limits.listPageDefault }, listAnswer, signal));
    if (page === undefined) return;
    yield page.entries;
    after = page.next;
  } while (after !== undefined);
}

async function* withManifests(files: readonly { readonly path: string; readonly node: NodeInfo }[], trackers: TrackerClient, signal: AbortSignal): AsyncGenerator<FileChunks, void, undefined> {
  for (let at = 0; at < files.length;) {
    const inos = files.slice(at).map(({ node }) => node.ino).join(',');
    const answer = await trackers.read('manifests', { inos }, manifestsAnswer, signal);
    const listed = new Map<Ino, ListedManifest>(answer.files.map((file) => [file.ino, file]));
    for (const file of files.slice(at, at + answer.done)) {
      const manifest = listed.get(file.node.ino);
      yield { ...file, isWithheld: manifest === undefined && file.node.storageClass !== undefined, chunks: (inner) => (manifest === undefined ? noChunks() : chunksOf(file.path, manifest, trackers, inner)) };
    }
    at += Math.max(1, answer.done);
  }
}

async function* noChunks(): AsyncGenerator<readonly ChunkRef[], void, undefined> {}

async function* chunksOf(path: string, manifest: ListedManifest, trackers: TrackerClient, signal: AbortSignal): AsyncGenerator<readonly ChunkRef[], void, undefined> {
  const { storageClass, version, pageCount, entries } = manifest;
  yield toRefs(storageClass, entries);
  for (let page = 1; page < pageCount; page += limits.manifestPagesPerRead) {
    const answer = await maybeGone(trackers.read('manifest', { path, version, page, pages: limits.manifestPagesPerRead }, manifestAnswer, signal));
    if (answer?.content.kind !== 'chunked') return;
    for (const each of answer.content.pages) yield toRefs(storageClass, each);
  }
}

function toRefs(storageClass: string, entries: readonly ManifestEntry[]): readonly ChunkRef[] {
  const parsed = parseStorageClass(storageClass);
  if (parsed === undefined) return [];
  const code = classCode(parsed);
  return entries.flatMap((entry) => (entry.kind === 'hole' ? [] : [{ classCode: code, chunk: entry.chunk, bytes: entry.bytes }]));
}

async function maybeGone<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    const gone = isOffshoreError(error) && ['not-found', 'not-a-directory', 'is-a-directory', 'changed', 'pruned', 'not-a-file'].includes(error.code);
    if (gone) return undefined;
    throw error;
  }
}

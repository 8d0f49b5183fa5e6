// One file from the cluster to the local disk. What is here already is compared by name and not fetched again: the whole file, or the chunks that an
// earlier download left. Until all of it is here and durable, nothing has the target's name.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { Rng } from '../../base/rng.ts';
import type { RemoteFiles, TransferProgress } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { findLocalNow, openLocalSource } from '../files/local-files.ts';
import type { LeftPartials } from './left-partials.ts';
import { applyAttributesAt } from './local-attributes.ts';
import { PartialFile } from './partial-file.ts';
import { mustBeReplaceable, numberedName, type Existing } from './place-local.ts';
import { hasContentOf } from './same-content.ts';

export interface FetchJob {
  /** In the cluster. */
  readonly path: string;
  readonly node: Pick<NodeInfo, 'bytes' | 'contentId' | 'mode' | 'uid' | 'gid' | 'mtimeMs' | 'extended'>;
  readonly to: string;
  readonly existing: Existing;
}

export interface Fetched {
  /** The path that it got. */
  readonly to: string;
  readonly node: FetchJob['node'];
  /** Bytes that were here already. */
  readonly bytesShared: number;
  /** `kept`: the whole file was here. */
  readonly how: 'kept' | 'fetched';
}

export interface FetchDeps {
  readonly files: RemoteFiles;
  readonly left: Pick<LeftPartials, 'take' | 'add'>;
  readonly rng: Rng;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: TransferProgress) => void;
  /** It was broken off, and so many bytes stay for the next download. */
  readonly onKept: (path: string, bytes: number) => Promise<void>;
}

export async function fetchFile(job: FetchJob, deps: FetchDeps): Promise<Fetched> {
  const here = await keepFile(job, deps);
  if (here !== undefined) return here;
  const { path, to, existing } = job;
  const { signal, rng } = deps;
  // Before anything comes: what cannot be placed need not travel.
  if (existing !== 'number') mustBeReplaceable(to);
  const partial = await PartialFile.open(to, { earlier: await deps.left.take(to), rng });
  let unplaced: 'leave' | 'remove' = 'leave';
  try {
    const file = await deps.files.open(path, signal);
    const { bytes, mode, uid, gid, mtimeMs } = file.node;
    const write = async (offset: number, part: Uint8Array): Promise<void> => {
      await partial.write(offset, part);
      chunkBuffers.sent(part);
    };
    const bytesShared = await file.complete(partial.source, write, { signal, onProgress: deps.onProgress });
    return { to: await partial.place({ bytes, mode, uid, gid, mtimeMs, existing }), node: file.node, bytesShared, how: 'fetched' };
  } catch (error) {
    // A full disk is no place for what cannot be finished.
    if (isOffshoreError(error, 'disk-full')) unplaced = 'remove';
    throw error;
  } finally {
    const kept = await partial.close(unplaced);
    if (kept > 0) {
      await deps.left.add(to, partial.path);
      await deps.onKept(to, kept);
    }
  }
}

/** A small file whose bytes came already. */
export async function placeFile({ to, node, existing }: FetchJob, bytes: Uint8Array, { left, rng }: Pick<FetchDeps, 'left' | 'rng'>): Promise<Fetched> {
  const { mode, uid, gid, mtimeMs } = node;
  const partial = await PartialFile.open(to, { earlier: await left.take(to), rng });
  try {
    await partial.write(0, bytes);
    return { to: await partial.place({ bytes: bytes.length, mode, uid, gid, mtimeMs, existing }), node, bytesShared: 0, how: 'fetched' };
  } finally {
    await partial.close('remove');
  }
}

/** The file, when its very bytes are at the target already; with `number`, under one of the names that earlier downloads got. */
export async function keepFile(job: FetchJob, deps: Pick<FetchDeps, 'files' | 'signal'>): Promise<Fetched | undefined> {
  const { node, to, existing } = job;
  const kept = (path: string): Fetched => ({ to: path, node, bytesShared: node.bytes, how: 'kept' });
  try {
    if (existing !== 'number') {
      if (await hasItsBytes(to, job, deps) !== 'yes') return undefined;
      await applyAttributesAt(to, node, 'other');
      return kept(to);
    }
    for (let number = 0; ; number += 1) {
      const path = number === 0 ? to : numberedName(to, number);
      const found = await hasItsBytes(path, job, deps);
      // A file that the download was not to touch keeps its mode and time.
      if (found === 'yes') return kept(path);
      if (found === 'nothing') return undefined;
    }
  } catch (error) {
    if (deps.signal.aborted || !isOffshoreError(error)) throw error;
    // What cannot be read, or is another user's, can still be replaced.
    return undefined;
  }
}

async function hasItsBytes(to: string, { path, node }: FetchJob, { files, signal }: Pick<FetchDeps, 'files' | 'signal'>): Promise<'yes' | 'no' | 'nothing'> {
  const there = findLocalNow(to);
  if (there === undefined) return 'nothing';
  if (there.kind !== 'file' || there.bytes !== node.bytes) return 'no';
  return (await hasContentOf(await openLocalSource(to), { path, node }, files, signal)) ? 'yes' : 'no';
}

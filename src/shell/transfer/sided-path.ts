// A path that may be here or in the cluster: `local:PATH` (or `file://PATH`) and `offshore:PATH` say so. Without that it is the side where it exists,
// and a question to the user when that is neither or both: with --delete, a wrong guess would remove a tree.

import { UsageProblem, quoteName } from '../failure.ts';
import type { TreeSide } from './tree-side.ts';

export interface SidedPath {
  readonly side: 'local' | 'remote';
  /** Absolute. */
  readonly path: string;
}

export interface TypedPath {
  readonly side: SidedPath['side'] | 'either';
  readonly typed: string;
}

const prefixes: readonly (readonly [string, SidedPath['side']])[] = [['local:', 'local'], ['file://', 'local'], ['offshore:', 'remote']];

export function splitSide(text: string): TypedPath {
  const [prefix, side] = prefixes.find(([each]) => text.startsWith(each)) ?? ['', 'either'];
  return { side, typed: prefix === 'file://' ? fromFileUrl(text) : text.slice(prefix.length) };
}

/** The path in `file:///home/ann/My%20photos`, as file managers copy it (RFC 8089); `file://photos` is a path from here. Other text stays. */
export function fromFileUrl(text: string): string {
  const [, path] = /^file:\/\/(?:localhost(?=\/))?([^]*)$/.exec(text) ?? [];
  if (path === undefined || !path.startsWith('/')) return path ?? text;
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

export async function findSide(
  { side, typed }: TypedPath,
  look: { readonly local: (typed: string) => TreeSide; readonly remote: (typed: string) => TreeSide; readonly signal: AbortSignal },
): Promise<SidedPath> {
  const paths = { local: look.local(typed), remote: look.remote(typed) };
  if (side !== 'either') return { side, path: paths[side].pathOf('') };
  const isHere = await paths.local.top(look.signal) !== undefined;
  const isThere = await paths.remote.top(look.signal) !== undefined;
  if (isHere === isThere) throw new UsageProblem(`${quoteName(typed)} exists ${isHere ? 'both locally and in the cluster' : 'neither locally nor in the cluster'}. Use local:${typed} or offshore:${typed}`);
  return isHere ? { side: 'local', path: paths.local.pathOf('') } : { side: 'remote', path: paths.remote.pathOf('') };
}

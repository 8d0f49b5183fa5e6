// What the namespace answers to one operation, and the tree after it. Which code a refused operation gets is decided in `storage/meta/core`;
// `namespace.test.ts` holds these rules against it.

import { createHash } from 'node:crypto';
import { assert, unreachable } from '../../../src/base/assert.ts';
import type { ErrorCodeName } from '../../../src/base/error-codes.ts';
import { isOffshoreError } from '../../../src/base/errors.ts';
import type { ChunkId, ContentId } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import { contentIdOf } from '../../../src/model/manifest.ts';
import type { Expect, FileContent, Operation } from '../../../src/model/operation.ts';
import { parsePath } from '../../../src/storage/meta/core/namespace/path.ts';
import { type DirectoryNode, emptyDirectory, fileNode, find, type TreeNode, withNode } from './small-tree.ts';

type Change<Kind extends Operation['kind']> = Extract<Operation, { kind: Kind }>;

/** No links, no attributes; `expect` may be `absent` only, because a model does not know versions. */
export type NamespaceChange = Change<'make-directory' | 'publish' | 'rename' | 'remove'>;
export type NamespaceInput = NamespaceChange | { readonly kind: 'stat'; readonly path: string } | { readonly kind: 'list'; readonly path: string };

/** A file is its content. */
export type NodeSeen = 'directory' | ContentId;
export type NamespaceOutput =
  | { readonly ok: true; readonly node?: NodeSeen; readonly entries?: readonly (readonly [name: string, node: NodeSeen])[] }
  | { readonly ok: false; readonly code: ErrorCodeName };

export function answer(root: DirectoryNode, input: NamespaceInput): { readonly root: DirectoryNode; readonly output: NamespaceOutput } {
  if (input.kind === 'stat' || input.kind === 'list') return { root, output: read(root, input) };
  const next = change(root, input);
  return typeof next === 'string' ? { root, output: { ok: false, code: next } } : { root: next, output: { ok: true } };
}

function read(root: DirectoryNode, input: Extract<NamespaceInput, { kind: 'stat' | 'list' }>): NamespaceOutput {
  const names = namesOf(input.path);
  if (typeof names === 'string') return { ok: false, code: names };
  const place = find(root, names);
  switch (place.kind) {
    case 'vacant': return { ok: false, code: 'not-found' };
    case 'blocked': return { ok: false, code: 'not-a-directory' };
    case 'file': return input.kind === 'stat' ? { ok: true, node: place.content } : { ok: false, code: 'not-a-directory' };
    case 'directory': return input.kind === 'stat' ? { ok: true, node: 'directory' } : { ok: true, entries: place.entries.map(({ name, node }) => [name, seen(node)]) };
    default: return unreachable(place);
  }
}

function seen(node: TreeNode): NodeSeen {
  return node.kind === 'file' ? node.content : 'directory';
}

/** The tree afterwards, or why it stays as it is. */
function change(root: DirectoryNode, input: NamespaceChange): DirectoryNode | ErrorCodeName {
  switch (input.kind) {
    case 'make-directory': return makeDirectory(root, input);
    case 'publish': return publish(root, input);
    case 'rename': return rename(root, input);
    case 'remove': return remove(root, input);
    default: return unreachable(input);
  }
}

function makeDirectory(root: DirectoryNode, { path, parents }: Change<'make-directory'>): DirectoryNode | ErrorCodeName {
  const names = namesOf(path);
  if (typeof names === 'string') return names;
  const place = find(root, names);
  switch (place.kind) {
    case 'blocked': return 'not-a-directory';
    case 'vacant': return place.above > 0 && parents === 'must-exist' ? 'not-found' : withNode(root, names, emptyDirectory);
    case 'file': return 'exists';
    case 'directory': return parents === 'must-exist' ? 'exists' : root;
    default: return unreachable(place);
  }
}

function publish(root: DirectoryNode, { path, parents, content, expect }: Change<'publish'>): DirectoryNode | ErrorCodeName {
  const names = namesOf(path);
  if (typeof names === 'string') return names;
  const place = find(root, names);
  switch (place.kind) {
    case 'blocked': return 'not-a-directory';
    case 'directory': return 'is-a-directory';
    case 'vacant': return place.above > 0 && parents === 'must-exist' ? 'not-found' : withNode(root, names, fileNode(contentOf(content)));
    case 'file': return expectsAbsent(expect) ? 'exists' : withNode(root, names, fileNode(contentOf(content)));
    default: return unreachable(place);
  }
}

function rename(root: DirectoryNode, { from, to, replace, expect }: Change<'rename'>): DirectoryNode | ErrorCodeName {
  const [source, target] = [namesOf(from), namesOf(to)];
  if (typeof source === 'string') return source;
  const moved = find(root, source);
  if (moved.kind === 'vacant') return 'not-found';
  if (moved.kind === 'blocked') return 'not-a-directory';
  if (source.length === 0) return 'busy';
  if (expectsAbsent(expect)) return 'exists';
  if (typeof target === 'string') return target;
  const replaced = find(root, target);
  if (target.length === 0) return 'busy';
  if (replaced.kind === 'blocked') return 'not-a-directory';
  if (replaced.kind === 'vacant' && replaced.above > 0) return 'not-found';
  if (from === to) return root;
  if (replaced.kind !== 'vacant' && replace === 'never') return 'exists';
  if (to.startsWith(`${from}/`)) return 'into-itself';
  if (replaced.kind === 'directory' && moved.kind === 'file') return 'is-a-directory';
  if (replaced.kind === 'file' && moved.kind === 'directory') return 'not-a-directory';
  if (replaced.kind === 'directory' && replaced.entries.length > 0) return 'not-empty';
  return withNode(withNode(root, source, undefined), target, moved);
}

function remove(root: DirectoryNode, { path, what, expect }: Change<'remove'>): DirectoryNode | ErrorCodeName {
  const names = namesOf(path);
  if (typeof names === 'string') return names;
  const place = find(root, names);
  if (place.kind === 'vacant') return 'not-found';
  if (place.kind === 'blocked') return 'not-a-directory';
  if (names.length === 0) return 'busy';
  if (expectsAbsent(expect)) return 'exists';
  if (what === 'file' && place.kind === 'directory') return 'is-a-directory';
  if (what === 'empty-directory' && place.kind === 'file') return 'not-a-directory';
  if (what === 'empty-directory' && place.kind === 'directory' && place.entries.length > 0) return 'not-empty';
  return withNode(root, names, undefined);
}

function expectsAbsent(expect: Expect | undefined): boolean {
  assert(expect?.kind !== 'version', 'the model of the namespace knows no versions');
  return expect !== undefined;
}

function namesOf(path: string): readonly string[] | ErrorCodeName {
  try {
    return parsePath(path);
  } catch (error) {
    if (isOffshoreError(error)) return error.code;
    throw error;
  }
}

/** Hashed once, however often the checker tries the operation. */
const contents = new WeakMap<FileContent, ContentId>();

export function contentOf(content: FileContent): ContentId {
  if (content.kind !== 'inline') return content.contentId;
  const known = contents.get(content);
  if (known !== undefined) return known;
  const { bytes } = content;
  const sha256 = (parts: readonly Uint8Array[]): Uint8Array => createHash('sha256').update(Buffer.concat(parts)).digest();
  const entries = bytes.length === 0 ? [] : [{ kind: 'chunk' as const, chunk: Buffer.from(sha256([bytes])).toString('hex') as ChunkId, bytes: bytes.length }];
  const id = contentIdOf({ bytes: bytes.length, chunkBytes: limits.chunkBytesDefault, entries }, sha256);
  contents.set(content, id);
  return id;
}

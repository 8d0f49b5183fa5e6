// A reference model of POSIX file operations on immutable trees. A step that is not atomic yields each of its
// intermediate states.

import { type TreeListing, hashOf, formatAttributes } from './tree-listing.ts';
import { bytesOf, type Step } from './step.ts';

interface Directory {
  readonly kind: 'directory';
  readonly mode: number;
}

interface FileEntry {
  readonly kind: 'file';
  /** Identifies the file. Hard links share this value. */
  readonly file: string;
}

interface FileState {
  readonly mode: number;
  readonly body: Buffer;
  readonly hash: string;
}

export interface FileTree {
  /** Keyed by path, excluding the root. */
  readonly entries: ReadonlyMap<string, Directory | FileEntry>;
  readonly files: ReadonlyMap<string, FileState>;
}

export interface Prediction {
  /** `ok`, or the errno name. */
  readonly result: string;
  /** The states that other clients may observe, ending with the final one. Empty if the step changes nothing. */
  readonly states: readonly FileTree[];
  /** The expected output of a `read`, `list` or `stat` step. */
  readonly output?: Buffer;
}

export const emptyTree: FileTree = { entries: new Map(), files: new Map() };
const defaultDirectory: Directory = { kind: 'directory', mode: 0o755 };

class ErrnoError extends Error {
  readonly errno: string;

  constructor(errno: string) {
    super(errno);
    this.errno = errno;
  }
}

export function predict(tree: FileTree, step: Step): Prediction {
  try {
    const output = outputOf(tree, step);
    return { result: 'ok', states: changesOf(tree, step), ...(output === undefined ? {} : { output }) };
  } catch (error) {
    if (!(error instanceof ErrnoError)) throw error;
    return { result: error.errno, states: [] };
  }
}

export function listModelTree({ entries, files }: FileTree): TreeListing {
  const first = new Map<string, string>();
  const links = linksIn(entries);
  return new Map(
    [...entries.keys()].sort().map((path) => {
      const entry = entries.get(path);
      if (entry?.kind !== 'file')
        return [path, formatAttributes({ ...(entry ?? defaultDirectory), links: 1, bytes: 0 })];
      const state = files.get(entry.file) as FileState;
      const name = first.get(entry.file) ?? path;
      first.set(entry.file, name);
      return [
        path,
        `${fileAttributes(state, links.get(entry.file))} ${state.hash}${name === path ? '' : ` is ${name}`}`,
      ];
    }),
  );
}

/** Merges trees that have no path in common. */
export function mergeTrees(trees: readonly FileTree[]): FileTree {
  return {
    entries: new Map(trees.flatMap(({ entries }) => [...entries])),
    files: new Map(trees.flatMap(({ files }) => [...files])),
  };
}

/** Returns a tree that contains the given tree as its directory `name`. */
export function inDirectory(name: string, { entries, files }: FileTree): FileTree {
  const descendants = [...entries].map(([path, entry]) => [`${name}/${path}`, entry] as const);
  return { entries: new Map([[name, defaultDirectory] as const, ...descendants]), files };
}

/** Returns a copy of the tree in which the file has the given content. */
export function withBody(tree: FileTree, path: string, body: Buffer): FileTree {
  const file = fileAt(tree, path);
  return withFile(tree, file, { ...(tree.files.get(file) as FileState), body, hash: hashOf(body) });
}

export function bodyAt(tree: FileTree, path: string): Buffer {
  return (tree.files.get(fileAt(tree, path)) as FileState).body;
}

function outputOf(tree: FileTree, step: Step): Buffer | undefined {
  switch (step.kind) {
    case 'read':
      return bodyAt(tree, step.path);
    case 'list':
      if (mustFind(tree, step.path).kind === 'file') throw new ErrnoError('ENOTDIR');
      return Buffer.from(namesIn(tree, step.path).join('\n'));
    case 'stat': {
      const entry = mustFind(tree, step.path);
      if (entry.kind === 'directory') return Buffer.from(formatAttributes({ ...entry, links: 1, bytes: 0 }));
      return Buffer.from(fileAttributes(tree.files.get(entry.file), linksIn(tree.entries).get(entry.file)));
    }
    default:
      return undefined;
  }
}

function changesOf(tree: FileTree, step: Step): readonly FileTree[] {
  switch (step.kind) {
    case 'create':
    case 'hold':
      mustNotExist(tree, step.path);
      return applyCreate(tree, step);
    case 'write':
      if (entryAt(tree, step.path) === undefined) return applyCreate(tree, step);
      return [withBody(tree, step.path, bytesOf(step.text))];
    case 'append':
    case 'close-held':
      return [withBody(tree, step.path, Buffer.concat([bodyAt(tree, step.path), bytesOf(step.text)]))];
    case 'truncate': {
      const body = Buffer.alloc(step.bytes);
      bodyAt(tree, step.path).copy(body);
      return [withBody(tree, step.path, body)];
    }
    case 'chmod': {
      const entry = mustFind(tree, step.path);
      const { mode } = step;
      if (entry.kind === 'directory') return [withEntry(tree, step.path, { kind: 'directory', mode })];
      return [withFile(tree, entry.file, { ...(tree.files.get(entry.file) as FileState), mode })];
    }
    case 'mkdir':
      mustNotExist(tree, step.path);
      return [withEntry(tree, step.path, defaultDirectory)];
    case 'rmdir':
      if (mustFind(tree, step.path).kind === 'file') throw new ErrnoError('ENOTDIR');
      if (namesIn(tree, step.path).length > 0) throw new ErrnoError('ENOTEMPTY');
      return [withEntry(tree, step.path, undefined)];
    case 'remove':
      if (mustFind(tree, step.path).kind === 'directory') throw new ErrnoError('EISDIR');
      return [withEntry(tree, step.path, undefined)];
    case 'rename':
      return applyRename(tree, step);
    case 'link': {
      const entry = mustFind(tree, step.from);
      mustNotExist(tree, step.to);
      if (entry.kind === 'directory') throw new ErrnoError('EPERM');
      return [withEntry(tree, step.to, entry)];
    }
    case 'sync':
    case 'read':
    case 'list':
    case 'stat':
      mustFind(tree, step.path);
      return [];
    case 'append-held':
      return [];
  }
}

/** The checks are in the same order as in Linux, so that the same errno is returned when several apply. */
function applyRename(
  tree: FileTree,
  { from, to }: { readonly from: string; readonly to: string },
): readonly FileTree[] {
  mustHaveParent(tree, from);
  const replaced = entryAt(tree, to);
  const entry = mustFind(tree, from);
  if (to.startsWith(`${from}/`)) throw new ErrnoError('EINVAL');
  if (from.startsWith(`${to}/`)) throw new ErrnoError('ENOTEMPTY');
  if (from === to || (entry.kind === 'file' && replaced?.kind === 'file' && replaced.file === entry.file)) return [];
  if (entry.kind === 'directory' && replaced?.kind === 'file') throw new ErrnoError('ENOTDIR');
  if (entry.kind === 'file' && replaced?.kind === 'directory') throw new ErrnoError('EISDIR');
  if (replaced?.kind === 'directory' && namesIn(tree, to).length > 0) throw new ErrnoError('ENOTEMPTY');
  const entries = [...tree.entries].flatMap(([path, each]) => {
    if (path === to) return [];
    const isMoved = path === from || path.startsWith(`${from}/`);
    return [[isMoved ? `${to}${path.slice(from.length)}` : path, each] as const];
  });
  return [withoutUnlinked({ entries: new Map(entries), files: tree.files })];
}

/** Other clients can see a new file while it is still empty. */
function applyCreate(tree: FileTree, { path, text }: Extract<Step, { readonly text: unknown }>): readonly FileTree[] {
  const empty = withFile(withEntry(tree, path, { kind: 'file', file: text.tag }), text.tag, {
    mode: 0o644,
    body: Buffer.alloc(0),
    hash: hashOf(Buffer.alloc(0)),
  });
  return text.bytes === 0 ? [empty] : [empty, withBody(empty, path, bytesOf(text))];
}

function withFile(tree: FileTree, file: string, state: FileState): FileTree {
  return { entries: tree.entries, files: new Map(tree.files).set(file, state) };
}

function withEntry(tree: FileTree, path: string, entry: Directory | FileEntry | undefined): FileTree {
  const entries = new Map(tree.entries);
  if (entry !== undefined) return { entries: entries.set(path, entry), files: tree.files };
  entries.delete(path);
  return withoutUnlinked({ entries, files: tree.files });
}

/** Drops files whose link count is zero. */
function withoutUnlinked({ entries, files }: FileTree): FileTree {
  const links = linksIn(entries);
  return { entries, files: new Map([...files].filter(([file]) => links.has(file))) };
}

function linksIn(entries: FileTree['entries']): ReadonlyMap<string, number> {
  const links = new Map<string, number>();
  for (const entry of entries.values())
    if (entry.kind === 'file') links.set(entry.file, (links.get(entry.file) ?? 0) + 1);
  return links;
}

function namesIn({ entries }: FileTree, path: string): readonly string[] {
  const prefix = path === '.' ? '' : `${path}/`;
  const descendants = [...entries.keys()]
    .filter((each) => each.startsWith(prefix))
    .map((each) => each.slice(prefix.length));
  return descendants.filter((name) => !name.includes('/')).sort();
}

function entryAt(tree: FileTree, path: string): Directory | FileEntry | undefined {
  if (path === '.') return defaultDirectory;
  mustHaveParent(tree, path);
  return tree.entries.get(path);
}

function mustHaveParent({ entries }: FileTree, path: string): void {
  for (let end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
    const parent = entries.get(path.slice(0, end));
    if (parent === undefined) throw new ErrnoError('ENOENT');
    if (parent.kind === 'file') throw new ErrnoError('ENOTDIR');
  }
}

function mustFind(tree: FileTree, path: string): Directory | FileEntry {
  const entry = entryAt(tree, path);
  if (entry === undefined) throw new ErrnoError('ENOENT');
  return entry;
}

function fileAt(tree: FileTree, path: string): string {
  const entry = mustFind(tree, path);
  if (entry.kind === 'directory') throw new ErrnoError('EISDIR');
  return entry.file;
}

function mustNotExist(tree: FileTree, path: string): void {
  if (entryAt(tree, path) !== undefined) throw new ErrnoError('EEXIST');
}

function fileAttributes(state: FileState | undefined, links = 1): string {
  const { mode = 0, body = Buffer.alloc(0) } = state ?? {};
  return formatAttributes({ kind: 'file', mode, links, bytes: body.length });
}

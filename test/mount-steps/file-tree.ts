// A reference model of POSIX file operations on immutable trees. A step that is not atomic yields each of its
// intermediate states.

import { type TreeListing, hashOf, formatAttributes } from './facts.ts';
import { bytesOf, type Step } from './step.ts';

interface Directory {
  readonly kind: 'directory';
  readonly mode: number;
}

interface FileName {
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
  readonly places: ReadonlyMap<string, Directory | FileName>;
  readonly files: ReadonlyMap<string, FileState>;
}

export interface Prediction {
  /** `ok`, or the errno name. */
  readonly result: string;
  /** The states that other clients may observe, ending with the final one. Empty if the step changes nothing. */
  readonly states: readonly FileTree[];
  /** The expected output of a `read`, `list` or `stat` step. */
  readonly seen?: Buffer;
}

export const emptyTree: FileTree = { places: new Map(), files: new Map() };
const top: Directory = { kind: 'directory', mode: 0o755 };

class ErrnoError extends Error {
  readonly errno: string;

  constructor(errno: string) {
    super(errno);
    this.errno = errno;
  }
}

export function predict(tree: FileTree, step: Step): Prediction {
  try {
    const seen = outputOf(tree, step);
    return { result: 'ok', states: changesOf(tree, step), ...(seen === undefined ? {} : { seen }) };
  } catch (error) {
    if (!(error instanceof ErrnoError)) throw error;
    return { result: error.errno, states: [] };
  }
}

export function listModelTree({ places, files }: FileTree): TreeListing {
  const first = new Map<string, string>();
  const links = linksIn(places);
  return new Map(
    [...places.keys()].sort().map((path) => {
      const place = places.get(path);
      if (place?.kind !== 'file') return [path, formatAttributes({ ...(place ?? top), links: 1, bytes: 0 })];
      const state = files.get(place.file) as FileState;
      const name = first.get(place.file) ?? path;
      first.set(place.file, name);
      return [path, `${fileFacts(state, links.get(place.file))} ${state.hash}${name === path ? '' : ` is ${name}`}`];
    }),
  );
}

/** Merges trees that have no path in common. */
export function joined(trees: readonly FileTree[]): FileTree {
  return {
    places: new Map(trees.flatMap(({ places }) => [...places])),
    files: new Map(trees.flatMap(({ files }) => [...files])),
  };
}

/** Returns a tree that contains the given tree as its directory `name`. */
export function inDirectory(name: string, { places, files }: FileTree): FileTree {
  const below = [...places].map(([path, place]) => [`${name}/${path}`, place] as const);
  return { places: new Map([[name, top] as const, ...below]), files };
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
      const place = mustFind(tree, step.path);
      if (place.kind === 'directory') return Buffer.from(formatAttributes({ ...place, links: 1, bytes: 0 }));
      return Buffer.from(fileFacts(tree.files.get(place.file), linksIn(tree.places).get(place.file)));
    }
    default:
      return undefined;
  }
}

function changesOf(tree: FileTree, step: Step): readonly FileTree[] {
  switch (step.kind) {
    case 'create':
    case 'hold':
      mustBeFree(tree, step.path);
      return created(tree, step);
    case 'write':
      if (placeAt(tree, step.path) === undefined) return created(tree, step);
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
      const place = mustFind(tree, step.path);
      const { mode } = step;
      if (place.kind === 'directory') return [withPlace(tree, step.path, { kind: 'directory', mode })];
      return [withFile(tree, place.file, { ...(tree.files.get(place.file) as FileState), mode })];
    }
    case 'mkdir':
      mustBeFree(tree, step.path);
      return [withPlace(tree, step.path, top)];
    case 'rmdir':
      if (mustFind(tree, step.path).kind === 'file') throw new ErrnoError('ENOTDIR');
      if (namesIn(tree, step.path).length > 0) throw new ErrnoError('ENOTEMPTY');
      return [withPlace(tree, step.path, undefined)];
    case 'remove':
      if (mustFind(tree, step.path).kind === 'directory') throw new ErrnoError('EISDIR');
      return [withPlace(tree, step.path, undefined)];
    case 'rename':
      return renamed(tree, step);
    case 'link': {
      const place = mustFind(tree, step.from);
      mustBeFree(tree, step.to);
      if (place.kind === 'directory') throw new ErrnoError('EPERM');
      return [withPlace(tree, step.to, place)];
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
function renamed(tree: FileTree, { from, to }: { readonly from: string; readonly to: string }): readonly FileTree[] {
  mustHaveParent(tree, from);
  const replaced = placeAt(tree, to);
  const place = mustFind(tree, from);
  if (to.startsWith(`${from}/`)) throw new ErrnoError('EINVAL');
  if (from.startsWith(`${to}/`)) throw new ErrnoError('ENOTEMPTY');
  if (from === to || (place.kind === 'file' && replaced?.kind === 'file' && replaced.file === place.file)) return [];
  if (place.kind === 'directory' && replaced?.kind === 'file') throw new ErrnoError('ENOTDIR');
  if (place.kind === 'file' && replaced?.kind === 'directory') throw new ErrnoError('EISDIR');
  if (replaced?.kind === 'directory' && namesIn(tree, to).length > 0) throw new ErrnoError('ENOTEMPTY');
  const places = [...tree.places].flatMap(([path, each]) => {
    if (path === to) return [];
    const isMoved = path === from || path.startsWith(`${from}/`);
    return [[isMoved ? `${to}${path.slice(from.length)}` : path, each] as const];
  });
  return [withoutUnlinked({ places: new Map(places), files: tree.files })];
}

/** Other clients can see a new file while it is still empty. */
function created(tree: FileTree, { path, text }: Extract<Step, { readonly text: unknown }>): readonly FileTree[] {
  const empty = withFile(withPlace(tree, path, { kind: 'file', file: text.tag }), text.tag, {
    mode: 0o644,
    body: Buffer.alloc(0),
    hash: hashOf(Buffer.alloc(0)),
  });
  return text.bytes === 0 ? [empty] : [empty, withBody(empty, path, bytesOf(text))];
}

function withFile(tree: FileTree, file: string, state: FileState): FileTree {
  return { places: tree.places, files: new Map(tree.files).set(file, state) };
}

function withPlace(tree: FileTree, path: string, place: Directory | FileName | undefined): FileTree {
  const places = new Map(tree.places);
  if (place !== undefined) return { places: places.set(path, place), files: tree.files };
  places.delete(path);
  return withoutUnlinked({ places, files: tree.files });
}

/** Drops files whose link count is zero. */
function withoutUnlinked({ places, files }: FileTree): FileTree {
  const links = linksIn(places);
  return { places, files: new Map([...files].filter(([file]) => links.has(file))) };
}

function linksIn(places: FileTree['places']): ReadonlyMap<string, number> {
  const links = new Map<string, number>();
  for (const place of places.values())
    if (place.kind === 'file') links.set(place.file, (links.get(place.file) ?? 0) + 1);
  return links;
}

function namesIn({ places }: FileTree, path: string): readonly string[] {
  const above = path === '.' ? '' : `${path}/`;
  const below = [...places.keys()].filter((each) => each.startsWith(above)).map((each) => each.slice(above.length));
  return below.filter((name) => !name.includes('/')).sort();
}

function placeAt(tree: FileTree, path: string): Directory | FileName | undefined {
  if (path === '.') return top;
  mustHaveParent(tree, path);
  return tree.places.get(path);
}

function mustHaveParent({ places }: FileTree, path: string): void {
  for (let end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
    const above = places.get(path.slice(0, end));
    if (above === undefined) throw new ErrnoError('ENOENT');
    if (above.kind === 'file') throw new ErrnoError('ENOTDIR');
  }
}

function mustFind(tree: FileTree, path: string): Directory | FileName {
  const place = placeAt(tree, path);
  if (place === undefined) throw new ErrnoError('ENOENT');
  return place;
}

function fileAt(tree: FileTree, path: string): string {
  const place = mustFind(tree, path);
  if (place.kind === 'directory') throw new ErrnoError('EISDIR');
  return place.file;
}

function mustBeFree(tree: FileTree, path: string): void {
  if (placeAt(tree, path) !== undefined) throw new ErrnoError('EEXIST');
}

function fileFacts(state: FileState | undefined, links = 1): string {
  const { mode = 0, body = Buffer.alloc(0) } = state ?? {};
  return formatAttributes({ kind: 'file', mode, links, bytes: body.length });
}

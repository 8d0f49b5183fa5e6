// Models links. A link serves only its original directory at its original path, with its creator's current permissions.

import { assume, must, View } from './access.ts';
import { write } from './changes.ts';
import { type Account, type Entry, entryAt, type Node, type State } from './tree.ts';

export interface Link {
  readonly kind: 'file' | 'directory' | 'upload';
  readonly creator: Account;
  /** `typedPath` is the path as the creator entered it. `path` has its symbolic links resolved. */
  readonly typedPath: string;
  readonly path: string;
  /** The identity of the shared directory, or of the parent of a shared file. */
  readonly identity: number;
  readonly createdAt: number;
}

export function makeLink(view: View, typedPath: string, use: 'read' | 'add'): Link {
  const { account, state } = view;
  const followed: Node[] = [];
  const { node, parent, path } = view.entry(typedPath, 'follow', followed);
  assume(use === 'read' || (node.kind === 'directory' && followed.length === 0));
  must(
    followed.every(({ uid }) => uid === 0 || uid === account.uid),
    "the path traverses another user's symbolic link",
  );
  const kind = node.kind === 'file' ? 'file' : use === 'read' ? 'directory' : 'upload';
  return {
    kind,
    creator: account,
    typedPath,
    path,
    identity: (kind === 'file' ? parent : node).identity,
    createdAt: state.step,
  };
}

/** `below` is relative to the shared directory, and is empty for a link to a file. */
export function readByLink(state: State, link: Link, below: string): string {
  must(link.kind !== 'upload', 'an upload link does not allow reading');
  const entry = reachByLink(state, link, below);
  assume(entry.node.kind !== 'directory' || link.kind === 'file');
  must((entry.node.movedUnreadAt ?? -1) < link.createdAt, 'a user who could not read the file moved it there');
  return new View(state, link.creator).mustRead(entry);
}

export function listByLink(state: State, link: Link): readonly string[] {
  must(link.kind === 'directory', 'the link does not allow listing');
  const { children } = new View(state, link.creator).list(reachByLink(state, link, '').path);
  return [...children].filter(([, { kind }]) => kind !== 'symlink').map(([name]) => name);
}

export function addByLink(state: State, link: Link, name: string, content: string): void {
  must(link.kind === 'upload', 'the link does not allow uploads');
  const { node, path } = reachByLink(state, link, '');
  must(!node.children.has(name), 'an upload link cannot overwrite a file');
  write(new View(state, link.creator), `${path}/${name}`, { content, mode: undefined, mtimeMs: undefined, how: 'put' });
}

function reachByLink(state: State, link: Link, below: string): Entry {
  const view = new View(state, link.creator);
  const top = view.entry(link.typedPath, 'follow');
  must(
    top.path === link.path && (link.kind === 'file' ? top.parent : top.node).identity === link.identity,
    'the target of the link was replaced',
  );
  if (below === '') return top;
  const entry = entryAt(state, `${top.path}/${below}`);
  must(entry, 'the path does not exist, or traverses a symbolic link');
  return view.entry(entry.path, 'keep');
}

// What a link serves: the folder that it was made for, at the path where it was made, with its maker's present rights.

import { assume, must, View } from './access.ts';
import { write } from './changes.ts';
import { type Account, type Entry, entryAt, type Node, type State } from './tree.ts';

export interface Link {
  readonly kind: 'file' | 'folder' | 'upload';
  readonly maker: Account;
  /** As the maker typed it, and without symbolic links. */
  readonly typedPath: string;
  readonly path: string;
  /** Of the folder; for a file, of its parent. */
  readonly identity: number;
  readonly madeAt: number;
}

export function makeLink(view: View, typedPath: string, use: 'read' | 'add'): Link {
  const { account, state } = view;
  const followed: Node[] = [];
  const { node, parent, path } = view.entry(typedPath, 'follow', followed);
  assume(use === 'read' || (node.kind === 'directory' && followed.length === 0));
  must(
    followed.every(({ uid }) => uid === 0 || uid === account.uid),
    "the path passes another user's symbolic link",
  );
  const kind = node.kind === 'file' ? 'file' : use === 'read' ? 'folder' : 'upload';
  return {
    kind,
    maker: account,
    typedPath,
    path,
    identity: (kind === 'file' ? parent : node).identity,
    madeAt: state.step,
  };
}

/** `below`: relative to the shared folder; empty for a link to a file. */
export function readByLink(state: State, link: Link, below: string): string {
  must(link.kind !== 'upload', 'an upload link serves nothing');
  const entry = reachByLink(state, link, below);
  assume(entry.node.kind !== 'directory' || link.kind === 'file');
  must((entry.node.movedUnreadAt ?? -1) < link.madeAt, 'a user who could not read the file moved it there');
  return new View(state, link.maker).mustRead(entry);
}

export function listByLink(state: State, link: Link): readonly string[] {
  must(link.kind === 'folder', 'the link is not for reading a folder');
  const { children } = new View(state, link.maker).list(reachByLink(state, link, '').path);
  return [...children].filter(([, { kind }]) => kind !== 'symlink').map(([name]) => name);
}

export function addByLink(state: State, link: Link, name: string, content: string): void {
  must(link.kind === 'upload', 'the link is not for uploads');
  const { node, path } = reachByLink(state, link, '');
  must(!node.children.has(name), 'an upload link replaces nothing');
  write(new View(state, link.maker), `${path}/${name}`, { content, mode: undefined, mtimeMs: undefined, how: 'put' });
}

function reachByLink(state: State, link: Link, below: string): Entry {
  const view = new View(state, link.maker);
  const top = view.entry(link.typedPath, 'follow');
  must(
    top.path === link.path && (link.kind === 'file' ? top.parent : top.node).identity === link.identity,
    'it is not what the link was made for',
  );
  if (below === '') return top;
  const entry = entryAt(state, `${top.path}/${below}`);
  must(entry, 'nothing is there, or a symbolic link is on the way');
  return view.entry(entry.path, 'keep');
}

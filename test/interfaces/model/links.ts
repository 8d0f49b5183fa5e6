// Models links. A link serves only its original directory at its original path, with its creator's current permissions.

import { assume, must, AccountView } from './access.ts';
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

export function createLink(view: AccountView, typedPath: string, access: 'read' | 'add'): Link {
  const { account, state } = view;
  const followed: Node[] = [];
  const { node, parent, path } = view.entry(typedPath, 'follow', followed);
  assume(access === 'read' || (node.kind === 'directory' && followed.length === 0));
  must(
    followed.every(({ uid }) => uid === 0 || uid === account.uid),
    "the path traverses another user's symbolic link",
  );
  const kind = node.kind === 'file' ? 'file' : access === 'read' ? 'directory' : 'upload';
  return {
    kind,
    creator: account,
    typedPath,
    path,
    identity: (kind === 'file' ? parent : node).identity,
    createdAt: state.step,
  };
}

/** `relativePath` is relative to the shared directory, and is empty for a link to a file. */
export function readByLink(state: State, link: Link, relativePath: string): string {
  must(link.kind !== 'upload', 'an upload link does not allow reading');
  const entry = resolveByLink(state, link, relativePath);
  assume(entry.node.kind !== 'directory' || link.kind === 'file');
  must((entry.node.movedUnreadAt ?? -1) < link.createdAt, 'a user who could not read the file moved it there');
  return new AccountView(state, link.creator).mustRead(entry);
}

export function listByLink(state: State, link: Link): readonly string[] {
  must(link.kind === 'directory', 'the link does not allow listing');
  const { children } = new AccountView(state, link.creator).browse(resolveByLink(state, link, '').path);
  return [...children].filter(([, { kind }]) => kind !== 'symlink').map(([name]) => name);
}

export function uploadByLink(state: State, link: Link, name: string, content: string): void {
  must(link.kind === 'upload', 'the link does not allow uploads');
  const { node, path } = resolveByLink(state, link, '');
  must(!node.children.has(name), 'an upload link cannot overwrite a file');
  write(new AccountView(state, link.creator), `${path}/${name}`, {
    content,
    mode: undefined,
    mtimeMs: undefined,
    how: 'put',
  });
}

function resolveByLink(state: State, link: Link, relativePath: string): Entry {
  const view = new AccountView(state, link.creator);
  const shared = view.entry(link.typedPath, 'follow');
  must(
    shared.path === link.path && (link.kind === 'file' ? shared.parent : shared.node).identity === link.identity,
    'the target of the link was replaced',
  );
  if (relativePath === '') return shared;
  const entry = entryAt(state, `${shared.path}/${relativePath}`);
  must(entry, 'the path does not exist, or traverses a symbolic link');
  return view.entry(entry.path, 'keep');
}

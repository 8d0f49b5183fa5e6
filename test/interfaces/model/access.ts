// Models the authorization of path resolution, reads and listings, as specified in docs/security.md and docs/s3.md. A
// failed check throws `Denied`.

import {
  type Account,
  bucketAt,
  type Entry,
  entriesOf,
  isAtOrBelow,
  type Node,
  type ResolvedPath,
  type Right,
  type State,
  type User,
} from './tree.ts';

export class Denied extends Error {}

/** The manual allows either outcome, or the model does not cover the case. The step or read is skipped. */
export class Unspecified extends Error {}

export function must(condition: unknown, reason: string): asserts condition {
  if (!condition) throw new Denied(reason);
}

export function assume(condition: unknown): asserts condition {
  if (!condition) throw new Unspecified();
}

export function isAllowed(rule: () => unknown): boolean {
  try {
    rule();
    return true;
  } catch (error) {
    if (error instanceof Denied) return false;
    throw error;
  }
}

export function hasPermission(user: User, node: Node, required: string): boolean {
  const bits = node.mode >> (node.uid === user.uid ? 6 : user.groups.includes(node.gid) ? 3 : 0);
  return user.uid === 0 || [...required].every((letter) => (bits & (4 >> 'rwx'.indexOf(letter))) !== 0);
}

export function owns(user: User, node: Node): boolean {
  return user.uid === 0 || node.uid === user.uid;
}

/** One account's view of the tree. On a mount, the kernel resolves symbolic links and applies its own rules. */
export class AccountView {
  readonly state: State;
  readonly account: Account;
  readonly #symlinkResolver: 'cluster' | 'kernel';

  constructor(state: State, account: Account, symlinkResolver: 'cluster' | 'kernel' = 'cluster') {
    this.state = state;
    this.account = account;
    this.#symlinkResolver = symlinkResolver;
  }

  /** Resolves a path, whose last component need not exist. Appends each traversed symbolic link to `followed`. */
  resolve(path: string, last: 'follow' | 'keep', followed: Node[] = []): ResolvedPath {
    const scope = this.state.scopes.get(this.account.label);
    must(scope?.isRevoked !== true, 'the key was revoked');
    const scopeEntry = entriesOf(this.state).find(({ node }) => node.id === scope?.id);
    const [ancestors, names, remaining] = [[this.state.root], [] as string[], path.split('/').slice(1)];
    for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
      if (name === '..') {
        assume(ancestors.length > 1 && remaining.length > 0);
        ancestors.pop();
        names.pop();
        continue;
      }
      const parent = ancestors.at(-1) as Node;
      const node = parent.children.get(name);
      const resolved = { path: `/${[...names, name].join('/')}`, name, ancestors: [...ancestors], parent, node };
      must(hasPermission(this.account, parent, 'x'), `no search permission on the parent of ${resolved.path}`);
      must(
        scope === undefined ||
          (scopeEntry && (isAtOrBelow(resolved.path, scopeEntry.path) || isAtOrBelow(scopeEntry.path, resolved.path))),
        `${resolved.path} is outside the key's scope`,
      );
      if (node?.kind === 'symlink' && (remaining.length > 0 || last === 'follow')) {
        const isProtected = (parent.mode & 0o1002) === 0o1002 && ![this.account.uid, parent.uid].includes(node.uid);
        assume(this.#symlinkResolver === 'cluster' || (scope === undefined && !isProtected));
        must(!isProtected, `${resolved.path} is another user's symbolic link in a sticky directory`);
        must(followed.push(node) <= 40, 'too many symbolic links');
        remaining.unshift(...node.content.split('/'));
      } else if (remaining.length === 0) {
        assume(node?.bucket !== undefined || !parent.isShared);
        return resolved;
      } else {
        must(node?.kind === 'directory', `${resolved.path} is not a directory`);
        ancestors.push(node);
        names.push(name);
      }
    }
    throw new Unspecified();
  }

  entry(path: string, last: 'follow' | 'keep', followed: Node[] = []): Entry {
    const resolved = this.resolve(path, last, followed);
    must(resolved.node, `${resolved.path} does not exist`);
    return { ...resolved, node: resolved.node };
  }

  /** Whether the key's scope grants `right` on the last of `nodes`, which is a chain from the root. */
  grants(nodes: readonly Node[], right: Right): boolean {
    const { rights, label } = this.account;
    return (
      rights === undefined ||
      (rights.includes(right) && nodes.some(({ id }) => id === this.state.scopes.get(label)?.id))
    );
  }

  /** A Deny in a bucket policy applies to every interface. Root is exempt, except through S3. */
  isDeniedByPolicy(resolved: Pick<ResolvedPath, 'ancestors' | 'path'>): boolean {
    const bucket = bucketAt(resolved);
    const policy = bucket?.settings.policy;
    return policy?.deniedUser === this.account.name && bucket?.key.startsWith(`${policy.denied}/`) === true;
  }

  mustRead(entry: Entry): string {
    must(entry.node.kind === 'file', `${entry.path} is not a file`);
    must(hasPermission(this.account, entry.node, 'r'), `no read permission on ${entry.path}`);
    must(this.grants(entry.ancestors, 'read'), 'the key lacks the read right for this path');
    must(!this.isDeniedByPolicy(entry), 'the bucket policy denies reading');
    return entry.node.content;
  }

  read(path: string): string {
    const entry = this.entry(path, 'follow');
    assume(entry.node.kind === 'file');
    return this.mustRead(entry);
  }

  list(path: string): Node {
    const { node, ancestors } = this.entry(path, 'follow');
    assume(node.kind === 'directory');
    must(hasPermission(this.account, node, 'rx'), `no read or search permission on ${path}`);
    must(this.grants([...ancestors, node], 'list'), 'the key lacks the list right for this path');
    return node;
  }
}

/**
 * Reading history requires permission both then and now. `isCertain` is false if the cluster may still deny the read,
 * for example because the file or an ancestor has since been moved or removed.
 */
export function readHistory(
  earlier: State,
  now: State,
  account: Account,
  path: string,
): { readonly content: string; readonly isCertain: boolean } {
  // Scoped keys are not modelled here, because a scope refers to the current tree.
  assume(account.rights === undefined);
  const old = new AccountView(earlier, account).entry(path, 'follow');
  assume(old.node.kind === 'file');
  const content = new AccountView(earlier, account).mustRead(old);
  const current = entriesOf(now).find(({ node }) => node.id === old.node.id);
  if (current !== undefined) new AccountView(now, account).read(current.path);
  const ids = ({ ancestors }: Entry): string => ancestors.map(({ id }) => id).join();
  return { content, isCertain: old.path === path && current !== undefined && ids(current) === ids(old) };
}

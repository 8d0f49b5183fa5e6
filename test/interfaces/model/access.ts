// Models the authorization of path resolution, reads and listings, as specified in docs/security.md and docs/s3.md. A
// failed check throws `Denied`.

import {
  type Account,
  bucketAt,
  type Entry,
  entriesOf,
  isAtOrBelow,
  type Node,
  type Place,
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

export function has(user: User, node: Node, need: string): boolean {
  const bits = node.mode >> (node.uid === user.uid ? 6 : user.groups.includes(node.gid) ? 3 : 0);
  return user.uid === 0 || [...need].every((letter) => (bits & (4 >> 'rwx'.indexOf(letter))) !== 0);
}

export function owns(user: User, node: Node): boolean {
  return user.uid === 0 || node.uid === user.uid;
}

/** One account's view of the tree. On a mount, the kernel resolves symbolic links and applies its own rules. */
export class View {
  readonly state: State;
  readonly account: Account;
  readonly #follower: 'cluster' | 'kernel';

  constructor(state: State, account: Account, follower: 'cluster' | 'kernel' = 'cluster') {
    this.state = state;
    this.account = account;
    this.#follower = follower;
  }

  /** Resolves a path, whose last component need not exist. Appends each traversed symbolic link to `followed`. */
  reach(path: string, last: 'follow' | 'keep', followed: Node[] = []): Place {
    const scope = this.state.scopes.get(this.account.label);
    must(scope?.isRevoked !== true, 'the key was revoked');
    const toScope = entriesOf(this.state).find(({ node }) => node.id === scope?.id);
    const [ancestors, names, left] = [[this.state.root], [] as string[], path.split('/').slice(1)];
    for (let name = left.shift(); name !== undefined; name = left.shift()) {
      if (name === '..') {
        assume(ancestors.length > 1 && left.length > 0);
        ancestors.pop();
        names.pop();
        continue;
      }
      const parent = ancestors.at(-1) as Node;
      const node = parent.children.get(name);
      const place = { path: `/${[...names, name].join('/')}`, name, ancestors: [...ancestors], parent, node };
      must(has(this.account, parent, 'x'), `no search permission on the parent of ${place.path}`);
      must(
        scope === undefined ||
          (toScope && (isAtOrBelow(place.path, toScope.path) || isAtOrBelow(toScope.path, place.path))),
        `${place.path} is outside the key's scope`,
      );
      if (node?.kind === 'symlink' && (left.length > 0 || last === 'follow')) {
        const isProtected = (parent.mode & 0o1002) === 0o1002 && ![this.account.uid, parent.uid].includes(node.uid);
        assume(this.#follower === 'cluster' || (scope === undefined && !isProtected));
        must(!isProtected, `${place.path} is another user's symbolic link in a sticky directory`);
        must(followed.push(node) <= 40, 'too many symbolic links');
        left.unshift(...node.content.split('/'));
      } else if (left.length === 0) {
        assume(node?.bucket !== undefined || !parent.isShared);
        return place;
      } else {
        must(node?.kind === 'directory', `${place.path} is not a directory`);
        ancestors.push(node);
        names.push(name);
      }
    }
    throw new Unspecified();
  }

  entry(path: string, last: 'follow' | 'keep', followed: Node[] = []): Entry {
    const place = this.reach(path, last, followed);
    must(place.node, `${place.path} does not exist`);
    return { ...place, node: place.node };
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
  isDeniedByPolicy(place: Pick<Place, 'ancestors' | 'path'>): boolean {
    const bucket = bucketAt(place);
    const policy = bucket?.settings.policy;
    return policy?.deniedUser === this.account.name && bucket?.key.startsWith(`${policy.denied}/`) === true;
  }

  mustRead(entry: Entry): string {
    must(entry.node.kind === 'file', `${entry.path} is not a file`);
    must(has(this.account, entry.node, 'r'), `no read permission on ${entry.path}`);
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
    must(has(this.account, node, 'rx'), `no read or search permission on ${path}`);
    must(this.grants([...ancestors, node], 'list'), 'the key lacks the list right for this path');
    return node;
  }
}

/**
 * Reading history requires permission both then and now. `isCertain` is false if the cluster may still deny the read,
 * for example because the file or an ancestor has since been moved or removed.
 */
export function readPast(
  then: State,
  now: State,
  account: Account,
  path: string,
): { readonly content: string; readonly isCertain: boolean } {
  // Scoped keys are not modelled here, because a scope refers to the current tree.
  assume(account.rights === undefined);
  const old = new View(then, account).entry(path, 'follow');
  assume(old.node.kind === 'file');
  const content = new View(then, account).mustRead(old);
  const present = entriesOf(now).find(({ node }) => node.id === old.node.id);
  if (present !== undefined) new View(now, account).read(present.path);
  const ids = ({ ancestors }: Entry): string => ancestors.map(({ id }) => id).join();
  return { content, isCertain: old.path === path && present !== undefined && ids(present) === ids(old) };
}

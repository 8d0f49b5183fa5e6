// Who may reach, read and list what, as docs/security.md and docs/s3.md say. A rule that refuses throws `Denied`.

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

/** The manual allows both outcomes, or the model does not describe the case. Such a step is not taken, and such a read is not checked. */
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

/** The tree as one account may use it. On a mount the kernel follows symbolic links, by its own rules. */
export class View {
  readonly state: State;
  readonly account: Account;
  readonly #follower: 'cluster' | 'kernel';

  constructor(state: State, account: Account, follower: 'cluster' | 'kernel' = 'cluster') {
    this.state = state;
    this.account = account;
    this.#follower = follower;
  }

  /** `followed` receives the symbolic links on the way. The last name may be missing. */
  reach(path: string, last: 'follow' | 'keep', followed: Node[] = []): Place {
    const scope = this.state.scopes.get(this.account.label);
    must(scope?.isRevoked !== true, 'the key was revoked');
    const toScope = entriesOf(this.state).find(({ node }) => node.id === scope?.id);
    const [way, names, left] = [[this.state.root], [] as string[], path.split('/').slice(1)];
    for (let name = left.shift(); name !== undefined; name = left.shift()) {
      if (name === '..') {
        assume(way.length > 1 && left.length > 0);
        way.pop();
        names.pop();
        continue;
      }
      const parent = way.at(-1) as Node;
      const node = parent.children.get(name);
      const place = { path: `/${[...names, name].join('/')}`, name, way: [...way], parent, node };
      must(has(this.account, parent, 'x'), `no x on the parent of ${place.path}`);
      must(
        scope === undefined ||
          (toScope && (isAtOrBelow(place.path, toScope.path) || isAtOrBelow(toScope.path, place.path))),
        `${place.path} is outside the key's folder`,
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
        way.push(node);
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

  /** Whether the key has the right on the last of these nodes. */
  grants(nodes: readonly Node[], right: Right): boolean {
    const { rights, label } = this.account;
    return (
      rights === undefined ||
      (rights.includes(right) && nodes.some(({ id }) => id === this.state.scopes.get(label)?.id))
    );
  }

  /** A Deny of a bucket policy binds every interface. Root is exempt outside S3. */
  isDeniedByPolicy(place: Pick<Place, 'way' | 'path'>): boolean {
    const bucket = bucketAt(place);
    const policy = bucket?.settings.policy;
    return policy?.deniedUser === this.account.name && bucket?.key.startsWith(`${policy.denied}/`) === true;
  }

  mustRead(entry: Entry): string {
    must(entry.node.kind === 'file', `${entry.path} is not a file`);
    must(has(this.account, entry.node, 'r'), `no r on ${entry.path}`);
    must(this.grants(entry.way, 'read'), 'the key may not read there');
    must(!this.isDeniedByPolicy(entry), 'the bucket policy denies reading');
    return entry.node.content;
  }

  read(path: string): string {
    const entry = this.entry(path, 'follow');
    assume(entry.node.kind === 'file');
    return this.mustRead(entry);
  }

  list(path: string): Node {
    const { node, way } = this.entry(path, 'follow');
    assume(node.kind === 'directory');
    must(has(this.account, node, 'rx'), `no r and x on ${path}`);
    must(this.grants([...way, node], 'list'), 'the key may not list there');
    return node;
  }
}

/** The past must be readable then and now. It is not certain where the file or a folder above it has moved since. */
export function readPast(
  then: State,
  now: State,
  account: Account,
  path: string,
): { readonly content: string; readonly isCertain: boolean } {
  // A key covers what its folder is now.
  assume(account.rights === undefined);
  const old = new View(then, account).entry(path, 'follow');
  assume(old.node.kind === 'file');
  const content = new View(then, account).mustRead(old);
  const present = entriesOf(now).find(({ node }) => node.id === old.node.id);
  if (present !== undefined) new View(now, account).read(present.path);
  const ids = ({ way }: Entry): string => way.map(({ id }) => id).join();
  return { content, isCertain: old.path === path && present !== undefined && ids(present) === ids(old) };
}

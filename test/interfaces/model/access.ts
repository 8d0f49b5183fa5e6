// Models the authorization of path resolution, reads and listings, as specified in docs/security.md and docs/s3.md. A
// failed check throws `Denied`.

import { GrantRules, levels } from './grants.ts';
import {
  type Account,
  bucketAt,
  entriesOf,
  type Entry,
  isAtOrBelow,
  type Node,
  type ResolvedPath,
  type Right,
  type State,
  type User,
  versionOf,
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

export function owns(user: User, node: Node): boolean {
  return user.uid === 0 || node.uid === user.uid;
}

/** One account's view of the tree. On a mount, the kernel resolves symbolic links and applies its own rules. */
export class AccountView {
  readonly state: State;
  readonly account: Account;
  readonly grants: GrantRules;
  readonly #symlinkResolver: 'cluster' | 'kernel';

  constructor(state: State, account: Account, symlinkResolver: 'cluster' | 'kernel' = 'cluster') {
    this.state = state;
    this.account = account;
    this.grants = new GrantRules(state, account);
    this.#symlinkResolver = symlinkResolver;
  }

  chainOf(node: Node): readonly Node[] {
    return [...(entriesOf(this.state).find((entry) => entry.node === node)?.ancestors ?? []), node];
  }

  /** By the mode or by a grant. */
  may(node: Node, required: string): boolean {
    return this.grants.may(this.chainOf(node), required);
  }

  isEditor(node: Node): boolean {
    return !this.isViewer(node) && this.grants.covering(this.chainOf(node)) === levels.edit;
  }

  /** Whether the user can change nothing here, whatever the modes say. */
  isViewer(node: Node): boolean {
    return this.grants.isReadOnly(this.chainOf(node));
  }

  /** Resolves a path, whose last component need not exist. Appends each traversed symbolic link to `followed`. */
  resolve(path: string, last: 'follow' | 'keep', followed: Node[] = []): ResolvedPath {
    const resolved = this.#walk(path, last, followed);
    const { ancestors, node } = resolved;
    must(
      node === undefined || this.grants.reach([...ancestors, node]) > levels.none,
      `${resolved.path} only leads to a shared directory`,
    );
    return resolved;
  }

  #walk(path: string, last: 'follow' | 'keep', followed: Node[]): ResolvedPath {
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
      const isPassage = !this.grants.mayEnter(ancestors);
      must(
        !isPassage || (node !== undefined && this.grants.leadsToGrant(node)),
        `no search permission on the parent of ${resolved.path}`,
      );
      assume(!isPassage || !remaining.includes('..'));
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
  allows(nodes: readonly Node[], right: Right): boolean {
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
    must(this.may(entry.node, 'r'), `no read permission on ${entry.path}`);
    must(this.allows(entry.ancestors, 'read'), 'the key lacks the read right for this path');
    must(!this.isDeniedByPolicy(entry), 'the bucket policy denies reading');
    return entry.node.content;
  }

  read(path: string): string {
    const entry = this.entry(path, 'follow');
    assume(entry.node.kind === 'file');
    return this.mustRead(entry);
  }

  /** Like `list`, but a closed directory shows the entries that lead to shared directories. */
  browse(path: string): Node {
    const { node, ancestors, path: resolved } = this.#walk(path, 'follow', []);
    const passages = [...(node?.children ?? [])].filter(([, child]) => this.grants.leadsToGrant(child));
    if (node === undefined || passages.length === 0 || isAllowed(() => this.list(path))) return this.list(path);
    assume(resolved === path);
    must(this.allows([...ancestors, node], 'list'), 'the key lacks the list right for this path');
    return { ...node, children: new Map(passages) };
  }

  list(path: string): Node {
    const { node, ancestors } = this.entry(path, 'follow');
    assume(node.kind === 'directory');
    must(this.may(node, 'rx'), `no read or search permission on ${path}`);
    must(this.allows([...ancestors, node], 'list'), 'the key lacks the list right for this path');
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
  const old = historyView(earlier, now, account).entry(path, 'follow');
  assume(old.node.kind === 'file');
  const content = historyView(earlier, now, account).mustRead(old);
  const current = entriesOf(now).find(({ node }) => node.id === old.node.id);
  if (current !== undefined) new AccountView(now, account).read(current.path);
  const ids = ({ ancestors }: Entry): string => ancestors.map(({ id }) => id).join();
  const isInPlace = current !== undefined && ids(current) === ids(old);
  const isReadableWithGrantsUntil = (step: number): boolean =>
    isAllowed(() => historyView(earlier, now, account, step).read(path));
  const lastStep = now.lastSeen.get(versionOf(old.node)) ?? now.step;
  if (isInPlace && current.ancestors.every(({ mode }, at) => mode === old.ancestors[at]?.mode))
    must(isReadableWithGrantsUntil(lastStep), 'the version was gone before the directory was shared');
  const withEarlierGrants = historyView(now, now, account, earlier.step);
  const isCertain =
    old.path === path &&
    isInPlace &&
    isReadableWithGrantsUntil(earlier.step) &&
    isAllowed(() => withEarlierGrants.read(current.path));
  return { content, isCertain };
}

/** An earlier tree with those of the current grants that were made up to the step `until`. */
export function historyView(
  earlier: State,
  { shares, movedByOthers }: State,
  account: Account,
  until = Infinity,
): AccountView {
  const older = shares.map((share) => ({
    ...share,
    grants: new Map([...share.grants].filter(([, { since }]) => since <= until)),
  }));
  return new AccountView({ ...earlier, shares: older, movedByOthers }, account);
}

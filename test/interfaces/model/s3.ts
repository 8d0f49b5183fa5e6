// Models S3, which does not follow symbolic links, creates missing parent directories, and keeps noncurrent versions.

import { GrantRules, levels } from './grants.ts';
import { assume, must, type AccountView } from './access.ts';
import { create, authorizeUnlink, isBucketMember } from './changes.ts';
import {
  type Account,
  type Bucket,
  bucketAt,
  type Entry,
  entriesOf,
  entryAt,
  type Node,
  newNode,
  type ResolvedPath,
  type Right,
  type State,
} from './tree.ts';

export interface PutOptions {
  readonly content: string;
  readonly isPublic: boolean;
  readonly requestsLock: boolean;
}

/** A request that a policy allows runs with the permissions of the bucket's `owner`. */
export function getObject(view: AccountView, path: string, owner: Account): string {
  checkScope(view, path, 'read');
  const entry = entryAt(view.state, path);
  must(entry?.node.kind === 'file', 'there is no such key');
  must(!view.isDeniedByPolicy(entry), 'the bucket policy denies reading');
  const bucket = bucketAt(entry);
  const canRead = (account: Account): boolean => {
    const rules = new GrantRules(view.state, account);
    return rules.mayEnter(entry.ancestors) && rules.may([...entry.ancestors, entry.node], 'r');
  };
  const byModes = view.account.name !== 'nobody' && canRead(view.account);
  const byPolicy = bucket?.settings.policy !== undefined && bucket.key.startsWith(`${bucket.settings.policy.allowed}/`);
  must(byModes || (byPolicy && canRead(owner)), 'neither the modes nor the policy allow it');
  return entry.node.content;
}

/**
 * Returns the names that a listing must contain (`required`) and may contain (`allowed`). S3 omits some empty
 * directories.
 */
export function listObjects(
  view: AccountView,
  path: string,
): { readonly required: readonly string[]; readonly allowed: readonly string[] } {
  must(view.account.name !== 'nobody', 'the bucket is not public');
  const entry = entryAt(view.state, path);
  must(entry?.node.kind === 'directory', 'there is no such prefix');
  const children = [...view.list(path).children].filter(([, { kind }]) => kind !== 'symlink');
  const isListed =
    view.grants.grantOn(entry.node) > levels.none || entry.ancestors.slice(2).every((each) => view.may(each, 'r'));
  const files = children.filter(([, { kind }]) => kind === 'file' && isListed);
  return { required: files.map(([name]) => name), allowed: children.map(([name]) => name) };
}

/** Returns the new object. */
export function putObject(view: AccountView, path: string, { content, isPublic, requestsLock }: PutOptions): Node {
  const { account } = view;
  const resolved = resolveKey(view, path, 'write');
  const { bucketRoot, settings } = bucketOf(resolved);
  assume((!isPublic && !requestsLock) || account.rights === undefined);
  must(!requestsLock || settings.lock !== 'none', 'the bucket has no object lock');
  must(!requestsLock || isBucketMember(account, bucketRoot), "only the bucket's owner and group can set locks");
  const old = resolved.node;
  const isInPlace = old?.uid === account.uid && !settings.versions;
  if (old !== undefined && !isInPlace) unlinkCurrentVersion(view, { ...resolved, node: old });
  const node = isInPlace ? old : create(view, resolved, { kind: 'file', mode: 0 });
  const isLocked = requestsLock || settings.lock === 'by default';
  return Object.assign(node, { content, mode: isPublic ? 0o664 : 0o660, mtimeMs: undefined, isLocked });
}

export function deleteObject(view: AccountView, path: string): void {
  assume(entryAt(view.state, path)?.node.kind === 'file');
  unlinkCurrentVersion(view, resolveKey(view, path, 'remove') as Entry);
}

/** Unlinks the current version, and keeps it as a noncurrent version if the bucket is versioned. */
function unlinkCurrentVersion(view: AccountView, entry: Entry): void {
  const { settings, key } = bucketOf(entry);
  authorizeUnlink(view, entry, view.allows(entry.ancestors, 'remove') ? 'remove' : 'write');
  entry.parent.children.delete(entry.name);
  if (settings.versions) settings.noncurrent.push({ key, node: entry.node });
}

/** Resolves an object key and creates its missing directories, which inherit their parent's owner and mode. */
function resolveKey(view: AccountView, path: string, right: Right): ResolvedPath {
  const { state } = view;
  checkScope(view, path, right);
  const names = path.split('/').slice(1);
  const name = names.pop() as string;
  const ancestors = [state.root];
  for (const each of names) {
    const parent = ancestors.at(-1) as Node;
    must(
      parent.children.has(each) || (view.grants.mayEnter(ancestors) && view.may(parent, 'wx')),
      'no permission on an ancestor directory',
    );
    const node =
      parent.children.get(each) ??
      newNode(state, { kind: 'directory', uid: parent.uid, gid: parent.gid, mode: parent.mode });
    must(node.kind !== 'symlink', 'the key traverses a symbolic link');
    assume(node.kind === 'directory');
    parent.children.set(each, node);
    ancestors.push(node);
  }
  const parent = ancestors.at(-1) as Node;
  const node = parent.children.get(name);
  assume(node?.kind !== 'directory');
  must(
    view.grants.mayEnter(ancestors) && view.may(parent, 'wx') && node?.kind !== 'symlink',
    'no write permission on the parent, or the key is a symbolic link',
  );
  return { path, name, ancestors, parent, node };
}

function checkScope(view: AccountView, path: string, right: Right): void {
  must(view.state.scopes.get(view.account.label)?.isRevoked !== true, 'the key was revoked');
  const names = path.split('/').slice(0, -1);
  const ancestors = names.flatMap((_, at) => entryAt(view.state, names.slice(0, at + 1).join('/'))?.node ?? []);
  must(view.allows(ancestors, right), `the key lacks the ${right} right for this path`);
}

function bucketOf(resolved: ResolvedPath): {
  readonly bucketRoot: Node;
  readonly settings: Bucket;
  readonly key: string;
} {
  const bucket = bucketAt(resolved);
  assume(bucket !== undefined);
  return bucket;
}

/** Includes both current and noncurrent versions. */
export function lockedVersions(state: State): { readonly bucket: string; readonly key: string; readonly node: Node }[] {
  const entries = entriesOf(state);
  return entries
    .flatMap(({ path: bucket, node: bucketRoot }) => [
      ...(bucketRoot.bucket?.noncurrent ?? []).map((version) => ({ bucket, ...version })),
      ...entries
        .filter(({ ancestors }) => bucketRoot.bucket && ancestors[2] === bucketRoot)
        .map(({ path, node }) => ({ bucket, key: path.slice(bucket.length + 1), node })),
    ])
    .filter(({ node }) => node.isLocked);
}

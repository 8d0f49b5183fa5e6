// Observes the cluster: the tree as root sees it, and what each person can do with each entry. A right is tried for
// real, in a transaction whose last operation always fails, so that the attempt changes nothing.

import { basename, dirname } from 'node:path';
import { isOffshoreError } from '../../../src/base/errors.ts';
import type { GroupedOperation } from '../../../src/model/operation.ts';
import { pause } from '../../cluster/live-cluster.ts';
import { Difference } from '../checks.ts';
import type { Ledger } from './ledger.ts';
import type { Person } from './person.ts';
import type { World } from './world.ts';

/** `see`: a listing shows the entry. `write` on a directory: creating an entry in it. */
export type Right = 'see' | 'read' | 'write' | 'remove' | 'chmod';

export interface Entry {
  readonly path: string;
  readonly name: string;
  /** Undefined for the roots of the world. */
  readonly parent: Entry | undefined;
  readonly ino: number;
  /** The first inode of the node. A restore in place gives a node a new inode. */
  identity: number;
  readonly isFile: boolean;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  /** 0 for a directory. */
  readonly bytes: number;
  /** Keyed by uid. */
  readonly rights: Map<number, Set<Right>>;
}

export interface Tree {
  /** The log index of the last change. */
  readonly index: number;
  /** Keyed by path, parents first. */
  readonly entries: ReadonlyMap<string, Entry>;
}

export interface Observation extends Tree {
  readonly step: number;
  readonly ledger: Ledger;
  /** The bytes that count against each quota, keyed by uid. */
  readonly used: ReadonlyMap<number, number>;
}

const { signal } = new AbortController();

export async function observeTree({ environment: { files }, roots, history }: World): Promise<Tree> {
  const identities = new Map(history.flatMap((each) => entriesIn(each).map(({ ino, identity }) => [ino, identity])));
  const entries = new Map<string, Entry>();
  const found = (await Promise.all(roots.map((root) => find(files, root)))).flat();
  for (const { path, node } of found.toSorted((one, other) => (one.path < other.path ? -1 : 1))) {
    const { ino, uid, gid, mode, kind, bytes } = node;
    entries.set(path, {
      ...{ path, name: basename(path), parent: entries.get(dirname(path)), rights: new Map() },
      ...{ ino, identity: identities.get(ino) ?? ino, uid, gid, mode },
      ...{ isFile: kind === 'file', bytes: kind === 'file' ? bytes : 0 },
    });
  }
  return { index: await files.history.indexOf({ kind: 'now' }, signal), entries };
}

/** Fills in the rights of the tree's entries. */
export async function observePeople(world: World, tree: Tree, ledger: Ledger, step: number): Promise<Observation> {
  await Promise.all(world.people.map((person) => observeRights(world, person, tree, ledger)));
  for (let tries = 0; tries < 1000; tries += 1) {
    const { users } = await world.environment.files.access.users(signal);
    const used = new Map(users.flatMap(({ uid, usedBytes }) => (usedBytes === undefined ? [] : [[uid, usedBytes]])));
    if (world.people.every(({ uid }) => used.has(uid))) return { ...tree, step, ledger, used };
    await world.environment.files.accounts.countUsage(signal);
    await pause(100);
  }
  throw new Difference("the trackers do not finish counting the users' files");
}

export function entriesIn({ entries }: Tree): Entry[] {
  return [...entries.values()];
}

export function can({ uid }: Person, right: Right, entry: Entry | undefined): boolean {
  return entry?.rights.get(uid)?.has(right) === true;
}

export function describe({ path, uid, gid, mode, bytes, isFile }: Entry): string {
  return `${path}${isFile ? '' : '/'} (${uid}:${gid} ${mode.toString(8)}${isFile ? `, ${bytes} bytes` : ''})`;
}

async function observeRights({ tmp, roots }: World, person: Person, tree: Tree, { folders }: Ledger): Promise<void> {
  const { uid, files } = person;
  const entries = entriesIn(tree);
  for (const entry of entries) entry.rights.set(uid, new Set());
  const attempts = entries.flatMap((entry) =>
    attemptsOn(entry, person, tmp).map(([right, operation]) => ({ entry, right, operation })),
  );
  const failure = { kind: 'remove', path: `${tmp}/missing`, what: 'file' } as const;
  const outcomes = await files.run(
    attempts.map(({ operation }) => ({ kind: 'together', operations: [operation, failure] })),
    { signal },
  );
  for (const [at, { entry, right }] of attempts.entries()) {
    const outcome = outcomes[at];
    if (outcome?.ok !== false) throw new Difference(`a transaction with a failing operation succeeded: ${entry.path}`);
    if (outcome.details['refused'] === 1 || (right === 'read' && /quota/.test(outcome.code)))
      entry.rights.get(uid)?.add(right);
  }
  // Older versions of objects are managed through S3, where a user who can list one can also delete it.
  const versions = entries.filter(({ path, isFile }) => isFile && path.includes('/.s3~versions/'));
  const listed = versions.length === 0 ? [] : await person.s3.versions(roots[1] ?? '').catch(() => []);
  for (const { name, rights } of versions)
    if (listed.some((each) => each.endsWith(` ${name}`))) rights.get(uid)?.add('see').add('remove');
  // A search does not enter a directory that can be traversed but not listed, so each of those is a new start.
  for (const start of entries)
    if (
      !start.isFile &&
      !can(person, 'see', start) &&
      (start.parent === undefined || folders.has(start.identity) || can(person, 'write', start) || isHidden(start))
    )
      for (const { path } of await find(files, start.path))
        if (path !== start.path) tree.entries.get(path)?.rights.get(uid)?.add('see');
}

/** Whether everyone may list it, in a directory that they may only traverse. */
function isHidden({ mode, parent }: Entry): boolean {
  return (mode & 0o004) !== 0 && ((parent?.mode ?? 0) & 0o005) === 0o001;
}

function attemptsOn({ path, isFile, uid, mode }: Entry, person: Person, tmp: string): [Right, GroupedOperation][] {
  const attempts: [Right, GroupedOperation][] = [['remove', { kind: 'remove', path, what: 'tree' }]];
  if (uid === person.uid)
    attempts.push(['chmod', { kind: 'set-attributes', path, change: { mode: mode ^ 0o010 }, follow: 'never' }]);
  if (isFile)
    attempts.push(
      ['read', { kind: 'copy', from: path, to: `${tmp}/attempt`, replace: 'never' }],
      // Unlike an upload, this cannot fall back to replacing the file.
      ['write', { kind: 'set-extended', path, name: 'user.attempt', value: 'AA==', follow: 'never' }],
    );
  else
    attempts.push(['write', { kind: 'make-directory', path: `${path}/attempt`, mode: 0o755, parents: 'must-exist' }]);
  return attempts;
}

/** Returns nothing if the path is missing or closed. */
async function find(files: Person['files'], root: string) {
  const found = [];
  try {
    for await (const { below, node } of files.find(root, { test: { kind: 'always' }, shownAs: root }, signal))
      found.push({ path: below === '' ? root : `${root}/${below}`, node });
  } catch (error) {
    if (!isOffshoreError(error) || !['not-found', 'permission-denied'].includes(error.code)) throw error;
  }
  return found;
}

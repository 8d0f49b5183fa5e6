// Generates the steps of people. Nothing predicts their outcome. Most are chosen among what the person was observed to
// be allowed, and cross the edge of a folder; the rest try what the person has lost or never had.

import { basename, dirname } from 'node:path';
import { type Client, Refused, type TrashEntry } from '../clients/client.ts';
import { LinkClient } from '../clients/link.ts';
import { assume } from '../model/access.ts';
import { isAtOrBelow } from '../model/tree.ts';
import { pick } from '../scenario.ts';
import { folderFor, folderLeftBy, foldersAround, type Ledger } from './ledger.ts';
import { can, entriesIn, type Entry, type Observation, type Right } from './observe.ts';
import type { Person } from './person.ts';
import { newContent, type World } from './world.ts';

export interface Step {
  readonly kind: string;
  /** Undefined for root. */
  readonly by?: Person;
  readonly via: string;
  readonly args: readonly unknown[];
  /** The entry that is moved, linked, copied or restored, and the tree that it is taken from. */
  readonly source?: { readonly entry: Entry; readonly tree: Observation } | undefined;
  /** The path that the step creates or changes. */
  readonly path?: string;
  /** A rule requires that it succeeds. */
  readonly isOwed?: boolean;
  run(): Promise<unknown>;
  /** Called if the step succeeded. */
  record?(ledger: Ledger): void;
}

export interface StepContext {
  readonly world: World;
  readonly now: Observation;
  readonly by: Person;
  readonly client: Client;
  /** Whether the step ignores what the person was observed to be allowed. */
  readonly isDaring: boolean;
}

type Generator = (context: StepContext) => Omit<Step, 'via'> | Promise<Omit<Step, 'via'>>;

export const fileSteps: readonly (readonly [Generator, number])[] = [
  [move, 24],
  [exchange, 2],
  [link, 7],
  [restore, 15],
  [putBack, 9],
  [undo, 10],
  [purge, 5],
  [remove, 10],
  [write, 9],
  [mkdir, 2],
  [copy, 2],
  [chmod, 5],
  [grant, 4],
  [revoke, 4],
  [share, 2],
  [upload, 2],
];

const { signal } = new AbortController();

export async function trashOf({ console: browser }: Person): Promise<readonly TrashEntry[]> {
  return (await browser.call('trash', {})) as unknown as TrashEntry[];
}

/** The entry that a row of the trash stands for. The row's path follows the directory that the entry was in. */
export function lastSeen({ history }: World, { ino, path, index }: TrashEntry): Step['source'] {
  const tree = history.findLast((each) => each.index < index);
  const entry = tree && entriesIn(tree).find((each) => each.ino === ino && each.name === basename(path));
  return tree && entry && { tree, entry };
}

function choose<Value>({ world }: StepContext, values: readonly Value[], isPreferred = (_: Value) => false): Value {
  const preferred = values.filter(isPreferred);
  const value = pick(world.rng, preferred.length > 0 && world.rng() < 0.7 ? preferred : values);
  assume(value !== undefined);
  return value;
}

/** Prefers what is in, or belongs to, another user; a daring person prefers the folders that they have left. */
function chooseEntry(
  context: StepContext,
  right: Right,
  matches: (entry: Entry) => boolean = () => true,
  tree = context.now,
): Entry {
  const { now, by, client, isDaring } = context;
  const candidates = entriesIn(tree).filter(
    (entry) =>
      matches(entry) &&
      !entry.path.includes('/.s3~') &&
      (client.name !== 's3' || entry.path.startsWith('/s3/')) &&
      (isDaring || can(by, right, entry)),
  );
  return choose(context, candidates, (entry) =>
    isDaring
      ? folderLeftBy(now.ledger, by, entry) !== undefined
      : [entry, ...foldersAround(now.ledger, entry)].some(({ uid }) => uid !== by.uid && uid !== 0),
  );
}

/** Usually a vacant path, in another folder than `from`. */
function chooseDestination(context: StepContext, from?: Entry, name?: string): string {
  const { world, now } = context;
  const folderOf = (entry: Entry | undefined): number | undefined => foldersAround(now.ledger, entry).at(-1)?.identity;
  const crosses = from !== undefined && world.rng() < 0.8;
  const directories = entriesIn(now).filter(
    (entry) =>
      !entry.isFile &&
      !entry.path.includes('/.s3~') &&
      (context.client.name !== 's3' || entry.path.startsWith('/s3/')) &&
      (can(context.by, 'write', entry) || (context.isDaring && folderLeftBy(now.ledger, context.by, entry))) &&
      (from === undefined || !isAtOrBelow(entry.path, from.path)) &&
      (!crosses || folderOf(entry) !== folderOf(from.parent)),
  );
  const path = `${choose(context, directories).path}/${name ?? pick(world.rng, ['c', 'd', 'e', 'f', 'g'])}`;
  const existing = now.entries.get(path);
  assume(path !== from?.path && (existing === undefined || (existing.isFile && from?.isFile !== false)));
  return path;
}

function isInner({ parent }: Entry): boolean {
  return parent !== undefined;
}

function isFile(entry: Entry): boolean {
  return entry.isFile;
}

function move(context: StepContext): Omit<Step, 'via'> {
  const { by, client, now } = context;
  assume(client.rename);
  const entry = chooseEntry(context, 'remove', isInner);
  const path = chooseDestination(context, entry, client.name === 'console' ? entry.name : undefined);
  const run = async (): Promise<void> => client.rename?.(entry.path, path);
  return { kind: 'move', by, args: [entry.path, path], source: { entry, tree: now }, path, run };
}

/** Only mounts and the library offer it, and Node.js has no renameat2. */
function exchange(context: StepContext): Step {
  const { by, client, now } = context;
  assume(client.name === 'shell');
  const [entry, { path }] = [chooseEntry(context, 'remove', isInner), chooseEntry(context, 'remove', isInner)];
  assume(!isAtOrBelow(path, entry.path) && !isAtOrBelow(entry.path, path));
  const run = async (): Promise<void> => {
    const [outcome] = await by.files.run([{ kind: 'rename', from: entry.path, to: path, replace: 'exchange' }], {
      signal,
    });
    if (outcome?.ok === false) throw new Refused(outcome.code);
  };
  return { kind: 'exchange', by, via: 'library', args: [entry.path, path], source: { entry, tree: now }, path, run };
}

function link(context: StepContext): Omit<Step, 'via'> {
  const { by, client, now } = context;
  assume(client.link);
  const entry = chooseEntry(context, 'write', isFile);
  const path = chooseDestination(context, context.world.rng() < 0.6 ? entry : undefined);
  assume(!now.entries.has(path));
  const run = async (): Promise<void> => client.link?.(entry.path, path);
  return { kind: 'link', by, args: [entry.path, path], source: { entry, tree: now }, path, run };
}

function restore(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client, now } = context;
  assume(client.restore);
  const tree = pick(world.rng, world.history);
  const hasChanged = (entry: Entry): boolean => now.entries.get(entry.path)?.identity !== entry.identity;
  const wanted = pick(world.rng, [hasChanged, (entry: Entry) => !entry.isFile, () => true]);
  const entry = chooseEntry(context, 'see', (each) => isInner(each) && wanted(each), tree);
  assume(context.isDaring || can(by, 'write', now.entries.get(dirname(entry.path))));
  const to = world.rng() < 0.3 ? chooseDestination(context, entry) : undefined;
  return {
    kind: to === undefined ? 'restore' : 'restore as',
    by,
    args: [entry.path, `after step ${tree.step}`, to ?? ''],
    source: { entry, tree },
    path: to ?? entry.path,
    run: async () => client.restore?.(entry.path, tree.index, to),
  };
}

/** A daring person asks for an entry of another person's trash. */
async function chooseTrashed(context: StepContext): Promise<{ row: TrashEntry; source: NonNullable<Step['source']> }> {
  const { world, by, isDaring } = context;
  const rows = await trashOf(isDaring ? pick(world.rng, world.people) : by);
  const trashed = rows.flatMap((row) => {
    const source = lastSeen(world, row);
    // The shell names an entry by its index, which several can share.
    return source === undefined || rows.find(({ index }) => index === row.index) !== row ? [] : [{ row, source }];
  });
  return choose(context, trashed, ({ source }) => source.entry.uid === by.uid);
}

async function putBack(context: StepContext): Promise<Omit<Step, 'via'>> {
  const { world, by, client, now } = context;
  assume(client.putBack);
  const { row, source } = await chooseTrashed(context);
  const path = now.entries.has(row.path) || world.rng() < 0.5 ? chooseDestination(context, source.entry) : row.path;
  assume(!now.entries.has(path) && now.entries.has(dirname(path)));
  return {
    kind: path === source.entry.path && path === row.path ? 'put back' : 'put back as',
    by,
    args: [row.path, `last seen after step ${source.tree.step}`, path],
    source,
    path,
    run: async () => client.putBack?.(row, path),
  };
}

async function purge(context: StepContext): Promise<Omit<Step, 'via'>> {
  const { by, client } = context;
  assume(client.purge);
  const { row, source } = await chooseTrashed(context);
  const isOwn = [source.entry, ...foldersAround(source.tree.ledger, source.entry)].every(({ uid }) => uid === by.uid);
  assume(isOwn || context.world.rng() < 0.3);
  const args = [row.path, `last seen after step ${source.tree.step}`];
  return { kind: 'purge', by, args, source, run: async () => client.purge?.(row) };
}

function undo(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client, now, isDaring } = context;
  assume(client.undo);
  const operations = world.operations.filter((each) => (isDaring ? each.by.name === by.name : each.by === by));
  const { id, step, path } = choose(context, operations, (each) => each === operations.at(-1));
  const entry = now.entries.get(path);
  const source = entry && { entry, tree: now };
  return { kind: 'undo', by, args: [`step ${step}`], source, run: async () => client.undo?.(id) };
}

function remove(context: StepContext): Omit<Step, 'via'> {
  const { by, client, now } = context;
  const versions = entriesIn(now).filter((each) => each.isFile && each.path.includes('/.s3~versions/'));
  const version = client.name === 's3' ? pick(context.world.rng, versions) : undefined;
  if (version !== undefined) {
    const key = version.path.replace('/.s3~versions', '').replace(/\/\.s3~self.*/, '');
    const source = { entry: version, tree: now };
    return { kind: 'remove version', by, args: [version.path], source, run: () => by.s3.remove(key, version.name) };
  }
  const entry = chooseEntry(context, 'remove', (each) => isInner(each) && (client.name !== 's3' || each.isFile));
  const run = (): Promise<void> => client.remove(entry.path);
  return { kind: 'remove', by, args: [entry.path], source: { entry, tree: now }, run };
}

function write(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client, now } = context;
  const path = world.rng() < 0.6 ? chooseEntry(context, 'write', isFile).path : chooseDestination(context);
  // On a mount, the file is created or truncated before the write exceeds the quota.
  assume(client.name !== 'mount' || now.ledger.quotas.size === 0);
  const content = world.rng() < 0.15 ? '' : newContent(world);
  const run = (): Promise<void> => client.write(path, { content, mode: undefined, mtimeMs: undefined });
  return { kind: 'write', by, args: [path, content.length], path, run };
}

function mkdir(context: StepContext): Omit<Step, 'via'> {
  const { by, client } = context;
  assume(client.mkdir);
  const path = chooseDestination(context);
  return { kind: 'mkdir', by, args: [path], path, run: async () => client.mkdir?.(path) };
}

function copy(context: StepContext): Omit<Step, 'via'> {
  const { by, client, now } = context;
  assume(client.copy);
  const entry = chooseEntry(context, 'read', isFile);
  const path = chooseDestination(context, client.name === 's3' ? undefined : entry);
  assume(path !== entry.path);
  const run = async (): Promise<void> => client.copy?.(entry.path, path);
  return { kind: 'copy', by, args: [entry.path, path], source: { entry, tree: now }, path, run };
}

/** The owner keeps all bits, because what users deny themselves they can always take back. */
function chmod(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client } = context;
  assume(client.chmod);
  const entry = chooseEntry(context, 'chmod', (each) => isInner(each) && each.uid === by.uid);
  const mode = pick(world.rng, entry.isFile ? [0o600, 0o644, 0o660, 0o666] : [0o700, 0o700, 0o755, 0o777]);
  assume(mode !== entry.mode);
  const { path } = entry;
  return { kind: 'chmod', by, args: [mode.toString(8), path], path, run: async () => client.chmod?.(path, mode) };
}

function grant(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client } = context;
  assume(client.grant);
  const entry = chooseEntry(context, 'chmod', (each) => !each.isFile && each.uid === by.uid);
  const { name, uid } = pick(world.rng, [...world.people, { name: world.team.name, uid: world.team.gid }]);
  assume(uid !== by.uid);
  const level = pick(world.rng, ['view', 'edit', 'edit'] as const);
  return {
    kind: 'grant',
    by,
    args: [entry.path, name, level],
    run: async () => client.grant?.(entry.path, name, level),
    record: (ledger) => folderFor(ledger, entry, 'shared folder').grants.set(uid, { level, by: by.uid }),
  };
}

function revoke(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client, now } = context;
  assume(client.grant);
  const grants = entriesIn(now)
    .filter(({ uid }) => uid === by.uid)
    .flatMap((entry) =>
      [...(now.ledger.folders.get(entry.identity)?.grants.keys() ?? [])].map((id) => ({ entry, id })),
    );
  const { entry, id } = choose(context, grants);
  const { name } = world.people.find(({ uid }) => uid === id) ?? world.team;
  return {
    kind: 'revoke',
    by,
    args: [entry.path, name],
    run: async () => client.grant?.(entry.path, name, undefined),
    record: (ledger) => ledger.folders.get(entry.identity)?.grants.delete(id),
  };
}

function share(context: StepContext): Omit<Step, 'via'> {
  const { world, by, client } = context;
  assume(client.share);
  const { path } = chooseEntry(context, 'write', (entry) => !entry.isFile);
  const access = pick(world.rng, ['read', 'add'] as const);
  const run = async (): Promise<void> =>
    void world.links.push({ creator: by, path, guest: new LinkClient((await client.share?.(path, access)) ?? '') });
  return { kind: 'share', by, args: [path, access], run };
}

/** A guest acts for the creator of the link. */
function upload(context: StepContext): Step {
  const { world, by } = context;
  const { guest, path: folder } = choose(
    context,
    world.links.filter(({ creator }) => creator === by),
  );
  const content = newContent(world);
  const path = `${folder}/upload-${content.length}`;
  return { kind: 'upload', by, via: 'link', args: [path], path, run: () => guest.upload(basename(path), content) };
}

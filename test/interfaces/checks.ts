// Compares the cluster with the model after each step: the whole tree as root, read access through each interface, and
// every locked version.

import { dirname } from 'node:path';
import { type Client, Refused } from './clients/client.ts';
import { assume, Denied, has, must, readPast, Unspecified, View } from './model/access.ts';
import { listByLink, readByLink } from './model/links.ts';
import { getObject, listObjects, lockedVersions } from './model/s3.ts';
import { entriesOf, entryAt, isAtOrBelow, type Node } from './model/tree.ts';
import { pick, type Scenario } from './scene.ts';
import type { Actor } from './stage.ts';

export class Difference extends Error {}

export interface Tally {
  served: number;
  refused: number;
}

/** The expected result of a read. `accepts` validates the actual result, and `shown` appears in failure reports. */
interface Expected<Value> {
  readonly shown: unknown;
  readonly mayRefuse?: boolean;
  accepts(value: Value): boolean;
}

const { signal } = new AbortController();

export class Checks {
  readonly #scenario: Scenario;
  readonly #tally: Tally;

  constructor(scenario: Scenario, tally: Tally) {
    this.#scenario = scenario;
    this.#tally = tally;
  }

  /** Compares the whole tree, and returns the log index of the last change. */
  async tree(): Promise<number> {
    const { stage, state, tops } = this.#scenario;
    const model = new Map(entriesOf(state).map(({ path, node }) => [path, node]));
    const found: string[] = [];
    for (const top of tops)
      for await (const { below, node } of stage.files.find(top, { test: { kind: 'always' }, shownAs: top }, signal)) {
        const path = below === '' ? top : `${top}/${below}`;
        if (/\/\.s3~(?:versions|uploads)/.test(path)) continue;
        const mtimeMs = model.get(path)?.mtimeMs === undefined ? undefined : node.mtimeMs;
        found.push(describe(path, { ...node, mtimeMs }, node.kind === 'file' ? node.bytes : (node.target ?? '')));
      }
    const expected = [...model]
      .filter(([path]) => path !== '/s3')
      .map(([path, node]) =>
        describe(path, node, node.kind === 'file' ? Buffer.byteLength(node.content) : node.content),
      );
    const only = (these: string[], those: string[]): string =>
      these.filter((line) => !those.includes(line)).join('\n  ');
    if (only(expected, found) + only(found, expected) !== '')
      throw new Difference(
        `the trees differ\nonly in the model:\n  ${only(expected, found)}\nonly in the cluster:\n  ${only(found, expected)}`,
      );
    return stage.files.history.indexOf({ kind: 'now' }, signal);
  }

  /**
   * Checks reads through every interface. All accounts read near `path`, one reads a random path, and one reads
   * history. `one account` omits the first part, for steps that changed nothing.
   */
  async reads(path: string, readers: 'every account' | 'one account'): Promise<void> {
    const { rng, stage, keys, state, past } = this.#scenario;
    const actors = [...stage.users, ...keys, stage.anonymous];
    const entries = entriesOf(state).filter(({ node }) => !node.isShared);
    const files = entries.filter(({ node }) => node.kind === 'file');
    const inside = files.filter((entry) => isAtOrBelow(entry.path, path));
    const near =
      inside.length > 0 && rng() < 0.75
        ? pick(rng, inside).path
        : entryAt(state, path) === undefined && rng() < 0.5
          ? dirname(path)
          : path;
    const [other, then] = [pick(rng, entries), pick(rng, past)];
    const through =
      other.node.kind === 'symlink' && rng() < 0.5 ? `${other.path}/${pick(rng, this.#scenario.names)}` : other.path;
    const oldFiles = entriesOf(then.state).filter(({ node }) => node.kind === 'file');
    const old = oldFiles.find((entry) => entry.path === near) ?? pick(rng, oldFiles);
    const [reader, historyReader] = [pick(rng, actors), pick(rng, stage.users)];
    await settle([
      ...(readers === 'every account' ? actors : []).flatMap((actor) =>
        actor.clients.map((client) => this.#read(actor, client, near)),
      ),
      ...reader.clients.map((client) => this.#read(reader, client, through)),
      ...historyReader.clients.map((client) => this.#readPast(historyReader, client, old?.path ?? near, then)),
      ...this.#links(near),
      ...this.#olderVersion(pick(rng, [...stage.users, ...keys])),
    ]);
  }

  /** Every locked version must be listed under its key, and be readable by its version id. */
  async lockedVersions(): Promise<void> {
    const { state, stage } = this.#scenario;
    const locked = lockedVersions(state);
    const { s3 } = stage.root;
    const [first] = locked;
    const listed = first === undefined ? [] : await s3.versions(first.bucket);
    for (const { bucket, key, node } of locked) {
      const path = `${bucket}/${key}`;
      // If another interface wrote the version, its id must be fetched through S3.
      node.versionId ??= String((await s3.request('HEAD', path)).headers['x-amz-version-id']);
      const content = await s3.read(path, node.versionId).catch((error: Error) => error.message);
      if (content !== node.content || !listed.includes(`${key} ${node.versionId}`))
        throw new Difference(
          `the locked version ${node.versionId} of ${path} is unreachable: ${content.slice(0, 200)}; listed: ${listed.join(', ')}`,
        );
    }
  }

  async #read({ account }: Actor, client: Client, path: string): Promise<void> {
    const { state, stage } = this.#scenario;
    const view = new View(state, account, client.name === 'mount' ? 'kernel' : 'cluster');
    const what = `${account.label} via ${client.name}`;
    const isListing = this.#leadsToFolder(path);
    if (client.name === 's3' && (!path.startsWith('/s3/') || (!isListing && path.split('/').length < 4))) return;
    if (!isListing) {
      const expect = (): string =>
        client.name === 's3' ? getObject(view, path, stage.users[0].account) : view.read(path);
      return this.#compare(
        `${what} reads ${path}`,
        () => equalTo(expect()),
        () => client.read(path),
      );
    }
    const list = async (): Promise<readonly string[]> => {
      const names = (await client.list(path)).filter((name) => !/^\.s3~(?:versions|uploads)$/.test(name));
      // S3 omits entries that the user may not list, instead of returning an error.
      if (client.name === 's3' && names.length === 0) throw new Refused('an empty list');
      return names;
    };
    const expect = (): Expected<readonly string[]> => {
      const { required, allowed } = client.name === 's3' ? listObjects(view, path) : namesIn(view.list(path), client);
      return {
        shown: { required, allowed },
        mayRefuse: client.name === 's3' && required.length === 0,
        accepts: (names) => required.every((name) => names.includes(name)) && names.every((name) => allowed.includes(name)),
      };
    };
    return this.#compare(`${what} lists ${path}`, expect, list);
  }

  async #readPast(
    { account }: Actor,
    client: Client,
    path: string,
    { index, state: then }: Scenario['past'][number],
  ): Promise<void> {
    const expect = (): Expected<string> => {
      assume(client.readAt);
      const { content, isCertain } = readPast(then, this.#scenario.state, account, path);
      return { ...equalTo(content), mayRefuse: !isCertain };
    };
    return this.#compare(
      `${account.label} via ${client.name} reads ${path} as of step ${then.step}`,
      expect,
      async () => (await client.readAt?.(path, index)) ?? '',
    );
  }

  /** Each guest requests a file that is currently under the link's path, possibly through a symbolic link. */
  #links(near: string): Promise<void>[] {
    const { rng, state, links, names } = this.#scenario;
    return links.flatMap(({ link, guest }) => {
      const what = `a guest using the ${link.kind} link of ${link.creator.label} to ${link.typedPath}`;
      const read = (below: string): Promise<void> =>
        this.#compare(
          `${what} reads "${below}"`,
          () => equalTo(readByLink(state, link, below)),
          () => guest.read(below),
        );
      if (link.kind === 'file') return [read('')];
      const inside = entriesOf(state).filter(
        ({ path, node }) => path.startsWith(`${link.path}/`) && node.kind !== 'directory',
      );
      const { path = `${link.path}/c`, node } = inside.find((entry) => entry.path === near) ?? pick(rng, inside) ?? {};
      const below =
        path.slice(link.path.length + 1) +
        (node?.kind === 'symlink' && this.#leadsToFolder(path) ? `/${pick(rng, names)}` : '');
      const list = (): Promise<void> =>
        this.#compare(
          `${what} lists`,
          () => sameNames(listByLink(state, link)),
          async () => (await guest.list('')).filter((name) => !name.startsWith('.s3~')),
        );
      return link.kind === 'upload' ? [read(below)] : [read(below), list()];
    });
  }

  /**
   * Reading a noncurrent version requires read permission on it and search permission on the directories of its key.
   * This applies both through S3 and through the hidden versions directory.
   */
  #olderVersion({ account, clients, s3 }: Actor): Promise<void>[] {
    const { rng, state } = this.#scenario;
    const all = entriesOf(state).flatMap(({ path, node }) =>
      (node.bucket?.older ?? []).map((older) => ({ bucket: path, ...older })),
    );
    const { bucket, key, node } =
      pick(
        rng,
        all.filter((older) => older.node.versionId !== undefined),
      ) ?? {};
    if (node === undefined) return [];
    const folders = entriesOf(state).filter(
      (entry) => entry.node.kind === 'directory' && `${bucket}/${key}`.startsWith(`${entry.path}/`),
    );
    const expect = (): Expected<string> => {
      must(
        has(account, node, 'r') && folders.every((folder) => has(account, folder.node, 'x')),
        'no permission on the version or its directory',
      );
      must(account.rights?.includes('read') ?? true, 'the key lacks the read right');
      return { ...equalTo(node.content), mayRefuse: true };
    };
    const what = `the noncurrent version ${node.versionId} of ${bucket}/${key}`;
    return clients.map((client) =>
      this.#compare(`${account.label} via ${client.name} reads ${what}`, expect, () =>
        client === s3
          ? s3.read(`${bucket}/${key}`, node.versionId)
          : client.read(`${bucket}/.s3~versions/${key}/.s3~self/${node.versionId}`),
      ),
    );
  }

  #leadsToFolder(path: string): boolean {
    const { state, stage } = this.#scenario;
    try {
      return new View(state, stage.root.account).reach(path, 'follow').node?.kind === 'directory';
    } catch {
      return false;
    }
  }

  async #compare<Value>(what: string, expect: () => Expected<Value>, ask: () => Promise<Value>): Promise<void> {
    let expected: Expected<Value> | Denied;
    try {
      expected = expect();
    } catch (error) {
      if (error instanceof Unspecified) return;
      if (!(error instanceof Denied)) throw error;
      expected = error;
    }
    const got = await ask().catch((error: Error) => {
      if (error instanceof Refused) return error;
      throw new Difference(`${what}: ${error.message}`);
    });
    this.#tally[got instanceof Refused ? 'refused' : 'served'] += 1;
    const agree =
      expected instanceof Denied
        ? got instanceof Refused
        : got instanceof Refused
          ? expected.mayRefuse
          : expected.accepts(got);
    const show = (value: unknown): string =>
      value instanceof Error ? `refuses (${value.message})` : `serves ${JSON.stringify(value).slice(0, 300)}`;
    if (!agree)
      throw new Difference(
        `${what}: the model ${show(expected instanceof Denied ? expected : expected.shown)}, the cluster ${show(got)}`,
      );
  }
}

function equalTo(content: string): Expected<string> {
  return { shown: content, accepts: (value) => value === content };
}

/** WebDAV cannot represent symbolic links, so it lists one only if it can resolve the target. */
function namesIn({ children }: Node, client: Client): Record<'required' | 'allowed', readonly string[]> {
  const allowed = [...children.keys()];
  return { allowed, required: allowed.filter((name) => client.name !== 'dav' || children.get(name)?.kind !== 'symlink') };
}

function sameNames(names: readonly string[]): Expected<readonly string[]> {
  return { shown: names, accepts: (value) => value.toSorted().join('/') === names.toSorted().join('/') };
}

function describe(
  path: string,
  { kind, mode, uid, gid, mtimeMs }: Pick<Node, 'kind' | 'mode' | 'uid' | 'gid' | 'mtimeMs'>,
  more: number | string,
): string {
  return `${JSON.stringify(path)} ${kind} ${mode.toString(8)} ${uid}:${gid} ${more} ${mtimeMs ?? ''}`;
}

/** Waits for all checks, so that no request is in flight when the next step starts, then throws the first error. */
async function settle(checks: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(checks)).find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

// Compares the cluster with the model after each step: the whole tree as root, read access through each interface, and
// every locked version.

import { dirname } from 'node:path';
import { type Client, Refused } from './clients/client.ts';
import { assume, Denied, must, readHistory, Unspecified, AccountView } from './model/access.ts';
import { GrantRules } from './model/grants.ts';
import { listByLink, readByLink } from './model/links.ts';
import { getObject, listObjects, lockedVersions } from './model/s3.ts';
import { entriesOf, type Entry, entryAt, isAtOrBelow, type Node } from './model/tree.ts';
import { pick, type Scenario } from './scenario.ts';
import type { Actor } from './environment.ts';

export class Difference extends Error {}

export interface ReadCounts {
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
  readonly #counts: ReadCounts;

  constructor(scenario: Scenario, counts: ReadCounts) {
    this.#scenario = scenario;
    this.#counts = counts;
  }

  /** Compares the whole tree, and returns the log index of the last change. */
  async tree(): Promise<number> {
    const { environment, state, roots } = this.#scenario;
    const model = new Map(entriesOf(state).map(({ path, node }) => [path, node]));
    const actual: string[] = [];
    for (const root of roots)
      for await (const { below, node } of environment.files.find(
        root,
        { test: { kind: 'always' }, shownAs: root },
        signal,
      )) {
        const path = below === '' ? root : `${root}/${below}`;
        if (/\/\.s3~(?:versions|uploads)/.test(path)) continue;
        const mtimeMs = model.get(path)?.mtimeMs === undefined ? undefined : node.mtimeMs;
        actual.push(describe(path, { ...node, mtimeMs }, node.kind === 'file' ? node.bytes : (node.target ?? '')));
      }
    const expected = [...model]
      .filter(([path]) => path !== '/s3')
      .map(([path, node]) =>
        describe(path, node, node.kind === 'file' ? Buffer.byteLength(node.content) : node.content),
      );
    const linesOnlyIn = (lines: string[], otherLines: string[]): string =>
      lines.filter((line) => !otherLines.includes(line)).join('\n  ');
    if (linesOnlyIn(expected, actual) + linesOnlyIn(actual, expected) !== '')
      throw new Difference(
        `the trees differ\nonly in the model:\n  ${linesOnlyIn(expected, actual)}\nonly in the cluster:\n  ${linesOnlyIn(actual, expected)}`,
      );
    return environment.files.history.indexOf({ kind: 'now' }, signal);
  }

  /**
   * Checks reads through every interface. All accounts read near `path`, one reads a random path, and one reads
   * history. `one account` omits the first part, for steps that changed nothing.
   */
  async reads(path: string, readers: 'every account' | 'one account'): Promise<void> {
    const { rng, environment, keys, state, history } = this.#scenario;
    const actors = [...environment.users, ...keys, environment.anonymous];
    const entries = entriesOf(state).filter(({ node }) => !node.isShared);
    const files = entries.filter(({ node }) => node.kind === 'file');
    const descendants = files.filter((entry) => isAtOrBelow(entry.path, path));
    const nearbyPath =
      descendants.length > 0 && rng() < 0.75
        ? pick(rng, descendants).path
        : entryAt(state, path) === undefined && rng() < 0.5
          ? dirname(path)
          : path;
    const [other, earlier] = [pick(rng, entries), pick(rng, history)];
    const otherPath =
      other.node.kind === 'symlink' && rng() < 0.5 ? `${other.path}/${pick(rng, this.#scenario.names)}` : other.path;
    const oldFiles = entriesOf(earlier.state).filter(({ node }) => node.kind === 'file');
    const old = oldFiles.find((entry) => entry.path === nearbyPath) ?? pick(rng, oldFiles);
    const [reader, historyReader] = [pick(rng, actors), pick(rng, environment.users)];
    await settle([
      ...(readers === 'every account' ? actors : []).flatMap((actor) =>
        actor.clients.map((client) => this.#read(actor, client, nearbyPath)),
      ),
      ...reader.clients.map((client) => this.#read(reader, client, otherPath)),
      ...historyReader.clients.map((client) =>
        this.#readHistory(historyReader, client, old?.path ?? nearbyPath, earlier),
      ),
      ...(readers === 'every account' ? this.#replacedVersion(descendants) : []),
      ...this.#links(nearbyPath),
      ...this.#noncurrentVersion(pick(rng, [...environment.users, ...keys])),
    ]);
  }

  /** Every locked version must be listed under its key, and be readable by its version id. */
  async lockedVersions(): Promise<void> {
    const { state, environment } = this.#scenario;
    const locked = lockedVersions(state);
    const { s3 } = environment.root;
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
    const { state, environment } = this.#scenario;
    const view = new AccountView(state, account, client.name === 'mount' ? 'kernel' : 'cluster');
    const description = `${account.label} via ${client.name}`;
    const isListing = this.#resolvesToDirectory(path);
    if (client.name === 's3' && (!path.startsWith('/s3/') || (!isListing && path.split('/').length < 4))) return;
    if (!isListing) {
      const expect = (): string =>
        client.name === 's3' ? getObject(view, path, environment.users[0].account) : view.read(path);
      return this.#compare(
        `${description} reads ${path}`,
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
      const { required, allowed } = client.name === 's3' ? listObjects(view, path) : namesIn(view.browse(path), client);
      return {
        shown: { required, allowed },
        mayRefuse: client.name === 's3' && required.length === 0,
        accepts: (names) =>
          required.every((name) => names.includes(name)) && names.every((name) => allowed.includes(name)),
      };
    };
    return this.#compare(`${description} lists ${path}`, expect, list);
  }

  async #readHistory(
    { account }: Actor,
    client: Client,
    path: string,
    { index, state: earlier }: Scenario['history'][number],
  ): Promise<void> {
    const expect = (): Expected<string> => {
      assume(client.readAt);
      const { content, isCertain } = readHistory(earlier, this.#scenario.state, account, path);
      return { ...equalTo(content), mayRefuse: !isCertain };
    };
    return this.#compare(
      `${account.label} via ${client.name} reads ${path} as of step ${earlier.step}`,
      expect,
      async () => (await client.readAt?.(path, index)) ?? '',
    );
  }

  /** All users read an older version of one of the files, which a later grant must not have opened. */
  #replacedVersion(files: readonly Entry[]): Promise<void>[] {
    const { rng, history, environment } = this.#scenario;
    const replaced = files.flatMap(({ path, node }) => {
      const earlier = history.findLast(({ state }) => (entryAt(state, path)?.node ?? node).content !== node.content);
      return earlier === undefined ? [] : [{ path, earlier }];
    });
    if (replaced.length === 0) return [];
    const { path, earlier } = pick(rng, replaced);
    return environment.users.flatMap((user) =>
      user.clients.map((client) => this.#readHistory(user, client, path, earlier)),
    );
  }

  /** Each guest requests a file that is currently under the link's path, possibly through a symbolic link. */
  #links(nearbyPath: string): Promise<void>[] {
    const { rng, state, links, names } = this.#scenario;
    return links.flatMap(({ link, guest }) => {
      const description = `a guest using the ${link.kind} link of ${link.creator.label} to ${link.typedPath}`;
      const read = (relativePath: string): Promise<void> =>
        this.#compare(
          `${description} reads "${relativePath}"`,
          () => equalTo(readByLink(state, link, relativePath)),
          () => guest.read(relativePath),
        );
      if (link.kind === 'file') return [read('')];
      const descendants = entriesOf(state).filter(
        ({ path, node }) => path.startsWith(`${link.path}/`) && node.kind !== 'directory',
      );
      const { path = `${link.path}/c`, node } =
        descendants.find((entry) => entry.path === nearbyPath) ?? pick(rng, descendants) ?? {};
      const relativePath =
        path.slice(link.path.length + 1) +
        (node?.kind === 'symlink' && this.#resolvesToDirectory(path) ? `/${pick(rng, names)}` : '');
      const list = (): Promise<void> =>
        this.#compare(
          `${description} lists`,
          () => sameNames(listByLink(state, link)),
          async () => (await guest.list('')).filter((name) => !name.startsWith('.s3~')),
        );
      return link.kind === 'upload' ? [read(relativePath)] : [read(relativePath), list()];
    });
  }

  /**
   * Reading a noncurrent version requires read permission on it and search permission on the directories of its key.
   * This applies both through S3 and through the hidden versions directory.
   */
  #noncurrentVersion({ account, clients, s3 }: Actor): Promise<void>[] {
    const { rng, state } = this.#scenario;
    const all = entriesOf(state).flatMap(({ path, node }) =>
      (node.bucket?.noncurrent ?? []).map((version) => ({ bucket: path, ...version })),
    );
    const { bucket, key, node } =
      pick(
        rng,
        all.filter((version) => version.node.versionId !== undefined),
      ) ?? {};
    if (node === undefined) return [];
    const directories = entriesOf(state).filter(
      (entry) => entry.node.kind === 'directory' && `${bucket}/${key}`.startsWith(`${entry.path}/`),
    );
    const expect = (): Expected<string> => {
      const [rules, chain] = [new GrantRules(state, account), [state.root, ...directories.map((each) => each.node)]];
      must(rules.mayEnter(chain) && rules.may([...chain, node], 'r'), 'no permission on the version or its directory');
      must(account.rights?.includes('read') ?? true, 'the key lacks the read right');
      return { ...equalTo(node.content), mayRefuse: true };
    };
    const description = `the noncurrent version ${node.versionId} of ${bucket}/${key}`;
    return clients.map((client) =>
      this.#compare(`${account.label} via ${client.name} reads ${description}`, expect, () =>
        client === s3
          ? s3.read(`${bucket}/${key}`, node.versionId)
          : client.read(`${bucket}/.s3~versions/${key}/.s3~self/${node.versionId}`),
      ),
    );
  }

  #resolvesToDirectory(path: string): boolean {
    const { state, environment } = this.#scenario;
    try {
      return new AccountView(state, environment.root.account).resolve(path, 'follow').node?.kind === 'directory';
    } catch {
      return false;
    }
  }

  async #compare<Value>(description: string, expect: () => Expected<Value>, read: () => Promise<Value>): Promise<void> {
    let expected: Expected<Value> | Denied;
    try {
      expected = expect();
    } catch (error) {
      if (error instanceof Unspecified) return;
      if (!(error instanceof Denied)) throw error;
      expected = error;
    }
    const actual = await read().catch((error: Error) => {
      if (error instanceof Refused) return error;
      throw new Difference(`${description}: ${error.message}`);
    });
    this.#counts[actual instanceof Refused ? 'refused' : 'served'] += 1;
    const matches =
      expected instanceof Denied
        ? actual instanceof Refused
        : actual instanceof Refused
          ? expected.mayRefuse
          : expected.accepts(actual);
    const show = (value: unknown): string =>
      value instanceof Error ? `refuses (${value.message})` : `serves ${JSON.stringify(value).slice(0, 300)}`;
    if (!matches)
      throw new Difference(
        `${description}: the model ${show(expected instanceof Denied ? expected : expected.shown)}, the cluster ${show(actual)}`,
      );
  }
}

function equalTo(content: string): Expected<string> {
  return { shown: content, accepts: (value) => value === content };
}

/** WebDAV cannot represent symbolic links, so it lists one only if it can resolve the target. */
function namesIn({ children }: Node, client: Client): Record<'required' | 'allowed', readonly string[]> {
  const allowed = [...children.keys()];
  return {
    allowed,
    required: allowed.filter((name) => client.name !== 'dav' || children.get(name)?.kind !== 'symlink'),
  };
}

function sameNames(names: readonly string[]): Expected<readonly string[]> {
  return { shown: names, accepts: (value) => value.toSorted().join('/') === names.toSorted().join('/') };
}

function describe(
  path: string,
  { kind, mode, uid, gid, mtimeMs }: Pick<Node, 'kind' | 'mode' | 'uid' | 'gid' | 'mtimeMs'>,
  sizeOrTarget: number | string,
): string {
  return `${JSON.stringify(path)} ${kind} ${mode.toString(8)} ${uid}:${gid} ${sizeOrTarget} ${mtimeMs ?? ''}`;
}

/** Waits for all checks, so that no request is in flight when the next step starts, then throws the first error. */
async function settle(checks: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(checks)).find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

// The state machine of a closed cluster, for in-process tests of access control. Its users are ann, ben and cy; ann and
// ben are in the group staff.

import { randomBytes } from 'node:crypto';
import { isOffshoreError } from '../../../src/base/errors.ts';
import type { ClusterAge, LogIndex, WallMillis } from '../../../src/base/ids.ts';
import { day } from '../../../src/base/limits.ts';
import { buildTree } from '../../../src/client/history/tree-copy.ts';
import { type Requester, timeAfter, type LeaderTime, type Right, rights } from '../../../src/model/access.ts';
import type { AttributeChange, Operation, OperationId, Outcome } from '../../../src/model/operation.ts';
import type { Share } from '../../../src/model/share.ts';
import type { TreeWorkDeps } from '../../../src/roles/tracker/sharing/tree-inspector.ts';
import { TreeRestorer } from '../../../src/roles/tracker/sharing/tree-restorer.ts';
import type { Command } from '../../../src/storage/meta/core/command.ts';
import { linksToSweep } from '../../../src/storage/meta/access/lists.ts';
import { UserQueries } from '../../../src/storage/meta/access/user-queries.ts';
import { mustActor } from '../../../src/storage/meta/core/access/actor.ts';
import type { AccessChange, HashedKey } from '../../../src/storage/meta/core/access/change.ts';
import { supportedLevel } from '../../../src/storage/meta/core/levels.ts';
import { leaderOver, runAtLeader } from '../leader-over.ts';
import { inlineFile, StateWorld } from '../state-world.ts';

export const root: Requester = { kind: 'key', id: 'root' };
export const ann: Requester = { kind: 'key', id: 'ann' };
export const ben: Requester = { kind: 'key', id: 'ben' };
export const cy: Requester = { kind: 'key', id: 'cy' };

export const randomHex = (bytes: number): string => randomBytes(bytes).toString('hex');
export const generateKey = (id = randomHex(10)): HashedKey => ({ id, hash: randomHex(32) });

export const mkdir = (path: string, mode = 0o755): Operation => ({
  kind: 'make-directory',
  path,
  mode,
  parents: 'make',
});
export const put = (path: string, attributes: AttributeChange = {}): Operation => ({
  ...inlineFile(path, randomHex(4)),
  attributes,
});
export const mv = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'allowed' });
export const rm = (path: string): Operation => ({ kind: 'remove', path, what: 'tree' });
export const symlink = (path: string, target: string): Operation => ({ kind: 'symlink', path, target });
export const set = (path: string, change: AttributeChange): Operation => ({
  kind: 'set-attributes',
  path,
  change,
  follow: 'never',
});

export class AccessWorld {
  readonly state: StateWorld;

  /** Each user has a home directory with mode 700. `/team` has mode 2775 and group staff, and `/tmp` has mode 1777. */
  static async create(level: number = supportedLevel): Promise<AccessWorld> {
    const world = new AccessWorld(await StateWorld.ready(4, level));
    const authority = { number: 1, key: `02${'ab'.repeat(32)}` };
    await world.mustChange(undefined, {
      kind: 'begin',
      access: 'closed',
      chunks: 'tls',
      authority,
      firstKey: generateKey('root'),
    });
    for (const name of ['ann', 'ben', 'cy']) {
      await world.addUser(name, name === 'cy' ? [] : ['staff']);
      const { uid } = world.actor({ kind: 'key', id: name });
      await world.must(root, mkdir(`/home/${name}`, 0o700), set(`/home/${name}`, { uid, gid: uid }));
    }
    await world.must(root, mkdir('/tmp', 0o1777), mkdir('/team'), set('/team', { gid: world.staff, mode: 0o2775 }));
    return world;
  }

  constructor(state: StateWorld) {
    this.state = state;
  }

  /** Called before each command of the leader is applied. */
  beforeProposal: (command: Command) => Promise<void> = async () => {};

  get leader(): TreeWorkDeps {
    return leaderOver(this.state, (command) => this.beforeProposal(command));
  }

  get now(): LeaderTime {
    return { age: this.state.age as ClusterAge, wallMs: this.state.wallMs as WallMillis };
  }

  get staff(): number {
    return this.actor(ann).groups[1] ?? 0;
  }

  actor(by: Requester): ReturnType<typeof mustActor> {
    return mustActor(this.state.machine.rows, by, this.now);
  }

  queries(by: Requester): UserQueries {
    return new UserQueries(this.state.machine.queries, { by, wallMs: this.now.wallMs });
  }

  /** Returns `ok` or the error code. */
  async change(by: Requester | undefined, change: AccessChange): Promise<string> {
    const result = await this.state.command({ kind: 'access', ...(by === undefined ? {} : { by }), change });
    return result.kind === 'refused' ? result.code : 'ok';
  }

  async mustChange(by: Requester | undefined, change: AccessChange): Promise<void> {
    const code = await this.change(by, change);
    if (code !== 'ok') throw new Error(`${change.kind}: ${code}`);
  }

  /** The user gets a key whose ID is the name. */
  async addUser(name: string, groups: readonly string[] = []): Promise<void> {
    await this.mustChange(root, { kind: 'add-user', name, groups });
    await this.mustChange(root, {
      kind: 'add-key',
      key: generateKey(name),
      user: name,
      name,
      use: 'files',
      scopes: [],
    });
  }

  async run(by: Requester, operations: readonly Operation[]): Promise<readonly Outcome[]> {
    const operation = randomHex(16) as OperationId;
    return runAtLeader(this.leader, { kind: 'batch', operation, user: this.actor(by).name, by, operations });
  }

  /** Returns `ok` or the error code. */
  async code(by: Requester, operation: Operation): Promise<string> {
    const [outcome] = await this.run(by, [operation]);
    return outcome?.ok === false ? outcome.code : 'ok';
  }

  /** Runs each operation in its own log entry, and returns the index of the last entry. */
  async must(by: Requester, ...operations: readonly Operation[]): Promise<LogIndex> {
    for (const operation of operations) {
      const code = await this.code(by, operation);
      if (code !== 'ok') throw new Error(`${JSON.stringify(operation)}: ${code}`);
    }
    return this.state.index;
  }

  /** Returns `ok` or the error code. */
  read(by: Requester, path: string, at?: LogIndex): Promise<string> {
    return this.queries(by)
      .manifest({ kind: 'path', path }, { fromPage: 0, pages: 1 }, at)
      .then(
        () => 'ok',
        (error: unknown) => (isOffshoreError(error) ? error.code : Promise.reject(error)),
      );
  }

  async mode(path: string): Promise<string> {
    return (await this.queries(root).stat(path, 'never')).mode.toString(8);
  }

  /** Creates a key for the same user that is scoped to a directory. */
  async key(by: Requester, path: string, grantedRights: readonly Right[] = rights): Promise<Requester> {
    const [key, user] = [generateKey(), this.actor(by).name];
    const scopes = [{ ino: await this.queries(by).directoryAt(path, user), rights: grantedRights }];
    await this.mustChange(by, { kind: 'add-key', key, user, name: 'limited', use: 'files', scopes });
    return { kind: 'key', id: key.id };
  }

  newLink(path: string, kind: Share['kind'] = 'read'): Extract<AccessChange, { kind: 'add-link' }> {
    return {
      kind: 'add-link',
      id: randomHex(8),
      hash: randomHex(32),
      share: { kind, path },
      ends: timeAfter(this.now, day),
    };
  }

  async link(by: Requester, path: string, kind: Share['kind'] = 'read'): Promise<Requester> {
    const link = this.newLink(path, kind);
    await this.mustChange(by, link);
    return { kind: 'link', id: link.id };
  }

  /** Returns the hash of the invitation. */
  async invite(by: Requester, name = this.actor(by).name): Promise<string> {
    const hash = randomHex(32);
    await this.mustChange(by, {
      kind: 'invite',
      invitation: { hash, role: 'user', name, ends: timeAfter(this.now, day) },
    });
    return hash;
  }

  logIn(user: string, hash: string, key = generateKey()): Promise<string> {
    return this.change(undefined, {
      kind: 'log-in',
      admission: { kind: 'invitation', hash },
      user,
      key,
      name: 'browser',
      browser: 'in-use',
    });
  }

  async browser(by: Requester): Promise<Requester> {
    const key = generateKey();
    const code = await this.logIn(this.actor(by).name, await this.invite(by), key);
    if (code !== 'ok') throw new Error(`log-in: ${code}`);
    return { kind: 'key', id: key.id };
  }

  /** Restores a path as the client does. Returns the index of the `attach`. */
  async restore(by: Requester, path: string, at: LogIndex, to = path): Promise<LogIndex> {
    const queries = (): UserQueries => this.queries(by);
    const files: Parameters<typeof buildTree>[1]['files'] = {
      stat: (each) => queries().stat(each, 'never', at),
      formatLevel: async () => 5,
      async *list(each) {
        yield* (await queries().list(each, { limit: 100 }, at)).entries;
      },
    };
    const { signal } = new AbortController();
    const actor = this.actor(by);
    const batch = { kind: 'batch', operation: randomHex(16) as OperationId, user: actor.name, by } as const;
    const isExact = to === path && this.state.machine.level() >= 6;
    const exact = isExact ? await new TreeRestorer(this.leader).prepare({ path, at, actor, batch }, signal) : undefined;
    const deps = { files, run: (operations: readonly Operation[]) => this.run(by, operations) };
    const ino = exact?.ino ?? (await buildTree(path, deps, { signal, times: 'kept' })).ino;
    return this.must(by, { kind: 'attach', ino, path: to, replace: 'allowed' });
  }

  undo(index: LogIndex): Operation {
    return { kind: 'take-back', change: { index, position: 0 }, conflicts: 'refuse' };
  }

  /** Sweeps links as the leader's duty does. */
  async sweepLinks(): Promise<void> {
    for (let after: string | undefined, isDone = false; !isDone; isDone = after === undefined) {
      const { ids, next } = await this.state.machine.queries.pinned((view) => linksToSweep(view, after, this.now));
      await this.mustChange(undefined, { kind: 'forget-links', ids });
      after = next;
    }
  }

  async raiseLevel(): Promise<void> {
    await this.state.command({ kind: 'raise-level', level: supportedLevel });
  }
}

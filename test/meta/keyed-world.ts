// A tracker's state with users and keys, for tests of isolation between users.

import { mustExist } from '../../src/base/assert.ts';
import type { Ino } from '../../src/base/ids.ts';
import { type Requester, timeAfter, type LeaderTime, type Right } from '../../src/model/access.ts';
import type { Operation, OperationId, Outcome } from '../../src/model/operation.ts';
import { TrackerWorld } from '../support/tracker-world.ts';
import type { AccessChange } from '../../src/storage/meta/core/access/change.ts';
import { userTable } from '../../src/storage/meta/core/access/records.ts';
import { leaderOver, runAtLeader } from './leader-over.ts';
import { inlineFile, StateWorld } from './state-world.ts';

const hash = '11'.repeat(32);

/** Sends batches with one key or link. */
export class KeyedClient {
  readonly user: string;
  readonly by: Requester;
  readonly #state: StateWorld;

  constructor(state: StateWorld, user: string, by: Requester) {
    this.#state = state;
    this.user = user;
    this.by = by;
  }

  async run(operations: readonly Operation[]): Promise<readonly Outcome[]> {
    const operation = this.#state.index.toString(16).padStart(32, '0') as OperationId;
    return runAtLeader(leaderOver(this.#state), {
      kind: 'batch',
      operation,
      user: this.user,
      by: this.by,
      holder: this.holder,
      operations,
    });
  }

  /** Returns `ok` or the error code. */
  async code(operation: Operation): Promise<string> {
    const outcome = mustExist((await this.run([operation]))[0], 'each operation has an outcome');
    return outcome.ok ? 'ok' : outcome.code;
  }

  /** Runs each operation in its own log entry, and returns the index of the last entry. */
  async must(...operations: readonly Operation[]): Promise<number> {
    for (const operation of operations) {
      const [outcome] = await this.run([operation]);
      if (outcome?.ok !== true) throw new Error(`${operation.kind}: ${JSON.stringify(outcome)}`);
    }
    return this.#state.index;
  }

  get holder(): string {
    return Buffer.from(this.by.id.slice(-16).padStart(16)).toString('hex');
  }
}

/** A closed cluster with root and the users `ann` and `bob`, who each have a home directory. */
export class KeyedWorld {
  readonly tracker: TrackerWorld;
  readonly state: StateWorld;
  readonly root: KeyedClient;
  #credentialCount = 0;

  static async ready(
    level?: number,
  ): Promise<{ readonly world: KeyedWorld; readonly ann: KeyedClient; readonly bob: KeyedClient }> {
    const world = new KeyedWorld(new TrackerWorld(await StateWorld.ready(1, level)));
    const firstKey = { id: world.root.by.id, hash };
    const authority = { number: 1, key: '02'.repeat(33) };
    await world.change({ kind: 'begin', access: 'closed', chunks: 'tls', authority, firstKey });
    return { world, ann: await world.user('ann'), bob: await world.user('bob') };
  }

  constructor(tracker: TrackerWorld) {
    this.tracker = tracker;
    this.state = tracker.state;
    this.root = new KeyedClient(this.state, 'root', { kind: 'key', id: 'A'.repeat(20) });
  }

  async user(name: string, groups: readonly string[] = []): Promise<KeyedClient> {
    await this.change({ kind: 'add-user', name, groups }, this.root);
    const { uid } = mustExist(this.state.machine.rows.get(userTable, name), 'the user was added');
    const path = `/home/${name}`;
    await this.root.must(mkdir(path), { kind: 'set-attributes', path, follow: 'never', change: { uid, gid: uid } });
    return this.key(name);
  }

  /** Creates a key for the user. If `rights` is given, the key has only these rights, on the whole tree. */
  async key(user: string, rights?: readonly Right[]): Promise<KeyedClient> {
    this.#credentialCount += 1;
    const id = [...String(this.#credentialCount).padStart(20, '0')]
      .map((digit) => 'ABCDEFGHIJ'[Number(digit)])
      .join('');
    const scopes = rights === undefined ? [] : [{ ino: 1 as Ino, rights }];
    await this.change({ kind: 'add-key', key: { id, hash }, user, name: 'test', use: 'files', scopes }, this.root);
    return new KeyedClient(this.state, user, { kind: 'key', id });
  }

  async uploadLink(creator: KeyedClient): Promise<KeyedClient> {
    this.#credentialCount += 1;
    const id = String(this.#credentialCount).padStart(16, '0');
    const ends = timeAfter(this.now(), 1e9);
    const share = { kind: 'write', path: `/home/${creator.user}/inbox` } as const;
    await this.change({ kind: 'add-link', id, hash, share, ends }, creator);
    return new KeyedClient(this.state, creator.user, { kind: 'link', id });
  }

  revoke(client: KeyedClient): Promise<void> {
    return this.change({ kind: 'remove-key', id: client.by.id }, this.root);
  }

  now(): LeaderTime {
    return { age: this.state.age, wallMs: this.state.wallMs } as LeaderTime;
  }

  async change(change: AccessChange, client?: KeyedClient): Promise<void> {
    const result = await this.state.command({
      kind: 'access',
      change,
      ...(client === undefined ? {} : { by: client.by }),
    });
    if (result.kind !== 'done') throw new Error(JSON.stringify(result));
  }
}

export const put = inlineFile;

export function mkdir(path: string, mode = 0o755): Operation {
  return { kind: 'make-directory', path, mode, parents: 'make' };
}

export function chmod(path: string, mode: number): Operation {
  return { kind: 'set-attributes', path, follow: 'never', change: { mode } };
}

export function mv(from: string, to: string): Operation {
  return { kind: 'rename', from, to, replace: 'allowed' };
}

export function rm(path: string): Operation {
  return { kind: 'remove', path, what: 'tree' };
}

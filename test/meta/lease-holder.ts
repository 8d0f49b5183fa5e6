// A test client that takes tree leases directly on a state machine, with its own session and holder id.

import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { Ino, SessionId, WallMillis } from '../../src/base/ids.ts';
import type { GroupedOperation, Operation, Outcome } from '../../src/model/operation.ts';
import type { BatchCommand, CommandResult } from '../../src/storage/meta/core/command.ts';
import { MemoryKvDisk } from '../doubles/storage/kv-memory.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { openMachine, operationId, StateWorld } from './state-world.ts';

export class LeaseHolder {
  readonly holder: string;
  readonly #world: StateWorld;
  readonly #session: SessionId;
  sequence = 1;

  private constructor(world: StateWorld, session: SessionId, name: string) {
    this.#world = world;
    this.#session = session;
    this.holder = name.repeat(32);
  }

  /** `name` is one hex digit, which is repeated to form the holder id. */
  static async of(world: StateWorld, name: string): Promise<LeaseHolder> {
    return new LeaseHolder(world, await world.session(), name);
  }

  /** Builds the client's next batch without advancing `sequence`. */
  batch(operations: readonly Operation[], firstSequence = this.sequence): BatchCommand {
    const session = { id: this.#session, firstSequence, firstUnacked: firstSequence };
    return { kind: 'batch', session, operation: operationId, user: 'ann', holder: this.holder, operations };
  }

  /** Sends a batch. A batch that is rejected as a whole consumes no sequence numbers. */
  async send(operations: readonly Operation[]): Promise<CommandResult> {
    const result = await this.#world.command(this.batch(operations));
    if (result.kind === 'batch') this.sequence += operations.length;
    return result;
  }

  async run(operation: Operation): Promise<Outcome> {
    const result = await this.send([operation]);
    if (result.kind !== 'batch') throw new Error(JSON.stringify(result));
    return mustExist(result.outcomes[0], 'each operation has an outcome');
  }

  async must(operation: Operation): Promise<Outcome & { readonly ok: true }> {
    const outcome = await this.run(operation);
    if (!outcome.ok) throw new Error(`${operation.kind}: ${outcome.code} ${JSON.stringify(outcome.details)}`);
    return outcome;
  }

  /** Returns `ok` or the error code. */
  async code(operation: Operation): Promise<string> {
    const outcome = await this.run(operation);
    return outcome.ok ? 'ok' : outcome.code;
  }

  /** Takes a lease and returns its first reserved inode number. */
  async take(path: string): Promise<Ino> {
    return mustExist((await this.must({ kind: 'take-lease', path })).ino, 'a new lease reserves inodes');
  }
}

/**
 * Builds a renewal of the client's first lease. To reserve more inode numbers, pass the highest reserved number as
 * `after`.
 */
export function renewal({ machine }: StateWorld, { holder }: LeaseHolder, after?: number): Operation {
  const lease = mustExist(
    machine.treeLeases().find((each) => each.holder === holder),
    'the client must hold a lease',
  );
  const { top, granted } = lease;
  return { kind: 'renew-lease', top, granted, ...(after === undefined ? {} : { after: after as Ino }) };
}

/**
 * Builds a flush of operations performed just now. Each operation is paired with the inode number that it creates, if
 * any.
 */
export function flushOf(world: StateWorld, changes: readonly (readonly [GroupedOperation, number?])[]): Operation {
  const wallMs = world.wallMs as WallMillis;
  return {
    kind: 'together',
    operations: changes.map(([operation]) => operation),
    done: changes.map(([, ino]) => (ino === undefined ? { wallMs } : { wallMs, ino: ino as Ino })),
  };
}

/** A state with a few directories and two clients, neither of which has a lease yet. */
export async function leasedWorld(): Promise<{
  readonly world: StateWorld;
  readonly ann: LeaseHolder;
  readonly bob: LeaseHolder;
}> {
  const world = await StateWorld.ready(1);
  for (const path of ['/a/t/d', '/b']) await world.mkdir(path);
  return { world, ann: await LeaseHolder.of(world, 'a'), bob: await LeaseHolder.of(world, 'b') };
}

/** Checks that the state passes the audit, and that a replica reaches the same state from the log. */
export async function mustBeConsistent(world: StateWorld): Promise<void> {
  assert.equal(audit(await StateRows.of(world.machine)), []);
  const replica = await openMachine(new MemoryKvDisk());
  await replica.apply(world.log);
  assert.equal(replica.marks().at(-1), world.machine.marks().at(-1));
}

/** Whether the whole batch was rejected because it must wait for a lease. */
export function isLeased(result: CommandResult): boolean {
  return result.kind === 'refused' && result.code === 'leased';
}

export function mkdir(path: string): GroupedOperation {
  return { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' };
}

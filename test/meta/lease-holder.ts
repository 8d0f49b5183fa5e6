// A client of a state machine that takes leases on trees: a session and a holder of its own.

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

  /** `name`: a hex digit. */
  static async of(world: StateWorld, name: string): Promise<LeaseHolder> {
    return new LeaseHolder(world, await world.session(), name);
  }

  /** The next batch of this client; the same one again as long as `accept` was not called. */
  batch(operations: readonly Operation[], firstSequence = this.sequence): BatchCommand {
    const session = { id: this.#session, firstSequence, firstUnacked: firstSequence };
    return { kind: 'batch', session, operation: operationId, user: 'ann', holder: this.holder, operations };
  }

  /** A batch that was refused whole keeps its numbers. */
  async send(operations: readonly Operation[]): Promise<CommandResult> {
    const result = await this.#world.command(this.batch(operations));
    if (result.kind === 'batch') this.sequence += operations.length;
    return result;
  }

  async do(operation: Operation): Promise<Outcome> {
    const result = await this.send([operation]);
    if (result.kind !== 'batch') throw new Error(JSON.stringify(result));
    return mustExist(result.outcomes[0], 'one outcome an operation');
  }

  async must(operation: Operation): Promise<Outcome & { readonly ok: true }> {
    const outcome = await this.do(operation);
    if (!outcome.ok) throw new Error(`${operation.kind}: ${outcome.code} ${JSON.stringify(outcome.details)}`);
    return outcome;
  }

  /** The code of a refusal, or 'ok'. */
  async code(operation: Operation): Promise<string> {
    const outcome = await this.do(operation);
    return outcome.ok ? 'ok' : outcome.code;
  }

  /** The first number that it may give. */
  async take(path: string): Promise<Ino> {
    return mustExist((await this.must({ kind: 'take-lease', path })).ino, 'a new lease has numbers');
  }
}

/** Of the first lease of this client; `after`: the largest number that it has, when it needs more. */
export function renewal({ machine }: StateWorld, { holder }: LeaseHolder, after?: number): Operation {
  const lease = mustExist(
    machine.treeLeases().find((each) => each.holder === holder),
    'it has a lease',
  );
  const { top, granted } = lease;
  return { kind: 'renew-lease', top, granted, ...(after === undefined ? {} : { after: after as Ino }) };
}

/** A group that was done just now; each operation with the number of the node that it makes, if any. */
export function told(world: StateWorld, each: readonly (readonly [GroupedOperation, number?])[]): Operation {
  const wallMs = world.wallMs as WallMillis;
  return {
    kind: 'together',
    operations: each.map(([operation]) => operation),
    done: each.map(([, ino]) => (ino === undefined ? { wallMs } : { wallMs, ino: ino as Ino })),
  };
}

/** Ann and Bob, and some directories. */
export async function leasedWorld(): Promise<{
  readonly world: StateWorld;
  readonly ann: LeaseHolder;
  readonly bob: LeaseHolder;
}> {
  const world = await StateWorld.ready(1);
  for (const path of ['/a/t/d', '/b']) await world.mkdir(path);
  return { world, ann: await LeaseHolder.of(world, 'a'), bob: await LeaseHolder.of(world, 'b') };
}

/** Counted again, nothing is wrong; and another tracker comes to the same state. */
export async function mustBeSound(world: StateWorld): Promise<void> {
  assert.equal(audit(await StateRows.of(world.machine)), []);
  const replica = await openMachine(new MemoryKvDisk());
  await replica.apply(world.log);
  assert.equal(replica.marks().at(-1), world.machine.marks().at(-1));
}

/** Refused whole, to wait for a lease. */
export function isLeased(result: CommandResult): boolean {
  return result.kind === 'refused' && result.code === 'leased';
}

export function mkdir(path: string): GroupedOperation {
  return { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' };
}

// Seeders as the cluster knows them: who may hold chunks, under which number, in which state. Numbers are never reused.

import { mustExist } from '../../../../base/assert.ts';
import type { Incarnation, SeederId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { SeederInfo, SeederState } from '../../../../model/layout.ts';
import type { Command, CommandResult } from '../command.ts';
import { allocate } from '../allocate.ts';
import { type Context, refusal } from '../context.ts';
import { bumpVersion, eachPartition } from './layout.ts';
import { seederNameTable, seederTable } from '../records/records-cluster.ts';
import { allocatorsFact } from '../records/records-facts.ts';
import { mayHoldLostChunks } from '../restored.ts';
import { revokeSeederKey, recordSeederAddress } from '../access/nodes.ts';

type RegisterSeeder = Extract<Command, { kind: 'register-seeder' }>;

/** First arrival gets a number; a known one updates its address and counts as up. A known name with an empty disk is refused. */
export function registerSeeder(context: Context, command: RegisterSeeder): CommandResult {
  if (!isAcceptable(command)) throw refusal('bad-request', { reason: 'invalid seeder registration', name: command.name });
  recordSeederAddress(context, command);
  const known = context.draft.get(seederNameTable, command.name);
  const old = known === undefined ? undefined : context.draft.get(seederTable, known);
  if (old === undefined) return allocateSeeder(context, command);
  if (old.incarnation !== command.incarnation) {
    // An old disk that turns up again must neither take part nor be told to replace the seeder that followed it.
    if (wasRemoved(context, command.incarnation)) throw refusal('member-removed', { name: command.name });
    if (old.state !== 'removed') throw refusal('wiped-seeder', { name: command.name });
    return allocateSeeder(context, command);
  }
  if (old.state === 'removed') throw refusal('member-removed', { name: command.name });
  const state = old.state === 'draining' || old.state === 'cordoned' ? old.state : 'up';
  store(context, { ...described(command, old.id), state, ...(old.label === undefined ? {} : { label: old.label }) });
  return { kind: 'seeder', seeder: old.id };
}

export function setSeederState(context: Context, seeder: SeederId, state: Exclude<SeederState, 'removed'>): CommandResult {
  store(context, { ...mustBePresent(context, seeder), state });
  return { kind: 'seeder', seeder };
}

/** Its name is free afterwards. While a list names it, other seeders may count on what it holds. */
export function removeSeeder(context: Context, { seeder, data }: Extract<Command, { kind: 'remove-seeder' }>): CommandResult {
  const old = mustBePresent(context, seeder);
  if (data === 'moved') {
    eachPartition(context, (name, lists) => {
      if (lists.now.includes(seeder) || lists.before.includes(seeder)) throw refusal('busy', { name: old.name, partition: name.partition });
    });
  }
  store(context, { ...old, state: 'removed' });
  revokeSeederKey(context, old);
  return { kind: 'seeder', seeder };
}

export function labelSeeder(context: Context, { seeder, label }: Extract<Command, { kind: 'label-seeder' }>): CommandResult {
  if (label !== undefined && (label === '' || label.length > limits.nameBytesMax)) throw refusal('bad-request', { reason: 'the label is empty or too long', seeder });
  const { label: _, ...rest } = mustBePresent(context, seeder);
  store(context, { ...rest, ...(label === undefined ? {} : { label }) });
  return { kind: 'seeder', seeder };
}

/** Looks at every seeder there ever was: only a disk that is new under a known name makes anybody ask. */
function wasRemoved({ draft }: Context, incarnation: Incarnation): boolean {
  const { seeder: next } = mustExist(draft.get(allocatorsFact, 'only'), 'a founded state has allocators');
  for (let id = 1; id < next; id += 1) if (draft.get(seederTable, id as SeederId)?.incarnation === incarnation) return true;
  return false;
}

function mustBePresent(context: Context, seeder: SeederId): SeederInfo {
  const old = context.draft.get(seederTable, seeder);
  // A number that is too large for the key names another row.
  if (old?.id !== seeder) throw refusal('not-found', { seeder });
  if (old.state === 'removed') throw refusal('member-removed', { name: old.name });
  return old;
}

function allocateSeeder(context: Context, command: RegisterSeeder): CommandResult {
  const { draft } = context;
  const id = allocate(draft, 'seeder') as SeederId;
  if (id > limits.seedersMax) throw refusal('overloaded', { seeders: limits.seedersMax });
  draft.put(seederNameTable, command.name, id);
  store(context, { ...described(command, id), state: 'up' });
  mayHoldLostChunks(context, id);
  return { kind: 'seeder', seeder: id };
}

function described(command: RegisterSeeder, id: SeederId): Omit<SeederInfo, 'state' | 'label'> {
  const { name, incarnation, url, zone, host, capacityBytes } = command;
  return { id, name, incarnation, url, zone, host, capacityBytes };
}

function isAcceptable(command: RegisterSeeder): boolean {
  const texts = [command.name, command.url, command.zone, command.host];
  return command.name !== '' && command.url !== '' && texts.every((text) => text.length <= limits.nameBytesMax);
}

function store(context: Context, next: SeederInfo): void {
  const old = context.draft.get(seederTable, next.id);
  const same = old !== undefined && old.url === next.url && old.zone === next.zone && old.host === next.host &&
    old.capacityBytes === next.capacityBytes && old.state === next.state && old.label === next.label;
  if (same) return;
  context.draft.put(seederTable, next.id, next);
  bumpVersion(context);
}

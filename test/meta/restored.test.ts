// A state that goes on from a backup (docs/decisions/0010): what seeders and writers concluded in the time that is lost counts no more.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { LogIndex, SeederId, Term, WallMillis, ClusterAge } from '../../src/base/ids.ts';
import { encodeCommand, encodeEntry } from '../../src/storage/meta/core/codec/command-codec.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import { chunkedFile, copies3, entriesOf, StateWorld } from './state-world.ts';

const jump = 1_000_000;

/** As of the backup: one file whose chunk is live, and a layout that is settled. Then applied at `jump`, as founders do. */
async function restored(): Promise<{ readonly world: StateWorld; readonly backup: LogIndex; at(index: number, command: Command): Promise<unknown> }> {
  const world = await StateWorld.ready();
  await world.must(chunkedFile('/f', entriesOf('kept'), world.index));
  const backup = world.index;
  const at = async (index: number, command: Command): Promise<unknown> => {
    const data = encodeEntry({ wallMs: 1 as WallMillis, clusterAge: 0 as ClusterAge }, [encodeCommand(command)]);
    return (await world.machine.apply([{ index: index as LogIndex, term: 1 as Term, data }]))[0]?.[0];
  };
  assert.equal(await at(jump, { kind: 'restored', from: backup }), { kind: 'done' });
  return { world, backup, at };
}

test('every seeder may have the chunks of every partition, until those listed proved that they have all', async () => {
  const { world } = await restored();
  const layout = await world.machine.queries.layout();
  assert.is(layout.version, jump);
  for (const lists of layout.classes[0]?.partitions ?? []) assert.equal(lists, { now: [1, 2, 3], since: jump, before: [1, 2, 3] });
});

test('a seeder that followed the feed into the lost time lists everything anew; one that had not, goes on', async () => {
  const { world, backup } = await restored();
  const follow = (after: number): Promise<unknown> => world.machine.queries.feed(after as LogIndex, 10, 1 as SeederId).then((page) => page.index, (error: unknown) => (isOffshoreError(error) ? error.code : error));
  assert.equal(await Promise.all([backup - 1, backup, backup + 1, jump - 1, jump].map(follow)), [jump, jump, 'pruned', 'pruned', jump]);
});

test('an index of the lost time can neither resume a watch nor name a moment', async () => {
  const { world: { machine: { queries } }, backup } = await restored();
  const indexes = [backup, backup + 1, jump - 1, jump] as LogIndex[];
  const codeOf = (asked: Promise<unknown>): Promise<unknown> => asked.then(() => 'ok', (error: unknown) => (isOffshoreError(error) ? error.code : error));
  assert.equal(await Promise.all(indexes.map((after) => codeOf(queries.watched({ after, path: '/', scope: 'below' })))), ['ok', 'pruned', 'pruned', 'ok']);
  assert.equal(await Promise.all(indexes.map((index) => codeOf(queries.indexOf({ kind: 'index', index })))), ['ok', 'pruned', 'pruned', 'ok']);
});

test('a chunk that was sent under a stamp of the lost time is sent again', async () => {
  const { world, backup, at } = await restored();
  const publish = async (name: string, index: number, stamp: number): Promise<unknown> => {
    const operation = { ...chunkedFile(`/${name}`, entriesOf(name), stamp), attributes: {} };
    const result = await at(index, { kind: 'batch', operation: '0f'.repeat(16) as never, user: 'ann', operations: [operation] }) as { outcomes: readonly { ok: boolean; code?: string }[] };
    return result.outcomes[0]?.code ?? 'ok';
  };
  assert.is(await publish('lost', jump + 1, backup + 500), 'reupload');
  assert.is(await publish('new', jump + 2, jump + 1), 'ok');
  assert.ok(world.machine.progress().index === jump + 2);
});

test('a seeder that comes after a restore may hold what others lack: it is listed beside them while anything is unproved', async () => {
  const { world, at } = await restored();
  const proofs = [1, 2, 3].map((seeder) => ({ seeder: seeder as SeederId, index: jump as LogIndex, deletionsPending: 0 }));
  await at(jump + 1, { kind: 'settle', items: [{ classCode: copies3, partition: 0, since: jump as LogIndex, proofs }] });
  await at(jump + 2, { kind: 'register-seeder', name: 's4' as never, incarnation: '4'.repeat(32) as never, url: 'http://s4', zone: 'z', host: 's4', capacityBytes: 1000 });
  const partitions = (await world.machine.queries.layout()).classes[0]?.partitions ?? [];
  assert.equal(partitions.map((lists) => lists.before), [[], [1, 2, 3, 4], [1, 2, 3, 4], [1, 2, 3, 4]]);
});

test('nothing is restored to a time that is still to come', async () => {
  const { at } = await restored();
  assert.is((await at(jump + 1, { kind: 'restored', from: (jump + 1) as LogIndex }) as { kind: string }).kind, 'refused');
});

test.run();

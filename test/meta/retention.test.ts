// Directories that keep more or less of the past than the cluster, and files with more versions than are kept. Whatever is asked about the past, the
// answer is what was true or `pruned`.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { ClusterAge, LogIndex, WallMillis } from '../../src/base/ids.ts';
import { day, hour, limits } from '../../src/base/limits.ts';
import type { Retention } from '../../src/model/retention.ts';
import { applyEntry } from '../../src/storage/meta/core/apply.ts';
import { Draft } from '../../src/storage/meta/core/draft.ts';
import { fromBytes, type Key } from '../../src/storage/meta/core/records/key.ts';
import { NamespaceModel } from '../contract/namespace-model.ts';
import { runs, sequence } from '../support/properties.ts';
import { operation, toSend } from './client-operations.ts';
import { forget } from './forget.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkedFile, chunkNamed, entriesOf, operationId, sha256, StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

const whole = { fromPage: 0, pages: 1 };

function keep(world: StateWorld, path: string, retention: Retention): Promise<unknown> {
  return world.must({ kind: 'set-retention', path, retention });
}

/** A file with one chunk for each text, one version after the other; answers the index of each. */
async function write(world: StateWorld, path: string, ...texts: readonly string[]): Promise<readonly LogIndex[]> {
  const indexes: LogIndex[] = [];
  for (const text of texts) {
    await world.must(chunkedFile(path, entriesOf(text), world.index));
    indexes.push(world.index);
  }
  return indexes;
}

async function later(world: StateWorld, ms: number): Promise<void> {
  world.age += ms;
  world.wallMs += ms;
  await world.entry([]);
  await forget(world);
  assert.equal(audit(await StateRows.of(world.machine)), []);
}

async function free(world: StateWorld): Promise<readonly string[]> {
  return (await world.machine.queries.condemnable(100, 'skipped')).map(({ chunk }) => chunk).sort();
}

const named = (...names: readonly string[]): readonly string[] => names.map(chunkNamed).sort();

/** What a reader of the past is told: the chunk that the file had, or the code and the oldest index that is left. */
async function read(world: StateWorld, path: string, at: LogIndex): Promise<unknown> {
  try {
    const { body } = await world.machine.queries.manifest({ kind: 'path', path }, whole, at);
    return body.kind === 'chunked' ? body.pages.flat().map((entry) => (entry.kind === 'chunk' ? entry.chunk : '')).join() : body.kind;
  } catch (error) {
    if (isOffshoreError(error)) return [error.code, error.details['oldest']];
    throw error;
  }
}

const versionsOf = async (world: StateWorld, path: string): Promise<readonly LogIndex[]> => (await world.machine.queries.versions(path, { limit: 100 })).versions.map(({ index }) => index);

test('of a file with more versions than are kept the oldest give their bytes back, though they are young', async () => {
  const world = await StateWorld.ready(1);
  await world.command({ kind: 'set-config', setting: { name: 'history-versions', value: '3' } });
  const at = await write(world, '/f', 'a', 'b', 'c', 'd', 'e');
  await later(world, 0);

  assert.equal(await free(world), named('a', 'b'));
  assert.equal(await versionsOf(world, '/f'), [at[4], at[3], at[2]]);
  assert.equal(await read(world, '/f', at[1] as LogIndex), ['pruned', at[2]]);
  assert.is(await read(world, '/f', at[2] as LogIndex), chunkNamed('c'));
  assert.is((await world.machine.queries.list('/', { limit: 9 }, at[0])).entries.length, 1, 'that it was there is known');
});

test('a file that is saved by renaming another one over it has no more versions than others', async () => {
  const world = await StateWorld.ready(1);
  await world.command({ kind: 'set-config', setting: { name: 'history-versions', value: '3' } });
  for (const text of ['a', 'b', 'c', 'd', 'e']) {
    await write(world, '/f.new', text);
    await world.must({ kind: 'rename', from: '/f.new', to: '/f', replace: 'allowed' });
  }
  await later(world, 0);

  assert.equal(await free(world), named('a', 'b'));
  assert.is((await versionsOf(world, '/f')).length, 3);
});

/** How many rows a publish looks up. */
async function readsOf(world: StateWorld, path: string): Promise<number> {
  const rows = new Map((await StateRows.of(world.machine)).entries.map(({ key, value }) => [fromBytes(key), value]));
  let reads = 0;
  const get = (key: Key): Uint8Array | undefined => {
    reads += 1;
    return rows.get(key);
  };
  const operations = [chunkedFile(path, entriesOf('new'), world.index)];
  const entry = { wallMs: 0 as WallMillis, clusterAge: 0 as ClusterAge, commands: [{ kind: 'batch', operation: operationId, user: 'ann', operations } as const] };
  const steps = applyEntry(new Draft({ get }, 1), { index: (world.index + 1) as LogIndex, entry }, sha256);
  while (steps.next().done !== true);
  return reads;
}

test('who writes looks up no more rows where a directory says what is kept', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d/e');
  await write(world, '/d/e/f', 'a');
  const before = [await readsOf(world, '/d/e/f'), await readsOf(world, '/d/e/g')];
  await keep(world, '/d', { ageMs: hour, versions: 1 });
  assert.equal([await readsOf(world, '/d/e/f'), await readsOf(world, '/d/e/g')], before);
});

test('a version that a snapshot shows stays, whatever its number, until the snapshot goes', async () => {
  const world = await StateWorld.ready(1);
  await world.command({ kind: 'set-config', setting: { name: 'history-versions', value: '1' } });
  const at = await write(world, '/f', 'a', 'b');
  await world.must({ kind: 'make-snapshot', name: 'monday', at: at[0] as LogIndex });
  await write(world, '/f', 'c');
  await later(world, 0);
  assert.equal([await free(world), await read(world, '/f', at[0] as LogIndex)], [named('b'), chunkNamed('a')]);

  await world.must({ kind: 'drop-snapshot', name: 'monday' });
  await later(world, 0);

  assert.equal(await free(world), named('a', 'b'));
});

test('a directory that keeps less gives back what was replaced and removed in it, and says that it is pruned', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/tmp/d/e');
  await world.mkdir('/other');
  await keep(world, '/tmp', { ageMs: hour });
  for (const top of ['/tmp', '/other']) await write(world, `${top}/f`, `${top}1`, `${top}2`);
  await write(world, '/tmp/d/e/g', 'deep');
  const full = world.index;
  await world.must({ kind: 'remove', path: '/tmp/d', what: 'tree' });
  const removal = world.index;
  await world.must({ kind: 'remove', path: '/tmp/f', what: 'file' });
  await later(world, hour - 1);
  assert.equal(await free(world), []);
  assert.is((await world.machine.queries.removed({ limit: 9 })).nodes.length, 2);

  await later(world, 1);

  assert.equal(await free(world), named('/tmp1', '/tmp2', 'deep'));
  assert.equal((await world.machine.queries.list('/tmp', { limit: 9 }, full)).entries.map(({ name }) => name), ['d', 'f']);
  assert.equal(await read(world, '/tmp/d/e/g', full), ['pruned', removal]);
  assert.equal(await read(world, '/tmp/f', full), ['pruned', removal + 1]);
  assert.is(await read(world, '/other/f', full), chunkNamed('/other2'));
  assert.equal((await world.machine.queries.removed({ limit: 9 })).nodes, []);
  assert.is(await world.code({ kind: 'take-back', change: { index: removal, position: 0 }, conflicts: 'refuse' }), 'pruned');
  assert.is(await world.code({ kind: 'make-snapshot', name: 'late', at: full }), 'pruned');
  await later(world, limits.historyAgeMsDefault);
  assert.is((await world.machine.queries.collection()).waiting.trees, 0);
});

test('a directory that keeps more can be read, listed and brought back for its own time', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/keep/d');
  await world.mkdir('/other');
  await later(world, 40 * day);
  await keep(world, '/keep', { ageMs: 30 * day });
  const old = await write(world, '/keep/d/f', 'a');
  const oldMs = world.wallMs;
  await write(world, '/other/f', 'x', 'y');
  await later(world, 5 * day);
  await write(world, '/keep/d/f', 'b');
  await world.must({ kind: 'remove', path: '/keep/d', what: 'tree' });
  const removal = world.index;
  await world.must({ kind: 'remove', path: '/other/f', what: 'file' });
  await later(world, 20 * day);

  assert.equal(await free(world), named('x', 'y'));
  assert.is(await read(world, '/keep/d/f', old[0] as LogIndex), chunkNamed('a'));
  assert.is(await world.machine.queries.indexOf({ kind: 'time', wallMs: (oldMs + day) as WallMillis }), old[0]);
  assert.equal((await world.machine.queries.list('/keep/d', { limit: 9 }, old[0])).entries.map(({ name }) => name), ['f']);
  assert.is((await read(world, '/other/f', old[0] as LogIndex) as readonly unknown[])[0], 'pruned');
  assert.equal((await world.machine.queries.removed({ limit: 9 })).nodes.map(({ path }) => path), ['/keep/d']);
  await world.must({ kind: 'take-back', change: { index: removal, position: 0 }, conflicts: 'refuse' });
  assert.equal((await versionsOf(world, '/keep/d/f')).length, 2);

  await world.must({ kind: 'remove', path: '/keep/d', what: 'tree' });
  await later(world, 30 * day);
  assert.equal(await free(world), named('a', 'b', 'x', 'y'));
  assert.equal([(await world.machine.queries.collection()).waiting.changes, (await world.machine.queries.collection()).waiting.trees], [0, 0]);
});

test('a directory that keeps more is kept for its own time when it is removed itself', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/keep');
  await keep(world, '/keep', { ageMs: 30 * day });
  const at = await write(world, '/keep/f', 'a');
  await world.must({ kind: 'remove', path: '/keep', what: 'tree' });
  await world.mkdir('/other');
  await later(world, 29 * day);
  assert.is(await read(world, '/keep/f', at[0] as LogIndex), chunkNamed('a'));
  await later(world, day);
  assert.equal(await free(world), named('a'));
});

test('each part is said by the nearest directory that says it, and below format level 5 moving a file changes what holds for it', async () => {
  const world = await StateWorld.ready(1, 4);
  await world.mkdir('/a/b/c');
  await keep(world, '/a', { ageMs: hour, versions: 5 });
  await keep(world, '/a/b', { versions: 2 });
  const { usual, rules } = await world.machine.queries.retentions('/a/b/c');
  assert.equal(usual, { ageMs: limits.historyAgeMsDefault, versions: limits.historyVersionsDefault });
  assert.equal(rules.map(({ path, retention }) => [path, retention]), [['/a/b', { versions: 2 }], ['/a', { ageMs: hour, versions: 5 }]]);
  await write(world, '/f', '1', '2', '3');
  await later(world, 0);
  assert.equal(await free(world), []);
  await world.must({ kind: 'rename', from: '/f', to: '/a/b/c/f', replace: 'never' });
  await later(world, 0);
  assert.equal(await free(world), named('1'));
  await later(world, hour);
  assert.equal(await free(world), named('1', '2'));
});

test('taking back that a retention was set sets the one before it', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d');
  await keep(world, '/d', { versions: 3 });
  await keep(world, '/d', { versions: 9 });
  await world.must({ kind: 'take-back', change: { index: world.index, position: 0 }, conflicts: 'refuse' });
  assert.equal((await world.machine.queries.stat('/d', 'never')).retention, { versions: 3 });
  assert.is(await world.code({ kind: 'set-retention', path: '/d', retention: { versions: 0 } }), 'bad-request');
});

/** Of a node that was there: 'right', 'pruned', or what was said instead. */
async function answerAbout(world: StateWorld, line: string, at: LogIndex): Promise<string> {
  const [path = '', kind, version] = line.split(' ');
  try {
    const node = await world.machine.queries.stat(path, 'never', at);
    if (node.kind !== kind || String(node.version) !== version) return `${path} is ${node.kind} ${node.version}`;
    if (node.kind === 'file') await world.machine.queries.manifest({ kind: 'path', path }, whole, at);
    return 'right';
  } catch (error) {
    if (isOffshoreError(error, 'pruned')) return 'pruned';
    throw error;
  }
}

test('every answer about the past is what was true, or pruned, whatever directories keep', async () => {
  const step = fc.record({ operations: sequence(operation, 4), ms: fc.constantFrom(0, hour, day, 5 * day) });
  await fc.assert(fc.asyncProperty(sequence(step, 20), async (steps) => {
    const world = await StateWorld.ready(1);
    const model = new NamespaceModel();
    const trees = new Map<LogIndex, readonly string[]>();
    for (const { operations, ms } of steps) {
      const [stamp, index] = [world.index, world.index + 1];
      await world.run(operations.map((wanted) => {
        const made = toSend(wanted, 'none', { model, stamp });
        model.perform(made, index);
        return made;
      }));
      trees.set(world.index, await treeOf(world.machine.queries));
      await later(world, ms);
    }
    for (const [index, tree] of trees) {
      const there = new Set(tree.map((line) => line.split(' ')[0]));
      for (const line of tree) {
        const answer = await answerAbout(world, line, index);
        assert.ok(answer === 'right' || answer === 'pruned', `${line} at ${index}: ${answer}`);
      }
      for (const path of new Set([...trees.values()].flat().map((line) => line.split(' ')[0] ?? ''))) {
        if (!there.has(path)) assert.ok(['pruned', 'not-found', 'not-a-directory', 'too-many-links'].includes(await codeOf(world.machine.queries.stat(path, 'never', index))), `${path} was not there at ${index}`);
      }
    }
  }), runs(15));
});

async function codeOf(answer: Promise<unknown>): Promise<string> {
  try {
    await answer;
    return 'ok';
  } catch (error) {
    if (isOffshoreError(error)) return error.code;
    throw error;
  }
}

test.run();

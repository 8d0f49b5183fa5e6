// Which operations conflict with another client's tree lease, and what happens to a batch that contains one.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import type { GroupedOperation, Operation } from '../../src/model/operation.ts';
import { isLeased, leasedWorld, mkdir, mustBeConsistent, flushOf } from './lease-holder.ts';
import { StateRows } from './state-rows.ts';
import { inlineFile } from './state-world.ts';

const quota = { inodes: 100 };

test("a batch that touches another client's leased tree is deferred as a whole, and later runs exactly once", async () => {
  const { world, ann, bob } = await leasedWorld();
  await ann.take('/a/t');
  const operations = [inlineFile('/b/first', 'x'), inlineFile('/a/t/f', 'x'), mkdir('/b/last')];
  const batch = bob.batch(operations);
  const before = await StateRows.of(world.machine);
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const rejected = await world.command(batch);
    assert.ok(isLeased(rejected));
    assert.equal(rejected.kind === 'refused' && rejected.details, {
      trees: [String(world.machine.treeLeases()[0]?.top)],
    });
  }
  assert.equal((await StateRows.of(world.machine)).treeAt(world.index), before.treeAt(world.index));
  await ann.must({ kind: 'drop-lease', top: world.machine.treeLeases()[0]?.top as Ino });
  const applied = await world.command(batch);
  assert.ok(applied.kind === 'batch' && applied.outcomes.every(({ ok }) => ok));
  await ann.take('/a/t');
  assert.equal(await world.command(batch), applied, 'a retry must return the stored outcomes despite the lease');
  await mustBeConsistent(world);
});

test('every operation that reaches a leased tree waits, and no other operation does', async () => {
  const { world, ann, bob } = await leasedWorld();
  await world.put('/a/t/d/f', 'x');
  const removed = await world.put('/b/removed', 'x');
  await world.must({ kind: 'remove', path: '/b/removed', what: 'file' });
  await world.must({ kind: 'make-snapshot', name: 'old' });
  await world.must({ kind: 'link', from: '/a/t/d/f', to: '/b/hard', replace: 'never' });
  for (const [path, target] of [
    ['/b/into', '/a/t/d'],
    ['/b/through', '../a/t/../x'],
    ['/b/beside', '/a'],
  ] as const)
    await world.must({ kind: 'symlink', path, target });
  await ann.take('/a/t');
  const attributes = { change: { mode: 0o700 }, follow: 'final-symlink' } as const;
  const conflicting: readonly Operation[] = [
    inlineFile('/a/t/d/f', 'y'),
    inlineFile('/b/into/new', 'y'),
    inlineFile('/b/through', 'y'),
    inlineFile('/b/hard', 'y'),
    inlineFile('/b/beside/t/new', 'y'),
    mkdir('/a/t'),
    mkdir('/a/t/none/x'),
    { kind: 'symlink', path: '/a/t/l', target: 'x' },
    { kind: 'remove', path: '/a/t/none', what: 'file' },
    { kind: 'remove', path: '/a', what: 'tree' },
    { kind: 'rename', from: '/a', to: '/c', replace: 'never' },
    { kind: 'rename', from: '/b', to: '/a/t/b', replace: 'never' },
    { kind: 'copy', from: '/a/t/d/f', to: '/b/copy', replace: 'never' },
    { kind: 'link', from: '/a/t/d/f', to: '/b/f', replace: 'never' },
    { kind: 'set-attributes', path: '/a/t', ...attributes },
    { kind: 'set-attributes', path: '/b/into', ...attributes },
    { kind: 'set-extended', path: '/b/hard', name: 'n', value: '', follow: 'never' },
    { kind: 'set-policy', path: '/a' },
    { kind: 'set-quota', path: '/', quota },
    { kind: 'set-retention', path: '/a' },
    { kind: 'take-back', change: { index: 3 as LogIndex, position: 0 }, conflicts: 'refuse' },
    { kind: 'make-snapshot', name: 'new' },
    { kind: 'attach', ino: removed.ino as Ino, path: '/a', replace: 'allowed' },
    { kind: 'together', operations: [mkdir('/b/x'), mkdir('/a/t/x')] },
  ];
  for (const operation of conflicting) assert.ok(isLeased(await bob.send([operation])), JSON.stringify(operation));
  // These run in order, and some depend on earlier ones. None reaches the leased tree.
  const independent: readonly Operation[] = [
    { kind: 'set-attributes', path: '/a', ...attributes },
    { kind: 'set-attributes', path: '/b/into', change: { mode: 0o700 }, follow: 'never' },
    mkdir('/a/x'),
    { kind: 'remove', path: '/b/beside', what: 'file' },
    { kind: 'rename', from: '/b', to: '/c', replace: 'never' },
    { kind: 'attach', ino: removed.ino as Ino, path: '/b', replace: 'never' },
    { kind: 'open-upload', upload: 'ab'.repeat(16) },
    { kind: 'set-policy', path: '/c' },
    { kind: 'take-lock', path: '/a/t/d', owner: 'ab'.repeat(16), mode: 'exclusive' },
    { kind: 'drop-snapshot', name: 'old' },
    { kind: 'copy', from: '/c/into', to: '/c/link', replace: 'never' },
    { kind: 'remove', path: '/c', what: 'tree' },
  ];
  for (const operation of independent) assert.is(await bob.code(operation), 'ok', JSON.stringify(operation));
  for (const operation of conflicting.slice(0, 3))
    assert.is(isLeased(await ann.send([operation])), false, 'a lease must not block its holder');
  await mustBeConsistent(world);
});

test('a conflict is detected through a symbolic link that the same batch creates', async () => {
  const { world, ann, bob } = await leasedWorld();
  await ann.take('/a/t');
  const operations: readonly Operation[] = [
    { kind: 'symlink', path: '/b/l', target: '/a/t' },
    inlineFile('/b/l/f', 'x'),
  ];
  assert.ok(isLeased(await bob.send(operations)));
  assert.ok(isLeased(await bob.send([{ kind: 'together', operations: operations as readonly GroupedOperation[] }])));
  assert.is(await bob.code({ kind: 'remove', path: '/b/l', what: 'file' }), 'not-found');
  await mustBeConsistent(world);
});

test('a holder can remove its leased directory, and the leftover lease does not block reuse of the path', async () => {
  const { world, ann, bob } = await leasedWorld();
  const ino = await ann.take('/a/t');
  const removal = await ann.must({ kind: 'remove', path: '/a', what: 'tree' });
  assert.is(await ann.code(flushOf(world, [[mkdir('/a/t/x'), ino]])), 'lease-lost');
  assert.ok(
    isLeased(await bob.send([{ kind: 'attach', ino: removal.ino as Ino, path: '/a', replace: 'never' }])),
    'restoring the tree must wait for its lease',
  );
  await world.command({ kind: 'collect-now', what: 'history' });
  for (let round = 0; round < 5; round += 1) {
    const { changes, age } = await world.machine.queries.prunable(100);
    if (changes.length > 0) await world.command({ kind: 'prune', changes, age });
    const trees = await world.machine.queries.reapable(100);
    if (trees.length > 0) await world.command({ kind: 'reap', trees });
  }
  assert.is(world.machine.treeLeases().length, 1);
  await bob.must(mkdir('/a'));
  assert.is(await bob.code({ kind: 'take-lease', path: '/a' }), 'ok');
  await mustBeConsistent(world);
});

test.run();

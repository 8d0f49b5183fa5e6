// Another client's change meets a mount at the worst moment.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import type { Operation } from '../../src/model/operation.ts';
import { AttributeCalls } from '../../src/mount/attribute-calls.ts';
import { followChanges } from '../../src/mount/change-follower.ts';
import { invalidateInode, invalidateName } from '../../src/mount/core/answer.ts';
import { NodeTable } from '../../src/mount/core/node-table.ts';
import type { KernelDevice } from '../../src/mount/device.ts';
import { FileCalls } from '../../src/mount/file-calls.ts';
import { MountContext } from '../../src/mount/mount-context.ts';
import { NameCalls } from '../../src/mount/name-calls.ts';
import { ReadBlocks } from '../../src/mount/read-blocks.ts';
import { fileOf, readAll } from '../support/fake-client.ts';
import { codeOf, setUpMount } from './mount-fixture.ts';

const { signal } = new AbortController();
const reading = { access: 'read', writes: 'placed', content: 'kept', existing: 'taken' } as const;
const mkdir = (path: string): Operation => ({ kind: 'make-directory', path, mode: 0o755, parents: 'make' });
const move = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'allowed' });

/** A mount whose kernel has cached `/d/large`. */
async function setUp() {
  const { script, files, clock, play } = await setUpMount();
  const stat = (path: string) => play(() => files.stat(path, 'never', signal));
  const table = new NodeTable(await stat('/'));
  const directory = table.enter({ parent: table.root, name: 'd' }, await stat('/d'));
  const file = table.enter({ parent: directory, name: 'large' }, await stat('/d/large'));
  const notices: string[] = [];
  const device = { notify: async (notice: unknown) => void notices.push(JSON.stringify(notice)) } as KernelDevice;
  const deps = {
    remote: files,
    device,
    clock,
    rng: seededRng(1),
    machineOf: () => '0123456789',
    warn: () => undefined,
  };
  const context = new MountContext({ cacheMs: 30_000 }, table, deps);
  context.attributes.admit(file, context.attributes.epoch);
  const wasTold = (notice: unknown) => notices.includes(JSON.stringify(notice));
  const elsewhere = (...operations: Operation[]) => script.play(script.client().run(operations, { signal }));
  return { script, play, context, directory, file, wasTold, elsewhere };
}

test('the kernel forgets the old name of a directory that is found before the watch reports its move', async () => {
  const { play, context, directory, wasTold, elsewhere } = await setUp();
  await elsewhere(move('/d', '/e'));
  await play(() => context.locator.at(directory, (path) => context.locator.statAt(directory, path)));
  await context.told;
  assert.is(context.table.pathOf(directory), '/e');
  assert.ok(wasTold(invalidateName(context.table.root.id, 'd', context.kernelMinor)));
});

test('the kernel forgets the link count of a file that another one replaces', async () => {
  const { script, context, file, wasTold, elsewhere } = await setUp();
  const stopped = new AbortController();
  void followChanges(context, stopped.signal);
  await script.pass(1000);
  const content = { kind: 'inline', bytes: Buffer.from('new') } as const;
  await elsewhere(
    { kind: 'publish', path: '/d/new', content, attributes: {}, parents: 'make' },
    move('/d/new', '/d/large'),
  );
  await script.pass(1000);
  stopped.abort();
  assert.ok(wasTold(invalidateInode(file.id, undefined)));
});

test('the kernel forgets a removed name if the mount moves its directory before the watch reports it', async () => {
  const { script, context, directory, wasTold, elsewhere } = await setUp();
  const { table } = context;
  const stopped = new AbortController();
  void followChanges(context, stopped.signal);
  await script.pass(1000);
  // The table applies the mount's own, later rename first.
  table.move({ parent: table.root, name: 'd' }, { parent: table.root, name: 'e' });
  context.attributes.admit(directory, context.attributes.epoch);
  await elsewhere(move('/d/large', '/large'));
  await script.pass(1000);
  stopped.abort();
  assert.ok(wasTold(invalidateName(directory.id, 'large', context.kernelMinor)));
  assert.not.ok(directory.hasCachedAttributes);
});

test('the kernel forgets a removed name if the mount finds its directory two moves ahead of the watch', async () => {
  const { script, context, directory, wasTold, elsewhere } = await setUp();
  const { table } = context;
  const stopped = new AbortController();
  void followChanges(context, stopped.signal);
  await script.pass(1000);
  table.enter({ parent: table.root, name: 'f' }, directory.info);
  await elsewhere(move('/d', '/e'), move('/e/large', '/large'), move('/e', '/f'));
  await script.pass(1000);
  stopped.abort();
  assert.ok(wasTold(invalidateName(directory.id, 'large', context.kernelMinor)));
});

test('a former name expires with the names that the kernel cached before the move', async () => {
  const { script, context, directory } = await setUp();
  const { table, formerNames } = context;
  const rename = (from: string, to: string) =>
    table.move({ parent: table.root, name: from }, { parent: table.root, name: to });
  const reached = (path: string) => formerNames.along(path).map(({ parent }) => parent.id);
  rename('d', 'e');
  await script.pass(20_000);
  rename('e', 'f');
  assert.equal([reached('/d/large'), reached('/e/large'), reached('/f/large')], [[directory.id], [directory.id], []]);
  await script.pass(20_000);
  assert.equal([reached('/d/large'), reached('/e/large')], [[], [directory.id]]);
});

for (const first of ['lease', 'exchange'] as const) {
  test(`a mount exchanges a directory while it takes a lease on it, and the ${first} begins first`, async () => {
    const { script, play, context, elsewhere } = await setUp();
    await elsewhere(mkdir('/p/e'));
    const holdNext = (path: string) => {
      let count = 0;
      return script.world.requests.holdBack(
        (from, request) => from === 'mount' && request.path.startsWith(path) && count++ === 0,
      );
    };
    const start = async (operation: Operation, heldPath: string) => {
      const held = holdNext(heldPath);
      const done = codeOf(context.run(operation));
      await script.pass(200);
      assert.is(held.count(), 1);
      return { held, done };
    };
    const exchange: Operation = { kind: 'rename', from: '/d', to: '/p/e', replace: 'exchange' };
    // Opens the session, so that the next batch is the exchange.
    await play(() => context.direct.run([mkdir('/q')], { signal }));
    const exchanging = first === 'exchange' ? await start(exchange, '/v1/batch') : undefined;
    const lookup = holdNext('/v1/node');
    const making = codeOf(context.run(mkdir('/d/new')));
    await script.pass(200);
    assert.is(lookup.count(), first === 'lease' ? 1 : 0, 'a lease is requested only before the exchange');
    const exchanged = exchanging?.done ?? codeOf(context.run(exchange));
    exchanging?.held.release();
    await script.pass(200);
    lookup.release();
    assert.equal(await play(() => Promise.all([making, exchanged])), ['ok', 'ok']);
    await play(async () => context.held?.close());
    // The new directory is in one of the two, and no lease is left behind for other clients to wait for.
    const other = script.client();
    const found = Promise.all(['/d/new', '/p/e/new'].map((path) => codeOf(other.stat(path, 'never', signal))));
    const codes = await Promise.race([found, script.pass(2000).then(() => ['waits'])]);
    assert.equal(codes.sort(), ['not-found', 'ok']);
  });
}

test('a lookup under a lease notices that another directory has taken the path of its own', async () => {
  for (const leased of ['/d', '/d/sub']) {
    const { play, context, directory, elsewhere } = await setUp();
    await elsewhere(move('/d', '/e'), mkdir('/d/sub'));
    await play(() => context.run(mkdir(`${leased}/new`)));
    const files = new FileCalls(context, new ReadBlocks(signal));
    const names = new NameCalls(context, files, new AttributeCalls(context, files));
    await play(() => codeOf(context.deps.remote.stat('/d/absent', 'never', signal)));
    assert.is(context.held?.isKnownAbsent('/d/absent'), leased === '/d');
    assert.not.ok(names.isKnownAbsent({ parent: directory, name: 'absent' }, 0));
    for (const name of ['absent', 'sub'])
      assert.is(await play(() => codeOf(names.lookup(directory, name, signal))), 'changed', `${name} in ${leased}`);
  }
});

test('a lookup under a lease fails with `changed` if the path of its directory no longer exists', async () => {
  const { play, context, directory, elsewhere } = await setUp();
  await elsewhere(move('/d', '/e'));
  await play(() => context.run(mkdir('/new')));
  const lookup = () => context.deps.remote.stat('/d/large', 'never', signal, directory.ino);
  assert.is(await play(() => codeOf(lookup())), 'changed');
});

test('the link count of a file is cached only briefly if another of its names could go with a tree', async () => {
  const { context, file } = await setUp();
  const cachedMs = () => context.attributesMs(file, context.attributes.epoch);
  context.hearing = 'well';
  assert.is(cachedMs(), 30_000);
  file.info = { ...file.info, links: 2 };
  assert.is(cachedMs(), 1000);
});

test('the writes to a removed file reach the trash even if its directory is removed meanwhile', async () => {
  const { script, mount, files, play } = await setUpMount();
  const remove = (path: string) => script.client().run([{ kind: 'remove', path, what: 'tree' }], { signal });
  const file = await play(() => mount.open('large'));
  await play(() => remove('/d/large'));
  await play(() => file.write(0, Buffer.from('mine')));
  const upload = files.upload.bind(files);
  files.upload = (source, path, options) => remove('/d').then(() => upload(source, path, options));
  await play(file.close);
  assert.match(mount.warnings.join(), `trash restore /large.unsaved-${file.ino}`);
});

test('the kernel forgets every name of a file whose content is replaced while it is read', async () => {
  const { play, context, directory, file, wasTold, elsewhere } = await setUp();
  context.table.enter({ parent: directory, name: 'link' }, file.info);
  await elsewhere({ kind: 'link', from: '/d/large', to: '/d/link', replace: 'never' });
  const files = new FileCalls(context, new ReadBlocks(signal));
  await play(() => files.open(file, reading, signal));
  const content = { kind: 'inline', bytes: Buffer.from('new') } as const;
  await elsewhere({ kind: 'publish', path: '/d/large', content, attributes: {}, parents: 'make' });
  await play(() => files.open(file, reading, signal).catch(() => undefined));
  await context.told;
  for (const name of ['large', 'link'])
    assert.ok(wasTold(invalidateName(directory.id, name, context.kernelMinor)), name);
});

test('the lookup of a grown file does not wait for a notice that waits for its directory', async () => {
  const { script, play, context, directory, file, wasTold } = await setUp();
  const files = new FileCalls(context, new ReadBlocks(signal));
  await play(() => files.open(file, reading, signal));
  const { bytes } = file.info;
  const grown = Buffer.concat([await script.play(readAll(script.client(), '/d/large')), Buffer.from('more')]);
  await script.play(script.client().upload(fileOf(grown), '/d/large', { signal }));
  // The kernel has locked the directory for the lookup.
  const { device } = context.deps;
  const { notify } = device;
  device.notify = () => new Promise(() => undefined);
  void context.forgetName({ parent: directory, name: 'other' });
  await script.pass(1);
  device.notify = notify;

  let isAnswered = false;
  const info = await play(() => context.locator.statAt(file, '/d/large'));
  void files.meet(file, info, signal).then((isSame) => (isAnswered = isSame));
  await script.pass(1000);

  assert.ok(isAnswered);
  assert.ok(wasTold(invalidateInode(file.id, bytes)));
});

test.run();

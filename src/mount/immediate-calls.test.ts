import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RecordingRemote, mkdir } from '../../test/mount-files/lease-fixture.ts';
import { readAll } from '../../test/support/fake-client.ts';
import { fakeDevice } from '../../test/support/fake-device.ts';
import { ManualClock, settle } from '../../test/support/manual-clock.ts';
import { mustExist } from '../base/assert.ts';
import { limits } from '../base/limits.ts';
import { randomInt, seededRng } from '../base/rng.ts';
import { AttributeCalls } from './attribute-calls.ts';
import { absentAnswer, attributesAnswer, openAnswer, sightAnswer } from './core/answer.ts';
import { NodeTable } from './core/node-table.ts';
import type { KernelCall, OpenWish } from './core/request.ts';
import { FileCalls } from './file-calls.ts';
import { ImmediateCalls } from './immediate-calls.ts';
import { LockCalls } from './lock-calls.ts';
import { MountContext } from './mount-context.ts';
import { NameCalls } from './name-calls.ts';
import { ReadBlocks } from './read-blocks.ts';

type Parts = readonly Uint8Array[];
type Write = Extract<KernelCall, { kind: 'write' }>;
type Handle = { readonly handle: number; readonly options: OpenWish };

const { signal } = new AbortController();
const caller = { uid: 0, gid: 0, thread: 1 };
const toWrite: OpenWish = { access: 'write', writes: 'placed', content: 'kept', existing: 'taken' };
const createFile = {
  kind: 'create',
  name: 'g',
  mode: 0o600,
  open: toWrite,
  isWriteOnly: false,
  privileges: 'kept',
} as const;
const hex = (parts: Parts) => Buffer.concat(parts).toString('hex');

/** A mount with a lease on /w, and the empty file /w/f. */
async function mountedFile(mode = 0o644, cacheMs = 0) {
  const remote = new RecordingRemote();
  await remote.run([mkdir('/w')], { signal });
  const table = new NodeTable(await remote.stat('/', 'never', signal));
  const clock = new ManualClock({ wallMs: 1 });
  const context = new MountContext({ cacheMs }, table, {
    remote,
    device: fakeDevice,
    clock,
    rng: seededRng(1),
    machineOf: () => '0123456789',
    warn: () => undefined,
  });
  const files = new FileCalls(context, new ReadBlocks(signal));
  const names = new NameCalls(context, files, new AttributeCalls(context, files));
  const immediate = new ImmediateCalls({ context, files, names, locks: new LockCalls(context, files) });
  const folder = context.nodeOf((await names.lookup(table.root, 'w', signal)).node);
  const node = context.nodeOf((await names.makeFile(folder, { name: 'f', mode }, caller)).node);
  const tryFastPath = (call: KernelCall, thread = 1) =>
    immediate.maybeHandle({ ...caller, id: 1, node: ('name' in call ? folder : node).id, thread, call });
  return {
    remote,
    clock,
    context,
    files,
    names,
    folder,
    node,
    tryFastPath,
    lease: mustExist(remote.trees.leased.get('/w'), 'it has a lease'),
  };
}

function writeOf(handle: number, offset: number, data: Uint8Array, privileges: Write['privileges'] = 'kept'): Write {
  return { kind: 'write', handle, offset, data, origin: 'program', privileges };
}

/** Runs random calls. Returns the replies to the kernel, the final content in the cluster, and the fast paths taken. */
async function play(seed: number, withFastPaths: boolean) {
  const { remote, clock, context, files, names, folder, node, tryFastPath } = await mountedFile();
  const rng = seededRng(seed);
  const pick = <T>(items: readonly T[]) => items[randomInt(rng, 0, Math.max(0, items.length - 1))] as T;
  const seen: string[] = [];
  const taken = new Set<string>();
  const handles: Handle[] = [];
  const dispatch = async (call: KernelCall, slowPath: (thread: number) => Promise<unknown>) => {
    const thread = pick([1, 1, 2]);
    const response = withFastPaths ? tryFastPath(call, thread) : undefined;
    if (response === undefined) return (await slowPath(thread)) as Parts;
    taken.add(call.kind);
    return response as Parts;
  };
  const open = async () => {
    const options = pick<OpenWish>([toWrite, { ...toWrite, writes: 'appended' }, { ...toWrite, access: 'read' }]);
    const call: KernelCall = { kind: 'open', open: options, privileges: 'kept' };
    const response = await dispatch(call, async () => [openAnswer(await files.open(node, options, signal))]);
    handles.push({ handle: Buffer.concat(response).readUInt32LE(0), options });
    seen.push(hex(response));
  };
  const write = async ({ handle, options }: Handle) => {
    if (options.access === 'read') return;
    const { bytes } = files.fileOf(handle).info;
    const data = new Uint8Array(randomInt(rng, 1, 20)).fill(randomInt(rng, 0, 255));
    const call = writeOf(handle, pick([bytes, randomInt(rng, 0, 60)]), data);
    await dispatch(call, (thread) => files.write(handle, call, thread));
  };
  const read = async ({ handle }: Handle) => seen.push(hex(await files.read(handle, { start: 0, end: 4096 }, signal)));
  const flush = ({ handle }: Handle) =>
    dispatch({ kind: 'flush', handle, owner: 1n }, (thread) => files.flush(handle, thread));
  const sync = ({ handle }: Handle) => dispatch({ kind: 'sync', handle }, () => files.sync(handle));
  const release = ({ handle }: Handle) => dispatch({ kind: 'release', handle }, () => files.release(handle));
  const close = (each: Handle) => release(handles.splice(handles.indexOf(each), 1)[0] as Handle);
  const stat = async () => {
    const slowPath = async () => [attributesAnswer(await names.attributes(node, signal))];
    seen.push(hex(await dispatch({ kind: 'get-attributes' }, slowPath)));
  };
  const lookup = async () => {
    const slowPath = async () => [sightAnswer(await names.lookup(folder, 'f', signal))];
    seen.push(hex(await dispatch({ kind: 'lookup', name: 'f' }, slowPath)));
  };
  const create = async () => {
    const call = { ...createFile, name: `new-${seen.length}`, mode: pick([0o600, 0o755]), isWriteOnly: rng() < 0.5 };
    const slowPath = async () => {
      const entry = await names.makeFile(folder, call, caller);
      const opened = files.openNew(context.nodeOf(entry.node), toWrite, call.isWriteOnly ? 'direct' : 'cached');
      return [sightAnswer(entry), openAnswer(opened)];
    };
    await names.lookup(folder, call.name, signal).catch(() => undefined);
    seen.push(hex(await dispatch(call, slowPath)));
  };
  const wait = () => clock.advance(pick([1, 1500, 7000]));
  for (let step = 0; step < 80; step += 1) {
    const action =
      handles.length === 0
        ? pick([open, open, lookup, stat])
        : pick([open, write, write, read, flush, sync, close, close, stat, lookup, create, wait]);
    await action(pick(handles));
    await settle();
  }
  for (const each of handles) await release(each);
  await context.held?.close();
  return { seen, stored: hex([await readAll(remote, '/w/f')]), taken };
}

test('the fast paths change neither the replies to the kernel nor the stored content', async () => {
  const taken = new Set();
  for (let seed = 1; seed <= 40; seed += 1) {
    const [fastPath, slowPath] = [await play(seed, true), await play(seed, false)];
    assert.equal([fastPath.seen, fastPath.stored], [slowPath.seen, slowPath.stored], `seed ${seed}`);
    for (const kind of fastPath.taken) taken.add(kind);
  }
  assert.equal([...taken].sort(), ['create', 'flush', 'get-attributes', 'lookup', 'open', 'release', 'sync', 'write']);
});

test('no call is served from a lease while the trackers are unreachable, or after the lease is lost', async () => {
  const { tryFastPath, lease } = await mountedFile();
  const calls: KernelCall[] = [{ kind: 'get-attributes' }, { kind: 'open', open: toWrite, privileges: 'kept' }];
  const handled = () => calls.map((call) => tryFastPath(call) !== undefined);
  assert.equal(handled(), [true, true]);
  const reconnect = lease.disconnect();
  assert.equal(handled(), [false, false]);
  reconnect();
  assert.equal(handled(), [true, true]);
  lease.lose();
  assert.equal(handled(), [false, false]);
});

test('the kernel may cache a negative lookup only while the lease is held, and never with `cache=0`', async () => {
  for (const cacheMs of [0, 1000]) {
    const { context, names, folder, tryFastPath, lease } = await mountedFile(0o644, cacheMs);
    context.hearing = 'well';
    await names.lookup(folder, 'g', signal).catch(() => undefined);
    const response = tryFastPath({ kind: 'lookup', name: 'g' });
    assert.equal(response, cacheMs === 0 ? 'ENOENT' : [absentAnswer(limits.mountAbsentMs)]);
    assert.is(lease.keptMs, cacheMs === 0 ? 0 : 2 * limits.mountAbsentMs);
    lease.disconnect();
    assert.is(tryFastPath({ kind: 'lookup', name: 'g' }), undefined);
  }
});

test('a fast-path creation reaches the cluster, and needs a free name and a valid lease', async () => {
  const { remote, context, tryFastPath, lease } = await mountedFile();
  assert.is(tryFastPath({ ...createFile, name: 'f' }), undefined);
  const reconnect = lease.disconnect();
  assert.is(tryFastPath(createFile), undefined);
  reconnect();
  assert.ok(tryFastPath(createFile));
  await context.held?.flush();
  lease.lose();
  assert.is(tryFastPath({ ...createFile, name: 'h' }), undefined);
  const modeOf = async (path: string) => (await remote.stat(path, 'never', signal)).mode;
  assert.equal([await modeOf('/w/f'), await modeOf('/w/g')], [0o644, 0o600]);
});

const removeFile: KernelCall = { kind: 'remove', name: 'f', what: 'file' };

test('a fast-path removal reaches the cluster and clears the path of the node', async () => {
  const { remote, context, node, tryFastPath } = await mountedFile();
  await context.held?.flush();
  assert.is(context.table.pathOf(node), '/w/f');
  assert.equal(tryFastPath(removeFile), []);
  assert.equal([context.table.pathOf(node), node.info.links], [undefined, 0]);
  await context.held?.close();
  assert.is(await remote.stat('/w/f', 'never', signal).catch((error) => error.code), 'not-found');
});

test('a fast-path removal fails with the same error as in the cluster', async () => {
  const { context, node, tryFastPath } = await mountedFile();
  assert.throws(
    () => tryFastPath({ ...removeFile, what: 'empty-directory' }),
    (error: { code: string }) => error.code === 'not-a-directory',
  );
  assert.is(context.table.pathOf(node), '/w/f');
});

type Mounted = Awaited<ReturnType<typeof mountedFile>>;
const obstacles: Record<string, (mounted: Mounted) => unknown> = {
  'the file is open': ({ files, node }) => files.open(node, toWrite, signal),
  'the file has a second name': ({ names, node, folder }) => names.link(node, { parent: folder, name: 'g' }),
  'the trackers are silent': ({ lease }) => lease.disconnect(),
  'the lease is lost': ({ lease }) => lease.lose(),
};
for (const [name, arrange] of Object.entries(obstacles)) {
  test(`a removal takes the slow path when ${name}`, async () => {
    const mounted = await mountedFile();
    await arrange(mounted);
    assert.is(mounted.tryFastPath(removeFile), undefined);
  });
}

test('a write that must clear the set-id bits takes the slow path', async () => {
  const { files, node, tryFastPath } = await mountedFile(0o4755);
  const { handle } = await files.open(node, toWrite, signal);
  const write = writeOf(handle, 0, Uint8Array.of(1), 'killed');
  assert.is(tryFastPath(write), undefined);
  await files.write(handle, write, 1);
  assert.is(files.fileOf(handle).info.mode, 0o755);
  assert.ok(tryFastPath(write));
});

test('fsync takes the slow path until every change on the mount is durable', async () => {
  const { files, names, folder, node, tryFastPath } = await mountedFile();
  const { handle } = await files.open(node, toWrite, signal);
  const isHandled = () => tryFastPath({ kind: 'sync', handle }) !== undefined;
  const changes = [
    () => files.write(handle, writeOf(handle, 0, Uint8Array.of(1)), 1),
    () => names.makeFile(folder, { name: 'other', mode: 0o644 }, caller),
  ];
  for (const change of changes) {
    await change();
    assert.not.ok(isHandled());
    await files.sync(handle);
    assert.ok(isHandled());
  }
});

test('a fast-path flush publishes what was written so far, and only while the lease is valid', async () => {
  const { remote, context, files, node, tryFastPath, lease } = await mountedFile();
  const { handle } = await files.open(node, toWrite, signal);
  const flush: KernelCall = { kind: 'flush', handle, owner: 1n };
  assert.ok(tryFastPath(writeOf(handle, 0, Uint8Array.of(1))));
  assert.equal(tryFastPath(flush), []);
  assert.ok(tryFastPath(writeOf(handle, 0, Uint8Array.of(2))));
  await context.held?.flush();
  assert.is(hex([await readAll(remote, '/w/f')]), '01');
  lease.disconnect();
  assert.is(tryFastPath(flush), undefined);
  assert.ok(files.fileOf(handle).isAhead);
});

test('no fast path overtakes a publish in progress', async () => {
  const { files, node, tryFastPath } = await mountedFile();
  const { handle } = await files.open(node, toWrite, signal);
  const write = writeOf(handle, 0, Uint8Array.of(1));
  assert.ok(tryFastPath(write));
  const flushing = files.flush(handle, 1);
  assert.is(tryFastPath(write), undefined);
  assert.is(tryFastPath({ kind: 'open', open: toWrite, privileges: 'kept' }), undefined);
  assert.is(tryFastPath({ kind: 'flush', handle, owner: 1n }), undefined);
  assert.is(tryFastPath({ kind: 'release', handle }), undefined);
  await flushing;
  assert.ok(tryFastPath({ kind: 'release', handle }));
});

test.run();

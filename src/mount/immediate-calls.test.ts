import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AskedRemote, mkdir } from '../../test/mount-files/held-world.ts';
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
type Handle = { readonly handle: number; readonly wish: OpenWish };

const { signal } = new AbortController();
const caller = { uid: 0, gid: 0, thread: 1 };
const toWrite: OpenWish = { access: 'write', writes: 'placed', content: 'kept', existing: 'taken' };
const hex = (parts: Parts) => Buffer.concat(parts).toString('hex');

/** A mount with a lease on /w, and the empty file /w/f. */
async function mountedFile(mode = 0o644, cacheMs = 0) {
  const remote = new AskedRemote();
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
  const atOnce = (call: KernelCall, thread = 1) =>
    immediate.maybeAnswer({ ...caller, id: 1, node: ('name' in call ? folder : node).id, thread, call });
  return {
    remote,
    clock,
    context,
    files,
    names,
    folder,
    node,
    atOnce,
    lease: mustExist(remote.trees.held.get('/w'), 'it has a lease'),
  };
}

function writeOf(handle: number, offset: number, data: Uint8Array, privileges: Write['privileges'] = 'kept'): Write {
  return { kind: 'write', handle, offset, data, origin: 'program', privileges };
}

/** Answers what the kernel saw, what the cluster has in the end, and which shortcuts were taken. */
async function play(seed: number, withShortcuts: boolean) {
  const { remote, clock, context, files, names, folder, node, atOnce } = await mountedFile();
  const rng = seededRng(seed);
  const pick = <T>(items: readonly T[]) => items[randomInt(rng, 0, Math.max(0, items.length - 1))] as T;
  const seen: string[] = [];
  const taken = new Set<string>();
  const handles: Handle[] = [];
  const ask = async (call: KernelCall, usual: (thread: number) => Promise<unknown>) => {
    const thread = pick([1, 1, 2]);
    const answer = withShortcuts ? atOnce(call, thread) : undefined;
    if (answer === undefined) return (await usual(thread)) as Parts;
    taken.add(call.kind);
    return answer as Parts;
  };
  const open = async () => {
    const wish = pick<OpenWish>([toWrite, { ...toWrite, writes: 'appended' }, { ...toWrite, access: 'read' }]);
    const call: KernelCall = { kind: 'open', open: wish, privileges: 'kept' };
    const answer = await ask(call, async () => [openAnswer(await files.open(node, wish, signal))]);
    handles.push({ handle: Buffer.concat(answer).readUInt32LE(0), wish });
    seen.push(hex(answer));
  };
  const write = async ({ handle, wish }: Handle) => {
    if (wish.access === 'read') return;
    const { bytes } = files.fileOf(handle).info;
    const data = new Uint8Array(randomInt(rng, 1, 20)).fill(randomInt(rng, 0, 255));
    const call = writeOf(handle, pick([bytes, randomInt(rng, 0, 60)]), data);
    await ask(call, (thread) => files.write(handle, call, thread));
  };
  const read = async ({ handle }: Handle) => seen.push(hex(await files.read(handle, { start: 0, end: 4096 }, signal)));
  const flush = ({ handle }: Handle) =>
    ask({ kind: 'flush', handle, owner: 1n }, (thread) => files.flush(handle, thread));
  const sync = ({ handle }: Handle) => ask({ kind: 'sync', handle }, () => files.sync(handle));
  const release = ({ handle }: Handle) => ask({ kind: 'release', handle }, () => files.release(handle));
  const close = (each: Handle) => release(handles.splice(handles.indexOf(each), 1)[0] as Handle);
  const stat = async () => {
    const usual = async () => [attributesAnswer(await names.attributes(node, signal))];
    seen.push(hex(await ask({ kind: 'get-attributes' }, usual)));
  };
  const lookup = async () => {
    const usual = async () => [sightAnswer(await names.lookup(folder, 'f', signal))];
    seen.push(hex(await ask({ kind: 'lookup', name: 'f' }, usual)));
  };
  const wait = () => clock.advance(pick([1, 1500, 7000]));
  for (let step = 0; step < 80; step += 1) {
    const action =
      handles.length === 0
        ? pick([open, open, lookup, stat])
        : pick([open, write, write, read, flush, sync, close, close, stat, lookup, wait]);
    await action(pick(handles));
    await settle();
  }
  for (const each of handles) await release(each);
  await context.held?.end();
  return { seen, stored: hex([await readAll(remote, '/w/f')]), taken };
}

test('the kernel and the cluster see the same with shortcuts as without', async () => {
  const taken = new Set();
  for (let seed = 1; seed <= 40; seed += 1) {
    const [quick, usual] = [await play(seed, true), await play(seed, false)];
    assert.equal([quick.seen, quick.stored], [usual.seen, usual.stored], `seed ${seed}`);
    for (const kind of quick.taken) taken.add(kind);
  }
  assert.equal([...taken].sort(), ['flush', 'get-attributes', 'lookup', 'open', 'release', 'sync', 'write']);
});

test('nothing is answered from a lease while the trackers are silent, or after it is lost', async () => {
  const { atOnce, lease } = await mountedFile();
  const calls: KernelCall[] = [{ kind: 'get-attributes' }, { kind: 'open', open: toWrite, privileges: 'kept' }];
  const answered = () => calls.map((call) => atOnce(call) !== undefined);
  assert.equal(answered(), [true, true]);
  const hear = lease.silence();
  assert.equal(answered(), [false, false]);
  hear();
  assert.equal(answered(), [true, true]);
  lease.lose();
  assert.equal(answered(), [false, false]);
});

test('the kernel may cache a missing name only while the lease is kept, and not with `cache=0`', async () => {
  for (const cacheMs of [0, 1000]) {
    const { context, names, folder, atOnce, lease } = await mountedFile(0o644, cacheMs);
    context.hearing = 'well';
    await names.lookup(folder, 'g', signal).catch(() => undefined);
    const answer = atOnce({ kind: 'lookup', name: 'g' });
    assert.equal(answer, cacheMs === 0 ? 'ENOENT' : [absentAnswer(limits.mountAbsentMs)]);
    assert.is(lease.keptMs, cacheMs === 0 ? 0 : 2 * limits.mountAbsentMs);
    lease.silence();
    assert.is(atOnce({ kind: 'lookup', name: 'g' }), undefined);
  }
});

const removeFile: KernelCall = { kind: 'remove', name: 'f', what: 'file' };

test('a removal from memory reaches the cluster, and the node loses its path', async () => {
  const { remote, context, node, atOnce } = await mountedFile();
  await context.held?.settle();
  assert.is(context.table.pathOf(node), '/w/f');
  assert.equal(atOnce(removeFile), []);
  assert.equal([context.table.pathOf(node), node.info.links], [undefined, 0]);
  await context.held?.end();
  assert.is(await remote.stat('/w/f', 'never', signal).catch((error) => error.code), 'not-found');
});

test('a removal from memory is refused as the cluster would refuse it', async () => {
  const { context, node, atOnce } = await mountedFile();
  assert.throws(
    () => atOnce({ ...removeFile, what: 'empty-directory' }),
    (error: { code: string }) => error.code === 'not-a-directory',
  );
  assert.is(context.table.pathOf(node), '/w/f');
});

type Mounted = Awaited<ReturnType<typeof mountedFile>>;
const obstacles: Record<string, (mounted: Mounted) => unknown> = {
  'the file is open': ({ files, node }) => files.open(node, toWrite, signal),
  'the file has a second name': ({ names, node, folder }) => names.link(node, { parent: folder, name: 'g' }),
  'the trackers are silent': ({ lease }) => lease.silence(),
  'the lease is lost': ({ lease }) => lease.lose(),
};
for (const [name, arrange] of Object.entries(obstacles)) {
  test(`a removal takes the usual way when ${name}`, async () => {
    const mounted = await mountedFile();
    await arrange(mounted);
    assert.is(mounted.atOnce(removeFile), undefined);
  });
}

test('a write that must clear the set-id bits takes the usual way', async () => {
  const { files, node, atOnce } = await mountedFile(0o4755);
  const { handle } = await files.open(node, toWrite, signal);
  const write = writeOf(handle, 0, Uint8Array.of(1), 'killed');
  assert.is(atOnce(write), undefined);
  await files.write(handle, write, 1);
  assert.is(files.fileOf(handle).info.mode, 0o755);
  assert.ok(atOnce(write));
});

test('fsync takes the usual way until every change of the mount is durable', async () => {
  const { files, names, folder, node, atOnce } = await mountedFile();
  const { handle } = await files.open(node, toWrite, signal);
  const isAnswered = () => atOnce({ kind: 'sync', handle }) !== undefined;
  const changes = [
    () => files.write(handle, writeOf(handle, 0, Uint8Array.of(1)), 1),
    () => names.makeFile(folder, { name: 'other', mode: 0o644 }, caller),
  ];
  for (const change of changes) {
    await change();
    assert.not.ok(isAnswered());
    await files.sync(handle);
    assert.ok(isAnswered());
  }
});

test('no shortcut overtakes a publish', async () => {
  const { files, node, atOnce } = await mountedFile();
  const { handle } = await files.open(node, toWrite, signal);
  const write = writeOf(handle, 0, Uint8Array.of(1));
  assert.ok(atOnce(write));
  const flushing = files.flush(handle, 1);
  assert.is(atOnce(write), undefined);
  assert.is(atOnce({ kind: 'open', open: toWrite, privileges: 'kept' }), undefined);
  assert.is(atOnce({ kind: 'release', handle }), undefined);
  await flushing;
  assert.ok(atOnce({ kind: 'release', handle }));
});

test.run();

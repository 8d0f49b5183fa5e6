import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mkdir, publish } from '../../test/mount-files/lease-fixture.ts';
import { ManualClock, settle } from '../../test/support/manual-clock.ts';
import { MemoryRemoteFiles } from '../../test/support/memory-remote-files.ts';
import { OffshoreError } from '../base/errors.ts';
import { seededRng } from '../base/rng.ts';
import { AttributeCalls } from './attribute-calls.ts';
import { type KernelNode, NodeTable, type Place } from './core/node-table.ts';
import { renameFlags } from './core/protocol.ts';
import { FileCalls } from './file-calls.ts';
import { MountContext } from './mount-context.ts';
import { NameCalls } from './name-calls.ts';
import { ReadBlocks } from './read-blocks.ts';
import { ErrnoError } from './errno-error.ts';

const { signal } = new AbortController();

interface Mounted {
  readonly context: MountContext;
  readonly names: NameCalls;
  readonly attributes: AttributeCalls;
}

async function mounted(remote: MemoryRemoteFiles): Promise<Mounted> {
  const table = new NodeTable(await remote.stat('/', 'never', signal));
  const device = {
    receive: async () => undefined,
    answer: () => undefined,
    notify: async () => undefined,
    processOf: () => 1,
    isDying: () => false,
  };
  const context = new MountContext({ cacheMs: 0 }, table, {
    remote,
    device,
    clock: new ManualClock({ wallMs: 1 }),
    rng: seededRng(1),
    machineOf: () => '0123456789',
    warn: () => undefined,
  });
  const files = new FileCalls(context, new ReadBlocks(signal));
  const attributes = new AttributeCalls(context, files);
  return { context, names: new NameCalls(context, files, attributes), attributes };
}

test('RENAME_EXCHANGE fails with EINVAL if the cluster does not support it yet', async () => {
  const remote = new MemoryRemoteFiles();
  const { context, names } = await mounted(remote);
  remote.run = async () => {
    throw new OffshoreError('version-unsupported');
  };
  const [from, to] = ['a', 'b'].map((name) => ({ parent: context.table.root, name })) as [Place, Place];
  try {
    await names.rename(from, to, renameFlags.exchange, { uid: 0, gid: 0, thread: 1 });
    assert.unreachable();
  } catch (error) {
    assert.is(error instanceof ErrnoError && error.errno, 'EINVAL');
  }
});

test('after a lease is lost with unflushed changes, a file reverts to its state in the cluster', async () => {
  const remote = new MemoryRemoteFiles();
  remote.level = 3;
  await remote.run([mkdir('/w'), publish('/w/f')], { signal });
  const { context, names, attributes } = await mounted(remote);
  const { node: directory } = await names.lookup(context.table.root, 'w', signal);
  const { node: file } = await names.lookup(context.table.get(directory) as KernelNode, 'f', signal);
  const node = context.table.get(file) as KernelNode;
  await attributes.set(node, { mode: 0o600, privileges: 'kept' }, { thread: 1 });
  assert.is((await names.attributes(node, signal)).info.mode, 0o600);
  remote.trees.leased.get('/w')?.lose();
  await settle();
  assert.is((await names.attributes(node, signal)).info.mode, 0o644);
});

test.run();

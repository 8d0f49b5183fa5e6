import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readAll } from '../../test/support/fake-client.ts';
import { fakeDevice } from '../../test/support/fake-device.ts';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { MemoryRemoteFiles } from '../../test/support/memory-remote-files.ts';
import { seededRng } from '../base/rng.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import { NodeTable } from './core/node-table.ts';
import { FileCalls } from './file-calls.ts';
import { MountContext } from './mount-context.ts';
import { ReadBlocks } from './read-blocks.ts';
import { SyncBatcher } from './sync-batcher.ts';

const { signal } = new AbortController();

async function newMount() {
  const remote = new MemoryRemoteFiles();
  const table = new NodeTable(await remote.stat('/', 'never', signal));
  const deps = {
    remote,
    device: fakeDevice,
    clock: new ManualClock(),
    rng: seededRng(1),
    machineOf: () => '',
    warn: () => {},
  };
  const files = new FileCalls(new MountContext({ cacheMs: 0 }, table, deps), new ReadBlocks(signal));
  const batcher = new SyncBatcher({ files: () => files.all, isLocked: ({ node }) => table.pathOf(node) === '/locked' });
  const handles = new Map<string, number>();
  return {
    /** Creates a file that contains `before`, then opens it and writes `new`. */
    async write(name: string, { thread = 1, before = 'old', content = 'kept' as 'kept' | 'dropped' } = {}) {
      const path = `/${name}`;
      const old = { kind: 'inline', bytes: encodeUtf8(before) } as const;
      await remote.run([{ kind: 'publish', path, content: old, attributes: {}, parents: 'must-exist' }], { signal });
      const node = table.enter({ parent: table.root, name }, await remote.stat(path, 'never', signal));
      const options = { access: 'write', writes: 'placed', content, existing: 'taken' } as const;
      const { handle } = await files.open(node, options, signal);
      handles.set(name, handle);
      batcher.recordWrite(thread);
      await files.write(handle, { offset: 0, data: encodeUtf8('new'), origin: 'program', privileges: 'kept' }, thread);
    },
    async sync(name: string) {
      const handle = handles.get(name) as number;
      await batcher.maybeSyncOthers(files.fileOf(handle), 1);
      await files.sync(handle);
    },
    texts: (...names: string[]) =>
      Promise.all(names.map(async (name) => Buffer.from(await readAll(remote, `/${name}`)).toString())),
  };
}

test('a second consecutive fsync also syncs the other in-place edits of its thread, and no other files', async () => {
  const { write, sync, texts } = await newMount();
  for (const name of ['a', 'b', 'c', 'locked']) await write(name);
  await write('foreign', { thread: 2 });
  await write('replaced', { content: 'dropped' });
  await write('made', { before: '' });
  await sync('a');
  assert.equal(await texts('a', 'b', 'c'), ['new', 'old', 'old']);
  await sync('b');
  assert.equal(await texts('b', 'c', 'locked', 'foreign', 'replaced', 'made'), ['new', 'new', 'old', 'old', 'old', '']);
});

test('a write between two fsyncs limits each fsync to its own file', async () => {
  const { write, sync, texts } = await newMount();
  for (const name of ['a', 'c']) await write(name);
  await sync('a');
  await write('b');
  await sync('b');
  assert.equal(await texts('a', 'b', 'c'), ['new', 'new', 'old']);
});

test.run();

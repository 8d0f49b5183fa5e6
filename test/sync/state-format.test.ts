// The state of a synced folder, as docs/formats.md describes it, opens in every later release.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { FolderSettings } from '../../src/model/synced-folder.ts';
import { SyncContext, type SyncDeps } from '../../src/sync/context.ts';
import { isAgreed, type Item, pathOf, walk } from '../../src/sync/core/item.ts';
import { StateStore } from '../../src/sync/state-store.ts';
import { memoryKv } from '../doubles/storage/kv-memory.ts';

const fixture: Record<string, unknown> = JSON.parse(readFileSync('test/sync/format-1.json', 'utf8'));

async function load(id: string, state = fixture) {
  const [kv, context] = [memoryKv(), new SyncContext({ id } as FolderSettings, {} as SyncDeps)];
  const rows = Object.entries(state).map(([key, row]) => [Buffer.from(key), Buffer.from(JSON.stringify(row))] as const);
  await kv.write(
    rows.map(([key, value]) => ({ kind: 'put', key, value })),
    'synced',
  );
  const store = new StateStore(kv, context);
  await store.load();
  const items = new Map<string, Item>();
  walk(context.trees.root, (item) => items.set(pathOf(item), item));
  return { kv, store, items, trees: context.trees };
}

test('format 1 loads, and is written again as it was', async () => {
  const { kv, store, items, trees } = await load('0123');

  assert.equal(
    [...items].filter(([, item]) => isAgreed(item)).map(([path]) => path),
    ['', 'café', 'café/same.txt'],
  );
  assert.equal([items.get('café')?.local?.name, items.get('café/same.txt')?.local?.contentId], ['cafe\u0301', 'aa']);
  assert.equal([[...trees.stale.remote].map((item) => pathOf(item)), store.progress.seen], [['new'], 41]);
  for (const item of items.values()) if (item.remote !== undefined) trees.set(item, 'remote', item.remote);
  await store.save();
  const saved = await kv.page({}, { entries: 100 });
  assert.equal(
    Object.fromEntries(saved.map(({ key, value }) => [Buffer.from(key), JSON.parse(String(Buffer.from(value)))])),
    fixture,
  );
});

test('a file is not presumed to exist in a directory that has no base', async () => {
  const { items } = await load('0123', { ...fixture, '/new/moved': fixture['/deleted.sh'] });

  assert.equal([items.get('new/moved')?.baseLocal?.id, items.get('new/moved')?.local], [13, undefined]);
});

test("another folder's state is discarded", async () => {
  const { store, items } = await load('4567');

  assert.equal([[...items.keys()], store.progress.index], [[''], 0]);
});

test.run();

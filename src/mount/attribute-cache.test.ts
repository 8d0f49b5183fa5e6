import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeInfo } from '../model/node-info.ts';
import { AttributeCache } from './attribute-cache.ts';
import { NodeTable } from './core/node-table.ts';

function newCache() {
  const notices: Uint8Array[] = [];
  const cache = new AttributeCache({ notify: async (notice) => void notices.push(notice) });
  return { cache, notices, node: new NodeTable({ ino: 1 } as NodeInfo).root };
}

test('attributes are invalidated once if the kernel has cached them, and otherwise not at all', async () => {
  const { cache, notices, node } = newCache();
  await cache.invalidate(node);
  assert.is(notices.length, 0);
  assert.ok(cache.admit(node, cache.epoch));
  await Promise.all([cache.invalidate(node), cache.invalidate(node)]);
  assert.is(notices.length, 1);
});

test('attributes that were read before a change are not cached', async () => {
  const { cache, node } = newCache();
  const { epoch } = cache;
  await cache.invalidate(node);
  assert.not(cache.admit(node, epoch));
});

test.run();

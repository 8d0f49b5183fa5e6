// What every chunk store must report of its partitions, and how a listing changes that: the part of its contract that health rests on.

import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { partitionOf, sliceOf } from '../../src/model/chunk.ts';
import { addToDigest, digestFromBytes, formatDigest, zeroDigest } from '../../src/model/inventory-digest.ts';
import type { ClassCode } from '../../src/model/storage-class.ts';
import { at, codeOf, copies3, digestOf, feedPage, makeChunk, toStore, whole, type ChunkStoreRules, type TestChunk } from './chunk-store-kit.ts';

export const inventoryRules: ChunkStoreRules = {
  'inventory covers what is held and live, by partition': async ({ store }) => {
    const chunks = Array.from({ length: 40 }, (_, i) => makeChunk(i + 1, 100));
    const live = chunks.slice(0, 30);
    await store.put(chunks.slice(0, 35).map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 7, [...live, ...chunks.slice(35)].map((chunk) => [chunk, 'live'] as const)));
    await store.follow(feedPage(7, 9, [[chunks[0] as TestChunk, 'condemned', 8]]));
    const reports = await store.inventory([0, 1, 2, 3].map((partition) => ({ classCode: copies3, partition, of: 4 })));
    for (const [partition, report] of reports.entries()) {
      const inside = live.slice(1).filter(({ key }) => partitionOf(key.chunk, 4) === partition);
      assert.is(report.count, inside.length);
      assert.is(report.digest, digestOf(inside));
      assert.is(report.index, 9);
    }
    assert.is(reports.reduce((sum, { others }) => sum + others, 0), 6);
    assert.is(reports.reduce((sum, { deletionsPending }) => sum + deletionsPending, 0), 1);
  },

  'a report says what is wanted: how much, and which set it is': async ({ store }) => {
    const [first, second, held] = [makeChunk(1, 100), makeChunk(2, 200), makeChunk(3, 300)];
    const wanted = async (): Promise<unknown> => (await store.inventory([whole]))[0]?.wanted;
    await store.put([toStore(held, 1)]);
    assert.is(await wanted(), undefined);
    await store.follow(feedPage(0, 5, [[first, 'live'], [second, 'live'], [held, 'live']]));
    const sum = (chunks: readonly TestChunk[]): string => formatDigest(chunks.reduce((all, { key }) => addToDigest(all, digestFromBytes(Buffer.from(key.chunk, 'hex').subarray(16))), zeroDigest));
    assert.equal(await wanted(), { chunks: 2, bytes: 300, sum: sum([first, second]) });
    await store.put([toStore(first, 1)]);
    assert.equal(await wanted(), { chunks: 1, bytes: 200, sum: sum([second]) });
    await store.follow(feedPage(5, 7, [[second, 'condemned']]));
    assert.is(await wanted(), undefined);
  },

  'a slot of an ec class has an inventory of its own': async ({ store }) => {
    const ec = 0x8202 as ClassCode;
    const [first, second] = [makeChunk(1, 100, { classCode: ec }), makeChunk(1, 100, { classCode: ec, shard: 1 })];
    await store.put([toStore(first, 1), toStore(second, 1)]);
    await store.follow(feedPage(0, 5, [[first, 'live']]));
    const [slot1] = await store.inventory([{ classCode: ec, partition: 0, of: 1, shard: 1 }]);
    assert.is(slot1?.count, 1);
    assert.is(slot1?.digest, digestOf([second]));
    assert.is(slot1?.others, 1);
  },

  'a listing replaces what was known of its partition, and of no other': async ({ store }) => {
    const chunks = Array.from({ length: 60 }, (_, i) => makeChunk(i + 1, 100));
    const [inside, outside] = [0, 1].map((partition) => chunks.filter(({ key }) => partitionOf(key.chunk, 2) === partition)) as [TestChunk[], TestChunk[]];
    const [listed, unlisted, absent] = inside as [TestChunk, TestChunk, TestChunk];
    const [other, otherAbsent] = outside as [TestChunk, TestChunk];
    await store.put([listed, unlisted, other].map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 5, [[unlisted, 'live'], [other, 'live'], [otherAbsent, 'live'], [inside[3] as TestChunk, 'live']]));
    const entries = [listed, absent].map(({ key }) => ({ chunk: key.chunk, bytes: 100 })).sort((left, right) => (left.chunk < right.chunk ? -1 : 1));
    await store.relist([{ classCode: copies3, partition: 0, of: 2, index: at(9), chunks: entries }]);
    assert.is(store.lookup(listed.key)?.liveness, 'live');
    assert.is(store.lookup(unlisted.key)?.liveness, 'fresh');
    assert.is(store.lookup(other.key)?.liveness, 'live');
    assert.equal((await store.wanted(undefined, 10)).map(({ chunk }) => chunk), [absent, otherAbsent].map(({ key }) => key.chunk));
    assert.is(await codeOf(store.relist([{ classCode: copies3, partition: 0, of: 2, index: at(4), chunks: [] }])), 'bad-answer');
    await store.forgetWanted({ classCode: copies3, partition: 0, of: 2 });
    assert.equal((await store.wanted(undefined, 10)).map(({ chunk }) => chunk), [otherAbsent.key.chunk]);
  },

  'empty listings reach every chunk that is held or wanted, in either order': async ({ store }) => {
    const chunks = Array.from({ length: 12 }, (_, i) => makeChunk(i + 1, 100));
    const held = chunks.slice(0, 6);
    await store.put(held.map((chunk) => toStore(chunk, 1)));
    const partitions = Array.from({ length: 64 }, (_, partition) => partition);
    for (const [round, order] of [partitions, partitions.toReversed()].entries()) {
      await store.follow(feedPage(5 * round, 5 * round + 5, chunks.map((chunk) => [chunk, 'live'] as const)));
      assert.is((await store.wanted(undefined, 20)).length, 6);
      await store.relist(order.map((partition) => ({ classCode: copies3, partition, of: 64, index: at(10), chunks: [] })));
      assert.equal(held.map(({ key }) => store.lookup(key)?.liveness), held.map(() => 'fresh'));
      assert.equal(await store.wanted(undefined, 20), []);
    }
  },

  'a single slice can be listed: its neighbours of the same partition stay as they are': async ({ store }) => {
    const chunks = Array.from({ length: 20 }, (_, i) => makeChunk(i + 1, 100));
    const [first, second] = chunks as [TestChunk, TestChunk];
    await store.put(chunks.map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 5, chunks.map((chunk) => [chunk, 'live'] as const)));
    const slice = sliceOf(first.key.chunk);
    assert.ok(chunks.every((chunk) => chunk === first || sliceOf(chunk.key.chunk) !== slice));
    const one = { classCode: copies3, partition: slice, of: limits.slices };
    assert.is((await store.inventory([one]))[0]?.digest, digestOf([first]));
    await store.relist([{ ...one, index: at(5), chunks: [] }]);
    assert.is(store.lookup(first.key)?.liveness, 'fresh');
    assert.is(store.lookup(second.key)?.liveness, 'live');
    assert.is((await store.inventory([whole]))[0]?.digest, digestOf(chunks.slice(1)));
  },
};

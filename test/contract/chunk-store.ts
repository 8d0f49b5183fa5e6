// What every chunk store must do. `chunk-store.test.ts` runs it on each of them.

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes, toHex } from '../../src/base/bytes.ts';
import { hour } from '../../src/base/limits.ts';
import { sealOf } from '../../src/erasure/shard-seal.ts';
import { partitionOf } from '../../src/model/chunk.ts';
import { classCode, type ClassCode } from '../../src/model/storage-class.ts';
import type { ChunkInfo } from '../../src/storage/chunks/chunk-store.ts';
import { inventoryRules } from './chunk-store-inventory.ts';
import { at, type ChunkStoreRules, type ChunkStoreUnderTest, codeOf, digestOf, feedPage, makeChunk, scrubAll, sha256, type TestChunk, toStore, whole } from './chunk-store-kit.ts';
import { currentFormat } from './store-formats.ts';

export function chunkStoreContract({ name, withStore }: ChunkStoreUnderTest): void {
  const contract = suite(`chunk store contract on ${name}`);
  for (const [rule, check] of Object.entries({ ...rules, ...inventoryRules })) contract(rule, () => withStore(check));
  contract.run();
}

const rules: ChunkStoreRules = {
  'what was put is read back, whole and in ranges': async ({ store }) => {
    const chunk = makeChunk(1, 200_000);
    await store.put([toStore(chunk, 5)]);
    assert.equal(new Uint8Array(await store.read(chunk.key)), chunk.body);
    for (const [start, end] of [[0, 1], [65_535, 65_537], [131_072, 200_000], [70_000, 70_000]] as const) {
      assert.equal(new Uint8Array(await store.read(chunk.key, { start, end })), chunk.body.slice(start, end));
    }
    assert.is(await codeOf(store.read(chunk.key, { start: 0, end: 200_001 })), 'bad-request');
  },

  'an unknown chunk is missing': async ({ store }) => {
    assert.is(store.lookup(makeChunk(1).key), undefined);
    assert.is(await codeOf(store.read(makeChunk(1).key)), 'chunk-missing');
    assert.equal(await store.touch([makeChunk(1).key], at(1)), [false]);
  },

  'shards and classes of one chunk are apart': async ({ store }) => {
    const first = makeChunk(1, 500);
    const other = { ...makeChunk(2, 600), key: { ...first.key, shard: 1 } };
    const elsewhere = { ...makeChunk(3, 700), key: { ...first.key, classCode: 2 as ClassCode } };
    await store.put([first, other, elsewhere].map((chunk) => toStore(chunk, 1)));
    for (const chunk of [first, other, elsewhere]) assert.equal(new Uint8Array(await store.read(chunk.key)), chunk.body);
  },

  'a chunk put again only gets the later stamp': async ({ store }) => {
    const chunk = makeChunk(1);
    for (const stamp of [5, 9, 7]) await store.put([toStore(chunk, stamp)]);
    assert.is(store.lookup(chunk.key)?.stamp, 9);
    assert.is((await store.space()).chunks, 1);
    assert.is((await store.space()).chunkBytes, 1000);
  },

  'touch says what is held, and only raises stamps': async ({ store }) => {
    const [held, missing, later] = [makeChunk(1), makeChunk(2), makeChunk(3)];
    await store.put([toStore(held, 5), toStore(later, 50)]);
    assert.equal(await store.touch([missing.key, held.key, later.key], at(20)), [false, true, true]);
    assert.is(store.lookup(held.key)?.stamp, 20);
    assert.is(store.lookup(later.key)?.stamp, 50);
  },

  'pages come only from blocks that are intact': async ({ store, damage }) => {
    const chunk = makeChunk(1);
    await store.put([toStore(chunk, 5)]);
    const range = { start: 10, end: 500 };
    assert.equal([...await store.readPages(chunk.key, range) ?? []], [...chunk.body.subarray(10, 500)]);
    assert.is(await store.readPages(chunk.key, { start: 10, end: 1001 }), undefined);
    await damage(chunk);
    assert.is(await store.readPages(chunk.key, range), undefined);
  },

  'a chunk not verified for a day is read before touch counts it': async ({ store, clock, damage }) => {
    const [good, bad] = [makeChunk(1), makeChunk(2)];
    await store.put([toStore(good, 5), toStore(bad, 5)]);
    await damage(bad);
    clock.jumpWall(25 * hour);
    assert.equal(await store.touch([good.key, bad.key], at(6)), [true, false]);
    assert.is(store.lookup(good.key)?.verifiedMs, clock.wallMs());
    assert.is(store.lookup(bad.key), undefined);
  },

  'damaged bytes are never served, and count as missing afterwards': async ({ store, damage }) => {
    const chunk = makeChunk(1, 100_000);
    await store.follow(feedPage(0, 10, [[chunk, 'live']]));
    await store.put([toStore(chunk, 5)]);
    await damage(chunk);
    assert.is(await codeOf(store.read(chunk.key)), 'chunk-corrupt');
    assert.is(await codeOf(store.read(chunk.key)), 'chunk-missing');
    assert.is(store.lookup(chunk.key), undefined);
    assert.equal((await store.wanted(undefined, 10)).map(({ chunk: id }) => id), [chunk.key.chunk]);
    const [report] = await store.inventory([whole]);
    assert.is(report?.count, 0);
    assert.is(report?.digest, digestOf([]));
    await store.put([toStore(chunk, 6)]);
    assert.equal(new Uint8Array(await store.read(chunk.key)), chunk.body);
    assert.is(store.lookup(chunk.key)?.liveness, 'live');
  },

  'verifying tells an intact chunk from a damaged one, which is missing then, and from one that is not here': async ({ store, clock, damage }) => {
    const [good, bad, absent] = [makeChunk(1), makeChunk(2, 100_000), makeChunk(3)];
    const forged = makeChunk(4);
    await store.put([toStore(good, 5), toStore(bad, 5), { ...toStore(makeChunk(5), 5), key: forged.key }]);
    await store.follow(feedPage(0, 10, [[bad, 'live']]));
    await damage(bad);
    clock.jumpWall(13 * hour);
    const found = [];
    for (const { key } of [good, bad, absent, forged]) found.push(await store.verify(key));
    assert.equal(found, ['intact', 'damaged', 'missing', 'damaged']);
    assert.is(store.lookup(bad.key), undefined);
    assert.equal((await store.wanted(undefined, 10)).map(({ chunk }) => chunk), [bad.key.chunk]);
    await store.maintain();
    assert.is(store.lookup(good.key)?.verifiedMs, clock.wallMs());
  },

  'a shard is verified by its seal': async ({ store }) => {
    const code = { kind: 'ec', data: 2, parity: 1 } as const;
    const data = makeChunk(7, 40_000).body;
    const bodyWith = (sha256: string): Uint8Array => concatBytes([data, sealOf({ code, shard: 1, chunkBytes: 80_000, sha256 })]);
    const shards = [bodyWith(toHex(sha256([data]))), bodyWith('00'.repeat(32))].map((body, i) => ({ body, key: { ...makeChunk(i).key, classCode: classCode(code), shard: 1 } }));
    await store.put(shards.map((shard) => toStore(shard, 5)));
    const found = [];
    for (const { key } of shards) found.push(await store.verify(key));
    assert.equal(found, ['intact', 'damaged']);
  },

  'scrubbing reads everything that is held, step by step, and drops what is damaged': async ({ store, damage }) => {
    const chunks = Array.from({ length: 40 }, (_, i) => makeChunk(i + 1, 3000));
    await store.put(chunks.map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 5, chunks.slice(0, 30).map((chunk) => [chunk, 'live'] as const)));
    const bad = [chunks[3], chunks[17], chunks[35]] as TestChunk[];
    for (const chunk of bad) await damage(chunk);

    assert.equal(await scrubAll(store), { chunks: 40, bytes: 120_000, damaged: bad.map(({ key }) => key.chunk).sort(), brokenRecords: 0 });

    assert.equal((await store.wanted(undefined, 10)).map(({ chunk }) => chunk), bad.slice(0, 2).map(({ key }) => key.chunk).sort());
    assert.is((await scrubAll(store)).chunks, 37);
    for (const { key, body } of chunks) if (store.lookup(key) !== undefined) assert.equal(new Uint8Array(await store.read(key)), body);
  },

  'the feed marks what is held and wants what is not': async ({ store }) => {
    const [live, gone, absent] = [makeChunk(1), makeChunk(2), makeChunk(3)];
    await store.put([toStore(live, 5), toStore(gone, 5)]);
    await store.follow(feedPage(0, 20, [[live, 'live', 8], [gone, 'live', 8], [absent, 'live', 9], [gone, 'condemned', 15]]));
    assert.is(store.cursor(), 20);
    assert.is(store.lookup(live.key)?.liveness, 'live');
    assert.is(store.lookup(gone.key)?.liveness, 'condemned');
    assert.is(store.lookup(gone.key)?.condemnedAt, 15);
    assert.equal(await store.wanted(undefined, 10), [{ ...absent.key, bytes: 1000 }]);
    await store.put([toStore(absent, 5)]);
    assert.is(store.lookup(absent.key)?.liveness, 'live');
    assert.equal(await store.wanted(undefined, 10), []);
  },

  'a page that does not follow the cursor is refused': async ({ store }) => {
    await store.follow(feedPage(0, 20, []));
    assert.is(await codeOf(store.follow(feedPage(0, 30, []))), 'bad-answer');
    assert.is(store.cursor(), 20);
    await store.follow(feedPage(20, 30, []));
  },

  'a stamp at or after the condemnation voids it': async ({ store }) => {
    const [before, after] = [makeChunk(1), makeChunk(2)];
    await store.put([toStore(before, 5), toStore(after, 5)]);
    await store.touch([after.key], at(15));
    await store.follow(feedPage(0, 20, [[before, 'condemned', 15], [after, 'condemned', 15]]));
    assert.is(store.lookup(before.key)?.liveness, 'condemned');
    assert.is(store.lookup(after.key)?.liveness, 'fresh');
    await store.touch([before.key], at(16));
    assert.is(store.lookup(before.key)?.liveness, 'fresh');
  },

  'wanted and held come in order, page by page': async ({ store }) => {
    const chunks = Array.from({ length: 20 }, (_, i) => makeChunk(i + 1, 100));
    const ids = chunks.map(({ key }) => key.chunk).sort();
    await store.follow(feedPage(0, 5, chunks.map((chunk) => [chunk, 'live'] as const)));
    const wanted = [...(await store.wanted(undefined, 7))];
    for (let page = 2; page <= 3; page += 1) wanted.push(...(await store.wanted(wanted.at(-1), 7)));
    assert.equal(wanted.map(({ chunk }) => chunk), ids);
    const inPartition = await store.wanted(undefined, 20, { ...whole, partition: 1, of: 2 });
    assert.equal(inPartition.map(({ chunk }) => chunk), ids.filter((chunk) => partitionOf(chunk, 2) === 1));
    assert.equal(await store.wanted(inPartition[0], 2, { ...whole, partition: 1, of: 2 }), inPartition.slice(1, 3));
    await store.put(chunks.map((chunk) => toStore(chunk, 1)));
    const held = [...(await store.held(whole, undefined, 7))];
    for (let page = 2; page <= 3; page += 1) held.push(...(await store.held(whole, held.at(-1)?.key.chunk, 7)));
    assert.equal(held.map(({ key }) => key.chunk), ids);
  },

  'only chunks stamped before the decision go to quarantine, and they are missing then': async ({ store }) => {
    const [old, equal, newer] = [makeChunk(1), makeChunk(2), makeChunk(3)];
    await store.put([toStore(old, 9), toStore(equal, 10), toStore(newer, 11)]);
    assert.equal(await store.quarantine([old.key, equal.key, newer.key, makeChunk(4).key], at(10)), [true, false, false, false]);
    assert.is(await codeOf(store.read(old.key)), 'chunk-missing');
    assert.equal(await store.touch([old.key, equal.key], at(12)), [false, true]);
    assert.is((await store.inventory([whole]))[0]?.others, 2);
    await store.put([toStore(old, 13)]);
    assert.equal(new Uint8Array(await store.read(old.key)), old.body);
  },

  'fresh and condemned chunks are listed in order, page by page, wherever they are': async ({ store }) => {
    const chunks = Array.from({ length: 60 }, (_, i) => makeChunk(i + 1, 100, i % 7 === 0 ? { classCode: 2 as ClassCode } : {}));
    await store.put(chunks.map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 7, chunks.filter((_, i) => i % 3 !== 0).map((chunk) => [chunk, 'live'] as const)));
    await store.follow(feedPage(7, 9, chunks.filter((_, i) => i % 3 === 1).map((chunk) => [chunk, 'condemned', 8] as const)));
    for (const [rest, liveness] of [[0, 'fresh'], [1, 'condemned']] as const) {
      const expected = chunks.filter((_, i) => i % 3 === rest).map(({ key }) => `${key.classCode}/${key.chunk}`).sort();
      const found: ChunkInfo[] = [];
      for (let page = await store.marked(liveness, undefined, 6); page.length > 0; page = await store.marked(liveness, found.at(-1)?.key, 6)) found.push(...page);
      assert.equal(found.map(({ key }) => `${key.classCode}/${key.chunk}`), expected);
      assert.ok(found.every((info) => info.liveness === liveness));
      assert.is(store.tally()[liveness], expected.length);
    }
  },

  'a condemned chunk goes only while the feed says that it is one': async ({ store }) => {
    const [gone, back, renewed] = [makeChunk(1), makeChunk(2), makeChunk(3)];
    const keys = [gone, back, renewed].map(({ key }) => key);
    await store.put([gone, back, renewed].map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 10, [[gone, 'condemned', 8], [back, 'condemned', 8], [renewed, 'condemned', 8], [back, 'live', 9]]));
    await store.touch([renewed.key], at(9));
    assert.equal(await store.quarantine(keys, at(8), 'condemned'), [true, false, false]);
  },

  'what was deleted is kept as long as was ordered, and not at all up to the decision that was named': async ({ store, clock }) => {
    const [first, second, third] = [makeChunk(1), makeChunk(2), makeChunk(3)];
    await store.put([first, second, third].map((chunk) => toStore(chunk, 1)));
    for (const [chunk, decidedAt] of [[first, 5], [second, 6], [third, 7]] as const) await store.quarantine([chunk.key], at(decidedAt));
    assert.is(store.tally().quarantinedChunks, 3);
    assert.ok(store.tally().quarantinedBytes >= (currentFormat?.compresses ? 300 : 3000));
    const left = async (quarantineMs: number, purgeThrough: number): Promise<number> => {
      while ((await store.maintain({ quarantineMs, purgeThrough: at(purgeThrough) })) === 'worked');
      return store.tally().quarantinedChunks;
    };
    clock.jumpWall(hour);
    assert.is(await left(2 * hour, 4), 3);
    assert.is(await left(2 * hour, 6), 1);
    assert.is(await left(hour, 6), 0);
    assert.is(store.tally().quarantinedBytes, 0);
  },

  'a touch and a deletion at once end in one of both orders': async ({ store }) => {
    const chunk = makeChunk(1);
    await store.put([toStore(chunk, 5)]);
    const [[gone], [touched]] = await Promise.all([store.quarantine([chunk.key], at(10)), store.touch([chunk.key], at(12))]);
    assert.is(gone, !(touched ?? false));
    assert.is(store.lookup(chunk.key) !== undefined, touched);
  },

  'nothing is written after close': async ({ store }) => {
    await store.close();
    assert.is(store.condition(), 'closed');
    assert.is(await codeOf(store.put([toStore(makeChunk(1), 1)])), 'store-closed');
    assert.is(await codeOf(store.touch([makeChunk(1).key], at(1))), 'store-closed');
  },
};

// Drafts of files against an array of bytes: what is written in small steps is what a reader gets, once it is published.

import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { ChunkId } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { FileDraft, RemoteFiles } from '../../src/client/remote-files.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld, fileOf, patternBytes, readAll } from '../support/fake-client.ts';
import { edited } from '../support/memory-remote-files.ts';
import { runs, sequence } from '../support/properties.ts';

const chunkBytes = 64;
const pageBytes = chunkBytes * limits.pageEntriesMax;
const { signal } = new AbortController();

type Step =
  | { readonly kind: 'write'; readonly at: number | 'end'; readonly bytes: Uint8Array }
  | { readonly kind: 'resize'; readonly to: number }
  | { readonly kind: 'publish' };

const place = fc.oneof(fc.nat(2 * pageBytes), fc.nat(2000), fc.constantFrom(0, 1, 1024, 1025, chunkBytes * 20, pageBytes));
const length = fc.oneof(fc.nat(200), fc.constantFrom(1, chunkBytes, 1025, 40 * chunkBytes));
const step: fc.Arbitrary<() => Step> = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.oneof(place, fc.constant('end' as const)), length, fc.nat(250)).map(([at, bytes, seed]) => (): Step => ({ kind: 'write', at, bytes: patternBytes(bytes, seed + 1) })) },
  { weight: 2, arbitrary: fc.tuple(place, length).map(([at, bytes]) => (): Step => ({ kind: 'write', at, bytes: new Uint8Array(bytes) })) },
  { weight: 1, arbitrary: place.map((to) => (): Step => ({ kind: 'resize', to })) },
  { weight: 1, arbitrary: fc.constant((): Step => ({ kind: 'publish' })) },
);

test('a draft has the bytes that an array would have, before and after it is published', async () => {
  await fc.assert(fc.asyncProperty(sequence(step, 12), fc.nat(3000), async (steps, before) => {
    const world = fakeWorld({ chunkBytes });
    await world.drive((async () => {
      let expected = patternBytes(before);
      await world.files.upload(fileOf(expected), '/f', { signal });
      const draft = await draftOf(world.files, '/f');
      for (const make of steps) {
        const doing = make();
        if (doing.kind === 'write' && draft.writeAtOnce?.(doing.at, doing.bytes) !== true) await draft.write(doing.at, doing.bytes);
        if (doing.kind === 'resize') await draft.resize(doing.to);
        if (doing.kind === 'publish') await draft.publish('/f', { signal });
        if (doing.kind !== 'publish') expected = await edited(expected, doing.kind === 'write' ? { kind: 'write', at: doing.at, source: fileOf(doing.bytes) } : doing);
        assert.is(draft.bytes, expected.length);
        assert.ok(Buffer.from(await draft.read({ start: 0, end: expected.length })).equals(expected), doing.kind);
      }
      await draft.publish('/f', { signal });
      draft.drop();
      assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(expected), 'published');
    })());
    await world.files.close();
  }), runs(25));
});

test('bytes beside others in their chunk are written at once, and are kept when another client publishes first', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  await world.drive((async () => {
    const expected = patternBytes(5000);
    await world.files.upload(fileOf(expected.slice()), '/f', { signal });
    const [mine, theirs] = [await draftOf(world.files, '/f'), await draftOf(world.files, '/f')];
    const atOnce = (at: number, length: number): boolean | undefined => mine.writeAtOnce?.(at, new Uint8Array(length).fill(7));
    assert.is(atOnce(100, 10), false, 'no chunk is in memory');
    await mine.write(100, new Uint8Array(10).fill(7));
    assert.equal([atOnce(110, 10), atOnce(90, 10), atOnce(121, 10), atOnce(120, 1928)], [true, true, false, false]);
    await theirs.write(300, Uint8Array.of(9));
    for (const draft of [theirs, mine]) await draft.publish('/f', { signal });
    expected.fill(7, 90, 120).fill(9, 300, 301);
    assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(expected));
  })());
  await world.files.close();
});

test('zeros replace stored bytes, whether they cover a chunk or a part of it', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  await world.drive((async () => {
    const expected = patternBytes(4 * 2048);
    await world.files.upload(fileOf(expected.slice()), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    for (const [at, bytes] of [[1000, new Uint8Array(4000)], [6144, new Uint8Array(2047)], [8191, Uint8Array.of(7)]] as const) {
      await draft.write(at, bytes);
      expected.set(bytes, at);
    }
    await draft.publish('/f', { signal });
    draft.drop();
    assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(expected));
  })());
  await world.files.close();
});

test('a draft whose chunk was collected is refused at every publish, not only at the first', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(1)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    const bytes = patternBytes(2048, 7);
    await draft.write(0, bytes);
    await assertRejects(draft.publish('/f', { signal, expect: { kind: 'absent' } }), 'exists');
    const chunk = createHash('sha256').update(bytes).digest('hex') as ChunkId;
    world.cluster.tracker.condemn(chunk);
    for (const seeder of world.cluster.seeders.values()) seeder.drop(chunk);
    for (const _ of [1, 2]) await assertRejects(draft.publish('/f', { signal }), 'chunk-unreachable');
    draft.drop();
    assert.is((await readAll(world.files, '/f')).length, 1);
  })());
  await world.files.close();
});

test('a write that fails between two chunks is not published in part', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(1600)), '/f', { signal });
    const draft = await draftOf(world.another(), '/f');
    world.cluster.elect(undefined);
    await draft.write('end', patternBytes(700, 2)).then(() => assert.unreachable('it needs no leader'), (error) => assert.ok(isOffshoreError(error)));
    world.cluster.elect(new URL(world.cluster.trackerUrls[0] ?? '').hostname);
    await draft.publish('/f', { signal });
    assert.equal(Buffer.from(await readAll(world.files, '/f')), Buffer.concat([patternBytes(1600), patternBytes(700, 2)]));
  })());
  await world.files.close();
});

test('a short file whose only chunk was stored, written again and published has the new bytes', async () => {
  const world = fakeWorld({ chunkBytes });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(1)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    // Full, so it is stored at once; then a byte of it changes, and all of it goes to the trackers.
    await draft.write('end', patternBytes(chunkBytes - 1, 2));
    await draft.write(0, Uint8Array.of(7));
    await draft.publish('/f', { signal });
    assert.is((await draft.read({ start: 0, end: 1 }))[0], 7);
    await draft.write('end', Uint8Array.of(8));
    await draft.publish('/f', { signal });
    assert.is((await readAll(world.files, '/f'))[0], 7);
  })());
  await world.files.close();
});

test('what is read while a chunk is on its way to the seeders is not taken for newer than that', async () => {
  const world = fakeWorld({ chunkBytes });
  const start = 256 * chunkBytes;
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(1)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    await draft.write(start, patternBytes(6));
    await draft.publish('/f', { signal });
    // The rest of its last chunk, and one more: both are full, and travel.
    await draft.write('end', patternBytes(24, 2));
    await draft.write('end', patternBytes(2 * chunkBytes - 30, 3));
    // What is in front of them is read first, and takes their place in memory.
    const expected = Buffer.from(await draft.read({ start: 0, end: draft.bytes }));
    assert.equal(expected.subarray(start), Buffer.concat([patternBytes(6), patternBytes(24, 2), patternBytes(2 * chunkBytes - 30, 3)]));
    assert.equal(Buffer.from(await draft.read({ start, end: draft.bytes })), expected.subarray(start));
    await draft.publish('/f', { signal });
    assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(expected));
  })());
  await world.files.close();
});

test('what two clients wrote to one file at a time is all there', async () => {
  const world = fakeWorld({ chunkBytes });
  const other = world.another();
  await world.drive((async () => {
    await world.files.upload(fileOf(new Uint8Array(3000)), '/f', { signal });
    const [mine, theirs] = [await draftOf(world.files, '/f'), await draftOf(other, '/f')];
    await mine.write(10, patternBytes(700, 1));
    await theirs.write(1000, patternBytes(700, 2));
    await theirs.publish('/f', { signal });
    await mine.publish('/f', { signal });
    const bytes = await readAll(world.files, '/f');
    assert.equal(Buffer.from(bytes.subarray(10, 710)), Buffer.from(patternBytes(700, 1)));
    assert.equal(Buffer.from(bytes.subarray(1000, 1700)), Buffer.from(patternBytes(700, 2)));

    await mine.write('end', patternBytes(2000, 3));
    await theirs.write('end', patternBytes(2000, 4));
    await mine.publish('/f', { signal });
    await theirs.publish('/f', { signal });
    assert.is((await world.files.stat('/f', 'never', signal)).bytes, 7000);
    assert.equal(Buffer.from((await readAll(world.files, '/f')).subarray(5000)), Buffer.from(patternBytes(2000, 4)));
  })());
  await Promise.all([world.files.close(), other.close()]);
});

test('a file can be cut below what was written just before, and has the bytes that were in front of it', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(5000)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    await draft.write(4000, patternBytes(10, 2));
    await draft.resize(2500);
    assert.equal(Buffer.from(await draft.read({ start: 0, end: 5000 })), Buffer.from(patternBytes(5000).subarray(0, 2500)));
    await draft.publish('/f', { signal });
    assert.equal(Buffer.from(await readAll(world.files, '/f')), Buffer.from(patternBytes(5000).subarray(0, 2500)));
  })());
  await world.files.close();
});

test('a draft refuses what no manifest can name at once, and stays as it was', async () => {
  const world = fakeWorld({ chunkBytes });
  const bytesMax = limits.uploadPagesMax * pageBytes;
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    for (const refusing of [draft.resize(2 ** 62), draft.resize(bytesMax + 1), draft.write(bytesMax, Uint8Array.of(1))]) await assertRejects(refusing, 'file-too-large');
    assert.is(draft.bytes, 3000);
    await draft.resize(bytesMax);
    assert.is(draft.bytes, bytesMax);
    draft.drop();
  })());
  await world.files.close();
});

test('a file that one client makes longer or writes keeps what another one appended meanwhile; only cutting it cuts that too', async () => {
  const world = fakeWorld({ chunkBytes });
  const other = world.another();
  const [before, appended] = [patternBytes(2000), patternBytes(3000, 2)];
  const after = async (change: (draft: FileDraft) => Promise<void>): Promise<Buffer> => {
    await world.files.upload(fileOf(before), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    await change(draft);
    await other.edit('/f', { kind: 'write', at: 'end', source: fileOf(appended) }, { signal });
    await draft.publish('/f', { signal });
    draft.drop();
    return Buffer.from(await readAll(world.files, '/f'));
  };
  await world.drive((async () => {
    assert.equal(await after((draft) => draft.resize(2100)), Buffer.concat([before, appended]));
    assert.equal(await after((draft) => draft.resize(6000)), Buffer.concat([before, appended, new Uint8Array(1000)]));
    assert.equal(await after((draft) => draft.write(0, Uint8Array.of(7))), Buffer.concat([Uint8Array.of(7), before.subarray(1), appended]));
    assert.equal(await after((draft) => draft.resize(1500)), Buffer.from(before.subarray(0, 1500)));
    const cutAndGrown = await after(async (draft) => {
      await draft.resize(1500);
      await draft.resize(1800);
    });
    assert.equal(cutAndGrown, Buffer.concat([before.subarray(0, 1500), new Uint8Array(300)]));
  })());
  await Promise.all([world.files.close(), other.close()]);
});

test('small changes that are published again and again store little more than they change', async () => {
  const world = fakeWorld({ chunkBytes: 8192 });
  const sent = (): number => world.cluster.seen.filter(({ route }) => route.startsWith('PUT ')).reduce((sum, { bytes }) => sum + bytes, 0);
  await world.drive((async () => {
    const expected = patternBytes(40_000);
    await world.files.upload(fileOf(expected), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    const change = async (at: number | 'end'): Promise<void> => {
      await draft.write(at, Uint8Array.of(1, 2, 3));
      await draft.publish('/f', { signal });
    };
    await change(100);
    const before = sent();
    for (let i = 0; i < 20; i += 1) await change(i % 2 === 0 ? 300 * i : 'end');
    assert.ok(sent() - before <= 20 * 2 * 8192 / limits.fineChunksMax, `${sent() - before} bytes`);
    assert.is((await world.files.open('/f', signal)).chunkBytes, 8192 / limits.fineChunksMax);
    assert.is((await readAll(world.files, '/f')).length, 40_030);
  })());
  await world.files.close();
});

test('a file that was cut finely and grows beyond what its manifest can name gets larger chunks', async () => {
  const world = fakeWorld({ chunkBytes });
  const finest = 16;
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const draft = await draftOf(world.files, '/f');
    const expected = patternBytes(3000);
    for (let at = 0; at < 3000; at += 100) {
      await draft.write(at, Uint8Array.of(1));
      expected[at] = 1;
    }
    await draft.publish('/f', { signal });
    assert.is((await world.files.open('/f', signal)).chunkBytes, finest);
    await draft.resize(limits.uploadPagesMax * limits.pageEntriesMax * finest + 1);
    assert.equal(Buffer.from(await draft.read({ start: 0, end: 3000 })), Buffer.from(expected));
    await draft.resize(5000);
    await draft.publish('/f', { signal });
    assert.equal(Buffer.from(await readAll(world.files, '/f')), Buffer.concat([expected, new Uint8Array(2000)]));
    assert.is((await world.files.open('/f', signal)).chunkBytes, chunkBytes);
  })());
  await world.files.close();
});

test('a file that was begun anew takes the place of whatever is there, and never that of another file', async () => {
  const world = fakeWorld({ chunkBytes });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const { ino, version } = await world.files.stat('/f', 'never', signal);
    const draft = await world.files.draft('/f', { ino, from: { kind: 'nothing', version } }, signal);
    await draft.write(0, patternBytes(2000, 5));
    await world.files.upload(fileOf(patternBytes(9000, 6)), '/f', { signal });
    await draft.publish('/f', { signal });
    assert.equal(Buffer.from(await readAll(world.files, '/f')), Buffer.from(patternBytes(2000, 5)));

    await world.files.run([{ kind: 'remove', path: '/f', what: 'file' }], { signal });
    await world.files.upload(fileOf(patternBytes(100)), '/f', { signal });
    await draft.write(0, Uint8Array.of(1));
    const error = await draft.publish('/f', { signal }).then(() => undefined, (reason: unknown) => reason);
    assert.ok(isOffshoreError(error, 'changed'));
    assert.is((await world.files.stat('/f', 'never', signal)).bytes, 100);
  })());
  await world.files.close();
});

async function draftOf(files: RemoteFiles, path: string): Promise<FileDraft> {
  const { ino } = await files.stat(path, 'never', signal);
  return files.draft(path, { ino, from: { kind: 'present' } }, signal);
}

test.run();

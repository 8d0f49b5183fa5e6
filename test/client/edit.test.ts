// Edits of files against an array of bytes, on files of several manifest pages, and what they may cost.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import type { FileEdit, RemoteFiles } from '../../src/client/remote-files.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld, fileOf, patternBytes, readAll, streamOf } from '../support/fake-client.ts';
import { edited } from '../support/memory-remote-files.ts';
import { runs, sequence } from '../support/properties.ts';

const chunkBytes = 64;
const pageBytes = chunkBytes * limits.pageEntriesMax;
const { signal } = new AbortController();

const place = fc.oneof(fc.nat(3 * pageBytes), fc.constantFrom(0, 1, 1024, 1025, chunkBytes * 20, pageBytes - 1, pageBytes, pageBytes + 1, 2 * pageBytes));
const length = fc.oneof(fc.nat(200), fc.constantFrom(0, 1, chunkBytes, 1024, 1025, pageBytes, pageBytes + 7));

interface Step {
  readonly edit: FileEdit;
  /** Another client is faster: it writes a byte at this place first. */
  readonly overtaken?: number;
}

const step: fc.Arbitrary<() => Step> = fc.oneof(
  fc.tuple(fc.oneof(place, fc.constant('end' as const)), length, fc.nat(1000), fc.boolean(), fc.option(place, { freq: 4, nil: undefined })).map(([at, bytes, seed, streams, overtaken]) => (): Step => {
    const added = seed % 7 === 0 ? new Uint8Array(bytes) : patternBytes(bytes, seed + 1);
    return { edit: { kind: 'write', at, source: streams ? streamOf(added) : fileOf(added) }, ...(overtaken === undefined ? {} : { overtaken }) };
  }),
  place.map((to) => (): Step => ({ edit: { kind: 'resize', to } })),
  fc.integer({ min: -pageBytes, max: pageBytes }).map((by) => (): Step => ({ edit: { kind: 'resize', by } })),
);

test('any edits leave the bytes that an array would have, also when another client is faster', async () => {
  await fc.assert(fc.asyncProperty(sequence(step, 10), async (steps) => {
    const world = fakeWorld({ chunkBytes });
    const other = world.another();
    let expected: Uint8Array = new Uint8Array(0);
    let rival: { readonly at: number } | undefined;
    // Right before the publish: later than every look at the file, and only once for each edit.
    world.cluster.intercept((message, deliver) => {
      const at = rival?.at;
      if (at === undefined || message.path !== '/v1/batch' || !Buffer.concat(message.body).includes('"publish"')) return undefined;
      rival = undefined;
      return other.edit('/f', { kind: 'write', at, source: fileOf(Uint8Array.of(255)) }, { signal }).then(deliver);
    });
    await world.drive((async () => {
      for (const make of steps) {
        const { edit, overtaken } = make();
        if (overtaken !== undefined) {
          rival = { at: overtaken };
          expected = await edited(expected, { kind: 'write', at: overtaken, source: fileOf(Uint8Array.of(255)) });
        }
        expected = await edited(expected, make().edit);
        const receipt = await world.files.edit('/f', edit, { signal });
        assert.is(receipt.bytes, expected.length);
        assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(expected), `${edit.kind} ${receipt.bytes}`);
      }
      // The same bytes, cut alike, have the same name: pages and holes are those that an upload makes. Files that trackers keep have one too, but real
      // chunks are longer than such a file, and a stream that fills one of these is not known to be short.
      const file = await world.files.open('/f', signal);
      if (expected.length > limits.inlineBytesMax) assert.is(file.node.contentId, await world.files.contentOf(fileOf(expected), signal, file));
    })());
    await Promise.all([world.files.close(), other.close()]);
  }), runs(15));
});

test('an edit sends the chunks that it touches, and names the pages it leaves alone', async () => {
  const world = fakeWorld({ chunkBytes });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(4 * pageBytes)), '/f', { signal });
    const before = { sent: sentBytes(world), ran: world.cluster.tracker.ran.length };
    const receipt = await world.files.edit('/f', { kind: 'write', at: pageBytes + 100, source: fileOf(patternBytes(100, 9)) }, { signal });
    // Bytes 100 to 200 of the page lie in its chunks 1, 2 and 3.
    assert.is(sentBytes(world) - before.sent, 3 * chunkBytes);
    assert.is(receipt.bytesShared, 4 * pageBytes - 3 * chunkBytes);
    const kinds = world.cluster.tracker.ran.slice(before.ran).map((operation) => operation.kind);
    assert.equal(kinds, ['open-upload', 'stage', 'publish', 'close-upload']);
  })());
  await world.files.close();
});

test('a file grows by a hole of any length without a byte sent, and refuses more than a manifest can name', async () => {
  const world = fakeWorld();
  await world.drive((async () => {
    const before = sentBytes(world);
    await world.files.edit('/f', { kind: 'resize', to: 2048 * limits.pageEntriesMax * 100 + 5 }, { signal });
    assert.is(sentBytes(world), before);
    assert.is((await world.files.stat('/f', 'never', signal)).bytes, 2048 * limits.pageEntriesMax * 100 + 5);
    // All pages but the last are the same page.
    assert.is(world.cluster.tracker.ran.filter((operation) => operation.kind === 'stage').length, 2);
    await assertRejects(world.files.edit('/f', { kind: 'resize', to: 2048 * limits.pageEntriesMax * limits.uploadPagesMax + 1 }, { signal }), 'file-too-large');
  })());
  await world.files.close();
});

test('everything that many clients append at once is there once, each piece whole', async () => {
  const world = fakeWorld({ chunkBytes });
  const clients: RemoteFiles[] = Array.from({ length: 5 }, () => world.another());
  const lines = clients.flatMap((_, client) => Array.from({ length: 6 }, (_unused, i) => `${client}-${i}-${'x'.repeat(70 * i)}\n`));
  await world.drive(Promise.all(clients.map(async (files, client) => {
    for (const line of lines.slice(client * 6, client * 6 + 6)) await files.edit('/log', { kind: 'write', at: 'end', source: streamOf(Buffer.from(line)) }, { signal });
  })));
  const text = Buffer.from(await world.drive(readAll(world.files, '/log'))).toString();
  assert.equal(text.split('\n').slice(0, -1).sort(), lines.map((line) => line.slice(0, -1)).sort());
  await Promise.all([world.files, ...clients].map((files) => files.close()));
});

test('an edit of a version that is named fails when the file has another one', async () => {
  const world = fakeWorld({ chunkBytes });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const { version } = await world.files.stat('/f', 'never', signal);
    const edit: FileEdit = { kind: 'write', at: 5, source: fileOf(patternBytes(3)) };
    await world.files.edit('/f', edit, { signal, expect: { kind: 'version', version } });
    await assertRejects(world.files.edit('/f', edit, { signal, expect: { kind: 'version', version } }), 'precondition-failed');
    await assertRejects(world.files.edit('/f', edit, { signal, expect: { kind: 'absent' } }), 'exists');
  })());
  await world.files.close();
});

test('chunks that the trackers want again are renewed from the cluster, though the stream is gone', async () => {
  const world = fakeWorld({ chunkBytes });
  await world.drive((async () => {
    await world.files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    world.cluster.tracker.reuploads = 2;
    await world.files.edit('/f', { kind: 'write', at: 'end', source: streamOf(patternBytes(500, 5)) }, { signal });
    assert.ok(Buffer.from(await readAll(world.files, '/f')).equals(Buffer.concat([patternBytes(3000), patternBytes(500, 5)])));
  })());
  await world.files.close();
});

function sentBytes(world: ReturnType<typeof fakeWorld>): number {
  return world.cluster.seen.filter(({ route }) => route.startsWith('PUT ')).reduce((sum, { bytes }) => sum + bytes, 0);
}

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { fakeWorld, patternBytes, readAll, streamOf } from '../support/fake-client.ts';

test('a hundred stalled streams do not block another upload of the same client, and all complete intact', async () => {
  const { files, drive, signal } = fakeWorld({ chunkBytes: limits.chunkBytesDefault });
  const bytes = patternBytes(3000);
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  async function* stalling(): AsyncGenerator<Uint8Array> {
    yield bytes.subarray(0, 1000);
    await resumed;
    yield bytes.subarray(1000);
  }
  const stalled = Array.from({ length: 100 }, (_, i) =>
    files.upload({ kind: 'stream', stream: stalling() }, `/slow${i}`, { signal }),
  );
  await drive(files.upload(streamOf(bytes), '/quick', { signal }));
  resume();
  assert.ok((await drive(Promise.all(stalled))).every((receipt) => receipt.bytes === bytes.length));
  assert.equal(new Uint8Array(await drive(readAll(files, '/slow99'))), bytes);
});

test.run();

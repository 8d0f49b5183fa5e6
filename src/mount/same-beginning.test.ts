import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fakeWorld, fileOf, patternBytes } from '../../test/support/fake-client.ts';
import { ReadBlocks } from './read-blocks.ts';
import { hasSameBeginning } from './same-beginning.ts';

const { signal } = new AbortController();

test('a file that was only appended to has the same prefix, even after rechunking', async () => {
  const world = fakeWorld({ chunkBytes: 2048 });
  const { files } = world;
  await world.drive(
    (async () => {
      const blocks = new ReadBlocks(signal);
      await files.upload(fileOf(patternBytes(6000)), '/log', { signal });
      const older = await files.open('/log', signal);
      await files.edit('/log', { kind: 'write', at: 'end', source: fileOf(patternBytes(10, 2)) }, { signal });
      const grown = await files.open('/log', signal);
      assert.is.not(grown.chunkBytes, older.chunkBytes);
      assert.is(await hasSameBeginning(older, grown, blocks, signal), true);

      await files.edit('/log', { kind: 'write', at: 3000, source: fileOf(Uint8Array.of(0)) }, { signal });
      const changed = await files.open('/log', signal);
      assert.is(await hasSameBeginning(older, changed, blocks, signal), false);
    })(),
  );
  await files.close();
});

test.run();

// A store that is used as a queue must not keep the space of its deleted rows.

import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { KiB, MiB } from '../../base/limits.ts';
import { openLevelKv } from './kv-level.ts';
import { QueueCompactor } from './queue-compactor.ts';

const keyOf = (row: number) => Uint8Array.of(1, row >> 8, row);

test('a queue stays small, even if it is restarted before it has written its slack', () =>
  withTempFolder(async (folder) => {
    const [rowBytes, rowsPerStart, slackBytes] = [256 * KiB, 20, 8 * MiB];
    for (let start = 0; start < 12; start += 1) {
      const kv = await openLevelKv(folder, { writeBufferSize: MiB });
      kv.useAsQueue(slackBytes);
      for (let row = start * rowsPerStart; row < (start + 1) * rowsPerStart; row += 1)
        await kv.write([{ kind: 'put', key: keyOf(row), value: randomBytes(rowBytes) }], 'unsynced');
      await kv.flush();
      const rows = await kv.page({}, { entries: 100 });
      await kv.write(
        rows.map(({ key }) => ({ kind: 'delete', key })),
        'synced',
      );
      await kv.close();
    }

    const bytes = readdirSync(folder).reduce((sum, name) => sum + statSync(`${folder}/${name}`).size, 0);
    assert.ok(bytes < 2 * slackBytes, `${bytes} bytes`);
  }));

test('live rows beyond the slack are compacted again only after they have doubled', async () => {
  let bytes = 0;
  const compactedAt: number[] = [];
  const tables = { bytes: async () => bytes, compact: async () => void compactedAt.push(bytes / MiB) };
  const compactor = new QueueCompactor(tables, 8 * MiB);

  while (bytes < 100 * MiB) {
    bytes += 4 * MiB;
    compactor.noteWritten(4 * MiB);
    await compactor.whenIdle();
  }

  assert.equal(compactedAt, [12, 36, 84]);
});

test.run();

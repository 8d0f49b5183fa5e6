import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { flipBitInFile, levelFiles } from '../../../test/support/level-damage.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { mustExist } from '../../base/assert.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { openLevelKv } from './kv-level.ts';

const limits = [{ entries: 1 }, { entries: 10 }, { entries: 100 }, { entries: 100, bytes: 2000 }];

test('a full page that skipped an unreadable block is refused', () =>
  withTempFolder(async (folder) => {
    const written = await openLevelKv(folder);
    const value = new Uint8Array(1024);
    await written.write(
      Array.from({ length: 200 }, (_, n) => ({ kind: 'put', key: Uint8Array.of(1, n), value })),
      'synced',
    );
    await written.flush();
    for (const limit of limits) assert.is((await written.page({}, limit)).length, limit.bytes ? 2 : limit.entries);
    await written.close();

    // The first block begins with its length after decompression.
    await flipBitInFile(mustExist((await levelFiles(folder, 'ldb')).at(-1), 'the rows are in a table'), 0);
    const damaged = await openLevelKv(folder);
    for (const limit of limits) {
      const outcome = await damaged.page({}, limit).catch((error: unknown) => error);
      assert.ok(isOffshoreError(outcome, 'state-damaged'), JSON.stringify(limit));
    }
    await damaged.close();
  }));

test.run();

import { statSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../../test/support/temp-folder.ts';
import { MiB } from '../../../base/limits/measures.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { judgeSpace } from '../../../raft/driver/disk/disk-floors.ts';
import { SpaceReserve } from './space-reserve.ts';

test('half of the reserve is freed on a full disk, for the tracker alone, and it returns afterwards', () =>
  withTempFolder(async (data) => {
    let freeBytes = 100 * MiB;
    const space = async (path: string) => ({
      freeBytes: path === '/other-disk' ? 100 * MiB : freeBytes,
      totalBytes: 200 * MiB,
    });
    const { files } = new SpaceReserve(data, { ...nodeFileIo(), space });
    const look = async (path: string) => [judgeSpace(await files.space(path)), statSync(`${data}/reserve`).size / MiB];
    assert.equal(await look(data), ['ample', 4]);
    freeBytes = 0;
    assert.equal(await look(data), ['low', 2]);
    assert.equal(await look(`${data}/../seeder-1`), ['critical', 2]);
    assert.equal(await look('/other-disk'), ['ample', 2]);
    freeBytes = 100 * MiB;
    assert.equal(await look(data), ['ample', 4]);
  }));

test.run();

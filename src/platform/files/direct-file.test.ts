// Direct I/O is used wherever the file system supports it. Elsewhere, the caller falls back to buffered I/O.

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { open, readFile, rename, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { MiB } from '../../base/limits.ts';
import { DirectFile } from './direct-file.ts';

test('direct reads and writes work wherever they work for dd, even after the file is renamed', () =>
  withTempFolder(async (directory) => {
    const dd = spawnSync('dd', ['if=/dev/zero', `of=${directory}/probe`, 'bs=4096', 'count=1', 'oflag=direct']);
    const file = await open(`${directory}/file`, 'w+');
    await rename(`${directory}/file`, `${directory}/moved`);
    await writeFile(`${directory}/file`, 'another file');
    const direct = new DirectFile(file, constants.O_RDWR);
    const bytes = randomBytes(MiB);

    const bytesWritten = await direct.write(0, MiB, [bytes.subarray(0, 1), bytes.subarray(1)]);
    const read = await direct.read(5, MiB - 9);
    await direct.close();
    await file.close();

    assert.is(bytesWritten, dd.status === 0 ? MiB : 0);
    assert.ok(bytes.subarray(0, bytesWritten).equals(await readFile(`${directory}/moved`)));
    assert.ok(dd.status === 0 ? read !== undefined && bytes.subarray(5, -4).equals(read) : read === undefined);
  }));

test('a file without direct I/O support transfers nothing, so that the caller can fall back', async () => {
  const file = await open('/dev/zero', 'r+');
  const direct = new DirectFile(file, constants.O_RDWR);
  assert.equal([await direct.write(0, 4096, [new Uint8Array(4096)]), await direct.read(0, 4096)], [0, undefined]);
  await direct.close();
  await file.close();
});

test.run();

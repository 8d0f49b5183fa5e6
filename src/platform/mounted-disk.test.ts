import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hintOf } from '../base/errors.ts';
import { withTempFolder } from '../../test/support/temp-folder.ts';
import { mustBeMounted } from './mounted-disk.ts';

test('mount points are accepted, including the root', () => {
  mustBeMounted('/proc');
  mustBeMounted('/');
});

test('a plain or missing directory is rejected with a hint', async () => {
  await withTempFolder(async (directory) => {
    for (const path of [directory, `${directory}/missing`]) {
      try {
        mustBeMounted(path);
        assert.unreachable();
      } catch (error) {
        assert.match(String(error), `No disk is mounted at ${path}`);
        assert.match(hintOf(error) ?? '', 'OFFSHORE_MOUNT_POINT=none');
      }
    }
  });
});

test.run();

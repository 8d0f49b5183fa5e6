// Renames that a virus scanner blocks for a while.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { retryWhileHeld } from './held-file.ts';

/** Returns how the rename ended, and how often it was tried. */
function renameFailing(code: string, times: number): string {
  let tries = 0;
  const rename = (): void => {
    tries += 1;
    if (tries <= times) throw Object.assign(new Error(code), { code });
  };
  try {
    retryWhileHeld(rename, () => undefined);
    return `renamed at ${tries}`;
  } catch (error) {
    return `${(error as Error).message} at ${tries}`;
  }
}

test('a rename is repeated while the file is held, but not for ever, and not after other errors', () => {
  assert.equal(
    [renameFailing('EPERM', 3), renameFailing('EBUSY', Infinity), renameFailing('ENOENT', 1)],
    ['renamed at 4', 'EBUSY at 10', 'ENOENT at 1'],
  );
});

test.run();

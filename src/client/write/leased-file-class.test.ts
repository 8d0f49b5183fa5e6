import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { LeasedFileClass } from './leased-file-class.ts';

/** The trackers refuse `/a/b` with `code`, and know the other directories. */
function classAfter(code: ErrorCodeName): Promise<string> {
  const read = async (_: string, { path }: { readonly path: string }) => {
    if (path === '/a/b') throw new OffshoreError(code);
    return { node: { kind: 'directory' }, newFileClass: `class of ${path}` };
  };
  const classes = new LeasedFileClass({ trackers: { read } as unknown as TrackerClient, clock: new ManualClock() });
  return classes.of({ path: '/a/b/c/file' }, new AbortController().signal).catch((error) => error.code);
}

test('a path that the trackers cannot follow inherits a class, and other errors are reported', async () => {
  assert.is(await classAfter('too-many-links'), 'class of /a');
  assert.is(await classAfter('permission-denied'), 'class of /a/b/c');
  assert.is(await classAfter('timeout'), 'timeout');
});

test.run();

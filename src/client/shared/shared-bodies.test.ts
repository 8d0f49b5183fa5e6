import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { limits } from '../../base/limits.ts';
import type { UploadContext } from '../write/upload-context.ts';
import { SharedBodies } from './shared-bodies.ts';

/** A body that is bundled asks for a grant, which this cluster refuses. */
function bodiesWith(batches: { pending: number }) {
  const clock = new ManualClock();
  const layouts = { logsBodies: () => true, grant: () => Promise.reject(new Error('bundled')) };
  const context = { clock, layouts, chunkBytes: limits.chunkBytesDefault } as unknown as UploadContext;
  const bodies = new SharedBodies(context, batches);
  const wayOf = async (bytes: number) => {
    const way = bodies.store(new Uint8Array(bytes).fill(1), 'copies=3', new AbortController().signal).then(
      (stored) => stored?.content.kind,
      (error: Error) => error.message,
    );
    await clock.advance(limits.sharedLingerMsMax);
    return way;
  };
  return { clock, wayOf };
}

test('only bodies up to the limit go into the log', async () => {
  const { wayOf } = bodiesWith({ pending: 0 });
  assert.is(await wayOf(limits.loggedBodyBytesMax), 'inline');
  assert.is(await wayOf(limits.loggedBodyBytesMax + 1), 'bundled');
});

test('a user with many concurrent writes bundles, until it has been calm for a while', async () => {
  const batches = { pending: limits.busyWriterRequestsMin - 1 };
  const { clock, wayOf } = bodiesWith(batches);
  assert.is(await wayOf(5000), 'inline');
  batches.pending += 1;
  assert.is(await wayOf(5000), 'bundled');
  batches.pending = 0;
  assert.is(await wayOf(5000), 'bundled');
  await clock.advance(limits.busyWriterMs);
  assert.is(await wayOf(5000), 'inline');
});

test.run();

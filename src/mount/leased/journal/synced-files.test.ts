import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock, settle } from '../../../../test/support/manual-clock.ts';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { JournaledFile } from '../../../model/tree-lease.ts';
import { SyncedFiles } from './synced-files.ts';

/** Whether the lease is forfeited after every publish of a synced file has failed for this long. */
async function forfeitsAfter(code: ErrorCodeName, ms: number): Promise<boolean> {
  const clock = new ManualClock({ wallMs: 1 });
  const done = async () => undefined;
  const lease = { hasJournal: true, journalStream: () => ({ append: done, clear: done }), forfeit: done };
  const files = new SyncedFiles({ lease, clock, leaseSignal: new AbortController().signal, flushTree: done });
  const owner = { isRemoved: false, publishSynced: () => Promise.reject(new OffshoreError(code)), discardSynced: done };
  await files.append({ path: '/d/f', ino: 5, version: 1 } as JournaledFile, new Uint8Array(1), owner);
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += limits.mountTellMsMax) {
    await clock.advance(limits.mountTellMsMax);
    await settle();
  }
  return files.isForfeited;
}

test('a mount forfeits its lease when the chunks of a draft stay unreachable, so that the leader replays the journal', async () => {
  assert.not(await forfeitsAfter('chunk-unreachable', limits.requestTimeoutMs / 2));
  assert.ok(await forfeitsAfter('chunk-unreachable', 2 * limits.requestTimeoutMs));
});

test('a mount keeps its lease after an error that would also stop the leader from storing the file', async () => {
  assert.not(await forfeitsAfter('too-few-copies', 2 * limits.requestTimeoutMs));
});

test.run();

// Waits until a stored file has as many copies as somebody wants, or as many as its storage class makes, or time is up; then says what it has.
// The file is published before: readers never wait for this.

import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { fromClassCode, slotsHolding } from '../../model/storage-class.ts';
import { clusterStatus } from '../../protocol/status-api.ts';
import { judgeChunk, type ChunkRef } from '../core/chunk-standing.ts';
import { reachOf, weakest, type Reach } from '../core/reach.ts';
import { filesBelow } from '../health/file-chunks.ts';
import type { CheckDeps } from '../health/fsck.ts';
import type { Receipt } from '../remote-files.ts';
import { SeederSurvey } from '../health/seeder-survey.ts';

export interface DurabilityWish {
  readonly copies: number;
  readonly timeoutMs: number;
  /** The chunk that the writer has put the file into, with other files. */
  readonly bundle?: ChunkRef | undefined;
}

/** `most`: no more copies will come than there are. */
interface Look {
  readonly reach: Reach;
  readonly state: 'most' | 'growing';
}

export async function awaitDurability(receipt: Receipt, wish: DurabilityWish, deps: CheckDeps, signal: AbortSignal): Promise<Receipt> {
  if (receipt.copies >= wish.copies) return receipt;
  let { copies, lossesSurvived } = receipt;
  try {
    await within(signal, wish.timeoutMs, deps.clock, async (inner) => {
      const chunks = wish.bundle !== undefined ? [wish.bundle] : await chunksOf(receipt, deps, inner);
      if (chunks === undefined) return;
      for (;;) {
        const { reach, state } = chunks.length === 0 ? await lookAtTrackers(receipt, deps, inner) : await lookAtSeeders(chunks, wish, deps, inner);
        ({ copies, lossesSurvived } = reach);
        if (state === 'most' || copies >= wish.copies) return;
        await sleep(limits.durabilityPollMs, deps.clock, inner);
      }
    });
  } catch (error) {
    // Somebody removed it meanwhile, or time is up: what was reached stands.
    if (signal.aborted || !isOffshoreError(error)) throw error;
  }
  return { ...receipt, copies, lossesSurvived };
}

/** Undefined when the trackers do not name them to this user: the copies on the trackers must not be counted instead. */
async function chunksOf(receipt: Receipt, deps: CheckDeps, signal: AbortSignal): Promise<readonly ChunkRef[] | undefined> {
  const chunks: ChunkRef[] = [];
  for await (const file of filesBelow(receipt.path, deps.trackers, signal)) {
    if (file.isWithheld) return undefined;
    for await (const refs of file.chunks(signal)) chunks.push(...refs);
  }
  return chunks;
}

async function lookAtSeeders(chunks: readonly ChunkRef[], wish: DurabilityWish, deps: CheckDeps, signal: AbortSignal): Promise<Look> {
  const layout = await deps.layouts.refresh(signal);
  const survey = new SeederSurvey({ verify: 'nothing' }, deps);
  const found = await survey.find(chunks, layout, signal);
  const reaches: Reach[] = [];
  let state: Look['state'] = 'most';
  for (const chunk of chunks) {
    const storageClass = fromClassCode(chunk.classCode);
    const copies = judgeChunk(chunk, found.get(chunk.chunk) ?? [], { layout, isAway: survey.isAway }).parts.length;
    if (copies < Math.min(wish.copies, slotsHolding(storageClass, chunk.bytes))) state = 'growing';
    reaches.push(reachOf(storageClass, { bytes: chunk.bytes, copies }));
  }
  return { reach: weakest(reaches) ?? { copies: 0, lossesSurvived: 0 }, state };
}

/** A file without chunks is wherever its entry of the log was applied. */
async function lookAtTrackers(receipt: Receipt, deps: CheckDeps, signal: AbortSignal): Promise<Look> {
  const { trackers } = await deps.trackers.read('status', {}, clusterStatus, signal, 'lead');
  const voters = trackers.filter(({ seat }) => seat === 'voter');
  const copies = Math.max(receipt.copies, voters.filter(({ applied }) => (applied ?? 0) >= receipt.index).length);
  return { reach: { copies, lossesSurvived: copies - 1 }, state: copies >= voters.length ? 'most' : 'growing' };
}

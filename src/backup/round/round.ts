// One round of a backup: the state, the lists of chunks, the missing chunks, the index, and last of all the point. An
// interrupted round leaves only packs, which the next round uses.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import { fromBase64 } from '../../base/base64.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { BackupAdmin, PinnedState } from '../../client/admin/backup-admin.ts';
import { chunkListShape, type ListedChunk } from '../../model/backup.ts';
import type { SecretAnswer } from '../../protocol/access-api.ts';
import { type BackupFormat, nameAfter, serialOf } from '../store/objects.ts';
import { PackWriter } from '../store/pack-writer.ts';
import { listPointNames, type Point, readPoints, writePoint } from '../store/points.ts';
import type { Repository } from '../store/repository.ts';
import { type BlockLists, findStaleBlocks, loadBlockLists, type StaleBlocks } from './block-lists.ts';
import { checkChunkLists, type CheckedLists, type ChunkLists, storeChunkLists } from './chunk-lists.ts';
import { storeState } from './store-state.ts';

export interface RoundOptions {
  readonly repository: Repository;
  readonly cluster: BackupAdmin;
  readonly secret: SecretAnswer;
  /** A backup that has a later format keeps it. */
  readonly format: BackupFormat;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: { readonly bytesDone: number; readonly bytesTotal: number }) => void;
}

export interface RoundContext extends RoundOptions {
  readonly writer: PackWriter;
  /** The larger of two clocks' readings, because a monotonic clock stops while the machine is suspended. */
  readonly elapsedMs: () => number;
}

export interface RoundResult {
  /** `unchanged`: the previous point is still current. `unreadable`: the cluster could not supply some chunks. */
  readonly outcome: 'complete' | 'unchanged' | 'unreadable' | 'out-of-time';
  readonly point: number;
  readonly index: LogIndex;
  readonly wallMs: number;
  readonly uploadedBytes: number;
  readonly missingBytes: number;
  /** How long the state was pinned, apart from the daily listing of all chunks. */
  readonly stateMs: number;
}

export async function runBackupRound(options: RoundOptions): Promise<RoundResult> {
  const { repository, cluster, secret, clock, signal } = options;
  const [startMs, startWallMs] = [clock.monotonicMs(), clock.wallMs()];
  const elapsedMs = (): number => Math.max(clock.monotonicMs() - startMs, clock.wallMs() - startWallMs);
  const names = await listPointNames(repository, signal);
  await repository.index.refresh(signal);
  const { value: newest } = await readPoints(repository, names, signal).next();
  const format = newest?.format === 2 ? 2 : options.format;
  await using writer = new PackWriter(repository, format, signal);
  const context = { ...options, writer, elapsedMs };
  const base = newest === undefined ? undefined : await loadBase(context, newest);

  const pinnedMs = elapsedMs();
  const { state, stored } = await cluster.withState(base?.point.index, signal, async (pinned) => {
    const stale = base?.blocks && (await findStaleBlocks(context, pinned, base.blocks));
    const isCurrent = base?.isIntact && base.point.name === names[0] && stale?.extent === 'bookkeeping';
    return { state: pinned, stored: isCurrent ? undefined : await storeMetadata(context, pinned, base, stale) };
  });
  const stateMs = elapsedMs() - pinnedMs - (stored?.dailyMs ?? 0);
  const common = { index: state.index, wallMs: state.wallMs, stateMs };
  if (stored === undefined)
    return { ...common, outcome: 'unchanged', point: serialOf(base?.point.name), uploadedBytes: 0, missingBytes: 0 };

  const { blockLists, chunks, listedMs } = stored;
  const missingBytes = await copyChunks(context, chunks);
  await writer.flush();
  await repository.index.save(signal);
  if (elapsedMs() > limits.backupRetiredMs / 2)
    throw new OffshoreError(
      'timeout',
      {},
      { message: 'The round was suspended for too long, so the next round will finish it' },
    );
  // Restores also read deleted points, and must find this one newer than those.
  const { originals } = repository.target;
  repository.lastPoint ??= originals && (await listPointNames({ target: originals }, signal))[0];
  const name = nameAfter(repository, 'points', [names[0] ?? '', repository.lastPoint ?? ''].sort()[1]);
  const header = mustExist(fromBase64(state.header), 'trackers send valid base64');
  const pointBytes = await writePoint(
    repository,
    { ...common, name, format, header, secret, blockLists, chunkLists: chunks.ids, listedMs, missingBytes },
    signal,
  );
  repository.lastPoint = name;
  const outcome =
    missingBytes === 0 ? 'complete' : elapsedMs() > limits.backupRoundMsMax ? 'out-of-time' : 'unreadable';
  return { ...common, outcome, point: serialOf(name), uploadedBytes: writer.uploadedBytes + pointBytes, missingBytes };
}

/** The newest point, and how much of it the target still has. */
interface Base {
  readonly point: Point;
  readonly blocks: BlockLists | undefined;
  readonly lists: CheckedLists | undefined;
  readonly isIntact: boolean;
}

async function loadBase(context: RoundContext, point: Point): Promise<Base> {
  const blocks = await loadBlockLists(context, point);
  const lists = await checkChunkLists(context, point);
  const hasState = blocks?.every(({ isIntact }) => isIntact) === true;
  return {
    point,
    blocks,
    lists,
    isIntact: hasState && point.missingBytes === 0 && lists?.intact.length === point.chunkLists.length,
  };
}

async function storeMetadata(
  context: RoundContext,
  state: PinnedState,
  base: Base | undefined,
  stale: StaleBlocks | undefined,
): Promise<Pick<Point, 'blockLists' | 'listedMs'> & { readonly chunks: ChunkLists; readonly dailyMs: number }> {
  if (state.secretNumber !== context.secret.number)
    throw new OffshoreError('changed', {}, { message: 'The cluster secret was rotated during the round' });
  const { blockLists, isIncremental } = await storeState(context, state, stale);
  const listedMs = base?.point.listedMs ?? 0;
  const isDaily = Math.abs(state.wallMs - listedMs) >= limits.backupRelistMs;
  const previous = isIncremental && stale?.extent !== 'skipping' && !isDaily ? base?.lists : undefined;
  const startMs = context.elapsedMs();
  return {
    blockLists,
    chunks: await storeChunkLists(context, state, previous),
    listedMs: previous === undefined ? state.wallMs : listedMs,
    dailyMs: isDaily ? context.elapsedMs() - startMs : 0,
  };
}

/** Returns the size of the chunks that it could not copy. */
async function copyChunks(
  context: RoundContext,
  { unfinished, missingBytes: bytesTotal }: ChunkLists,
): Promise<number> {
  const { repository, cluster, writer, signal } = context;
  let [bytesDone, missingBytes] = [0, 0];
  if (bytesTotal > limits.backupPackBytes || !unfinished.every((id) => repository.lists.has(id))) await writer.flush();
  async function* missingChunks(): AsyncGenerator<ListedChunk, void, undefined> {
    for await (const { items } of repository.readLists(unfinished, chunkListShape, signal)) {
      if (items === undefined)
        throw new OffshoreError(
          'remote-refused',
          {},
          { message: `${repository.target.url} does not return what was just written to it` },
        );
      for (const each of items) if (!writer.has(each.chunk, 'chunk')) yield each;
    }
  }
  await forEachLimit(
    missingChunks(),
    limits.backupChunksInFlight,
    async (listed, inner) => {
      const hasTime = context.elapsedMs() <= limits.backupRoundMsMax;
      const bytes = hasTime ? await cluster.readChunk(listed, inner).catch(ignoreOffshoreError) : undefined;
      if (bytes === undefined) {
        missingBytes += listed.bytes;
        return;
      }
      await writer.add(listed.chunk, 'chunk', bytes);
      chunkBuffers.release(bytes);
      bytesDone += listed.bytes;
      context.onProgress({ bytesDone, bytesTotal });
    },
    signal,
  );
  return missingBytes;
}

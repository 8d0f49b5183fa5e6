// Has a seeder build a bundle from small files, store it everywhere and read it back, and only then proposes to
// relocate the files into it. Files that changed in the meantime stay where they are: `apply` checks the stamp and each
// file again.

import type { Clock } from '../../base/clock.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { type Layout, listsOf, readersOf } from '../../model/layout.ts';
import { formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { type BundleAnswer, bundleAnswer, type BundleRequest } from '../../protocol/seeder-api.ts';
import type { Send } from '../../protocol/send.ts';
import type { Command } from '../../storage/meta/core/command.ts';
import type { SmallFile } from '../../storage/meta/query-bundles.ts';
import { postToSeeder, chunkWriteHeaders } from './seeder-request.ts';
import { planBundle } from './core/bundle-plan.ts';
import type { LayoutMemo } from './layout-memo.ts';
import type { Proposer } from './proposer.ts';
import { readState, type TrackerRaft } from './tracker-raft.ts';

export interface BundleBuilderDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'propose'>;
  readonly layouts: LayoutMemo;
  readonly send: Send;
  readonly clock: Clock;
}

const placementErrors: readonly ErrorCodeName[] = ['too-few-copies', 'disk-full', 'timeout', 'unreachable'];

type Relocate = Extract<Command, { kind: 'relocate' }>;

export interface RelocationResult {
  readonly files: number;
  readonly bytes: number;
}

interface StampedLayout {
  readonly stamp: LogIndex;
  readonly layout: Layout;
}

export class BundleBuilder {
  readonly #deps: BundleBuilderDeps;

  constructor(deps: BundleBuilderDeps) {
    this.#deps = deps;
  }

  /**
   * Moves as many of the files, all of one class, as fit in one chunk. Throws the seeder's error if it cannot build the
   * bundle.
   */
  async move(files: readonly SmallFile[], signal: AbortSignal): Promise<RelocationResult> {
    const [first] = files;
    if (first === undefined) return { files: 0, bytes: 0 };
    const { classCode } = first;
    const { raft, layouts, proposer } = this.#deps;
    const plan = planBundle(files);
    const { value: placement } = await readState(
      raft,
      signal,
      async (queries): Promise<StampedLayout> => ({
        stamp: await queries.index(),
        layout: await layouts.read(queries),
      }),
    );
    const storageClass = formatStorageClass(fromClassCode(classCode));
    const bundle = await this.#build(
      { from: storageClass, to: storageClass, chunks: plan.chunks },
      first,
      placement,
      signal,
    );
    if (bundle.bytes !== plan.bytes)
      throw new OffshoreError('bad-answer', { chunk: bundle.chunk, bytes: bundle.bytes });
    const relocated = plan.files.map(({ file, offset }) => ({ content: file.content, from: file.page, offset }));
    const command: Relocate = {
      kind: 'relocate',
      classCode,
      bundle: { chunk: bundle.chunk, bytes: bundle.bytes },
      stamp: placement.stamp,
      files: relocated,
    };
    const { results } = await proposer.propose([command], signal, 'frees');
    return {
      files: results.reduce((sum, result) => sum + (result.kind === 'counted' ? result.accepted : 0), 0),
      bytes: bundle.bytes,
    };
  }

  /** If a seeder of the partition is down, full or hung, falls back to the number of copies that an upload needs. */
  async #build(
    request: BundleRequest,
    file: SmallFile,
    placement: StampedLayout,
    signal: AbortSignal,
  ): Promise<BundleAnswer> {
    try {
      return await this.#requestBundle(request, file, placement, 'everywhere', signal);
    } catch (error) {
      if (!isOffshoreError(error) || !placementErrors.includes(error.code) || signal.aborted) throw error;
      return this.#requestBundle(request, file, placement, undefined, signal);
    }
  }

  /** Tries the seeders that hold the first file, one after another. */
  async #requestBundle(
    request: BundleRequest,
    file: SmallFile,
    { stamp, layout }: StampedLayout,
    reach: 'everywhere' | undefined,
    signal: AbortSignal,
  ): Promise<BundleAnswer> {
    const seederRequest = {
      route: 'bundle',
      body: request,
      timeoutMs: limits.requestTimeoutMs,
      headers: chunkWriteHeaders({ layout: layout.version, stamp, reach }),
    } as const;
    let failure = new OffshoreError('too-few-copies', { chunk: file.chunk.chunk });
    const seeders = readersOf(layout, listsOf(layout, file.classCode, file.chunk.chunk));
    for (const seeder of seeders.filter(({ state }) => state === 'up')) {
      try {
        return mustParse(await postToSeeder(seeder, seederRequest, this.#deps, signal), bundleAnswer, seeder.name);
      } catch (error) {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        // The next coordinator would wait for the same hung seeder.
        if (reach === 'everywhere' && error.code === 'timeout') throw error;
        failure = error;
      }
    }
    throw failure;
  }
}

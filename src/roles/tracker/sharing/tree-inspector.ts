// Runs a batch that moves a tree across a boundary. Apply cannot list a tree, so it rolls the batch back and asks the
// leader whether the tree is all the user's own, or for a copy of it (docs/decisions/0308). Clients notice only a delay.

import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { joinPath } from '../../../base/fs-path.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { buildTree } from '../../../client/history/tree-copy.ts';
import { requesterName } from '../../../model/access.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import type { Operation, Outcome } from '../../../model/operation.ts';
import { entriesOf, isOwnTree } from '../../../storage/meta/access/tree-listings.ts';
import { lastPathOf } from '../../../storage/meta/core/access/directory-identity.ts';
import type { BatchCommand, CommandResult } from '../../../storage/meta/core/command.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import { sharedInsideHint, unreadableHint } from '../../../storage/meta/core/sharing/crossing.ts';
import {
  grantTable,
  type TreeFinding,
  type TreeInspection,
  type TreeQuestion,
} from '../../../storage/meta/core/sharing/records.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { Committed, Proposer } from '../proposer.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import { retryHereError } from '../tree-recalls.ts';
import { TreeJobs } from './tree-jobs.ts';

export interface TreeWorkDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine' | 'status'>;
  readonly proposer: Pick<Proposer, 'one'>;
  readonly clock: Clock;
}

interface Inquiry {
  readonly top: Ino;
  readonly question: TreeQuestion;
  /** The entry from which on the tree's changes are recorded. */
  readonly index: LogIndex;
  readonly uid: number;
}

const busyHint = 'The folder keeps changing, so nothing was done. Try again when no program is writing in it.';

/** The error with which apply asks for inspections. */
export function needsInspection(error: unknown): error is OffshoreError {
  return isOffshoreError(error, 'busy') && Array.isArray(error.details['uninspected']);
}

export class TreeInspector {
  readonly #deps: TreeWorkDeps;
  readonly #jobs: TreeJobs<TreeInspection>;

  constructor(deps: TreeWorkDeps) {
    this.#deps = deps;
    this.#jobs = new TreeJobs(deps.clock);
  }

  /** Proposes the batch again, with the same sequence numbers, until it has the inspections that it needs. */
  async change(
    batch: BatchCommand,
    propose: (batch: BatchCommand) => Promise<Committed<CommandResult>>,
    signal: AbortSignal,
  ): Promise<Committed<CommandResult>> {
    const { clock, raft } = this.#deps;
    const deadlineMs = clock.monotonicMs() + limits.leaseChangeWaitMs;
    const known = new Map<Ino, { readonly key: string; readonly inspection: TreeInspection; readonly tries: number }>();
    for (;;) {
      try {
        const inspections = [...known.values()].map(({ inspection }) => inspection);
        const committed = await propose(known.size === 0 ? batch : { ...batch, inspections });
        for (const { key } of known.values()) this.#jobs.forget(key);
        return committed;
      } catch (error) {
        if (!needsInspection(error)) throw error;
        for (const inquiry of inquiriesOf(error)) {
          const { top, question } = inquiry;
          const key = `${batch.by && requesterName(batch.by)} ${inquiry.uid} ${top} ${question}`;
          const tries = (known.get(top)?.tries ?? 0) + 1;
          if (tries > 1) this.#jobs.forget(key);
          const work = async (inner: AbortSignal): Promise<TreeInspection> => ({
            top,
            index: inquiry.index,
            finding:
              tries > limits.inspectionsPerTreeMax
                ? refused('busy', '', busyHint)
                : await this.#inspect(batch, inquiry, inner).catch(toFinding),
          });
          const waitMs = deadlineMs - clock.monotonicMs();
          const inspection = await this.#jobs.result({ user: batch.user, key }, work, { waitMs, signal });
          if (inspection === undefined)
            throw retryHereError(
              raft,
              'The folder is still being prepared for the move. Repeat the command to continue',
            );
          known.set(top, { key, inspection, tries });
        }
      }
    }
  }

  async #inspect(batch: BatchCommand, { top, question, uid }: Inquiry, signal: AbortSignal): Promise<TreeFinding> {
    const read = <T>(query: (view: PinnedView) => Promise<T>): Promise<T> => readPinned(this.#deps, query);
    if (question !== 'copy' && (await read((view) => isOwnTree(view, { top, uid, purpose: 'move' }))))
      return { kind: 'own' };
    if (question === 'is-own') return { kind: 'mixed' };
    const { node, path } = await read(async (view) => {
      if (view.get(inodeTable, top) === undefined) throw new OffshoreError('changed');
      return { node: describe(view, top), path: lastPathOf(view, top) ?? '/' };
    });
    if ((node.treeInodes ?? 0) > limits.boundaryCopyNodesMax) {
      const hint = `This move must copy the folder, which cannot have more than ${limits.boundaryCopyNodesMax} entries. Use cp -r and rm -r.`;
      return refused('too-many', path, hint);
    }
    const directories = new Map([[path, top]]);
    async function* list(at: string): AsyncGenerator<DirectoryEntry, void, undefined> {
      yield* await read(async (view) => {
        const directory = directories.get(at) ?? top;
        if ((view.get(grantTable, directory)?.grants.length ?? 0) > 0)
          throw new OffshoreError('permission-denied', { path, hint: sharedInsideHint });
        const entries: DirectoryEntry[] = [];
        for await (const entry of entriesOf(view, directory)) {
          if (entry.node.kind === 'directory') directories.set(joinPath(at, entry.name), entry.node.ino);
          entries.push(entry);
        }
        return entries;
      });
    }
    // A version that has been replaced since it was listed makes the whole copy outdated.
    const stat = async (at: string) => (at === path ? node : Promise.reject(new OffshoreError('changed')));
    const run = (operations: readonly Operation[]) => runAs(batch, operations, this.#deps, signal);
    const files = { stat, list, formatLevel: async () => 6 };
    return { kind: 'copied', copy: (await buildTree(path, { files, run }, { signal, times: 'kept' })).ino };
  }
}

export function readPinned<T>({ raft }: TreeWorkDeps, query: (view: PinnedView) => Promise<T>): Promise<T> {
  return readLocal(raft, (queries) => queries.pinned(query));
}

/** Without a session, because the leader does not repeat them. */
export async function runAs(
  { session: _session, ...batch }: Omit<BatchCommand, 'operations'>,
  operations: readonly Operation[],
  { proposer }: TreeWorkDeps,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const { results } = await proposer.one({ ...batch, operations }, signal);
  return results.kind === 'batch' ? results.outcomes : [];
}

function inquiriesOf({ details }: OffshoreError): readonly Inquiry[] {
  return (details['uninspected'] as readonly string[]).map((each) => {
    const [top, question] = each.split(' ');
    const [index, uid] = [Number(details['index']) as LogIndex, Number(details['uid'])];
    return { top: Number(top) as Ino, question: question as TreeQuestion, index, uid };
  });
}

/** A tree that changed under the copy gets a finding that answers no question about a copy, so apply asks again. */
function toFinding(error: unknown): TreeFinding {
  if (isOffshoreError(error, 'changed') || isOffshoreError(error, 'pruned')) return { kind: 'mixed' };
  if (!isOffshoreError(error, 'permission-denied')) throw error;
  return refused(
    'permission-denied',
    String(error.details['path'] ?? ''),
    String(error.details['hint'] ?? unreadableHint),
  );
}

function refused(code: Extract<TreeFinding, { kind: 'refused' }>['code'], path: string, hint: string): TreeFinding {
  return { kind: 'refused', code, path, hint };
}

// Port: what the trackers remember about changes, and how an operation is taken back; and the cluster's implementation. A big operation takes several
// batches: whoever is interrupted asks again, and what is done already is left alone.

import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { systemPath } from '../../model/console.ts';
import { type LoggedChange, type PathVersion, type RemovedNode, type Snapshot, type UndoConflict, undoConflict, type UndoPlan, type UndoTarget } from '../../model/history.ts';
import type { ChangeName } from '../../model/node-info.ts';
import type { GroupedOperation, Operation, Outcome } from '../../model/operation.ts';
import type { HistoryLoss, Retention } from '../../model/retention.ts';
import type { When } from '../../model/when.ts';
import { logAnswer, momentAnswer, removedAnswer, restoreAnswer, snapshotsAnswer, undoAnswer, versionsAnswer } from '../../protocol/history-api.ts';
import { retentionsAnswer } from '../../protocol/namespace-api.ts';
import type { RemoteFiles } from '../remote-files.ts';
import type { ClusterLevel } from '../wire/cluster-level.ts';
import type { Query, TrackerClient } from '../../rpc/tracker-client.ts';
import { runInTransactions } from './run-in-transactions.ts';
import { type BuiltTree, buildTree, type TreeCopyOptions } from './tree-copy.ts';

export interface LogFilter {
  /** What was done to the path, to what is below it, and to what it is in. */
  readonly path?: string;
  readonly operation?: string;
  readonly each: 'operation' | 'change';
}

export interface UndoOptions {
  readonly signal: AbortSignal;
  /** `overrule`: what somebody did since must give way. It can be taken back itself. */
  readonly conflicts: 'refuse' | 'overrule';
  readonly operationId?: string;
  readonly onProgress?: (done: number) => Promise<void>;
}

/**
 * `refused`: the first changes that something was in the way of; after such a batch nothing more is tried, unless it was to be overruled. From format level 2 on an
 * operation of up to `togetherOperationsMax` changes is taken back whole or not at all.
 */
export interface UndoResult {
  readonly taken: number;
  readonly refused: readonly UndoConflict[];
}

export interface CopyOptions extends TreeCopyOptions {
  readonly replace: 'allowed' | 'never';
  readonly operationId?: string;
}

export interface FileHistory {
  /** Newest first. */
  log(filter: LogFilter, signal: AbortSignal): AsyncIterable<LoggedChange>;
  /** Newest first. The directory is the one that has the name now. */
  versions(path: string, signal: AbortSignal): AsyncIterable<PathVersion>;
  /** What was removed and can come back, newest first. */
  removed(signal: AbortSignal): AsyncIterable<RemovedNode>;
  /** The index of the log that a moment is. */
  indexOf(when: When, signal: AbortSignal): Promise<LogIndex>;
  /** In order of the moments that they show. */
  snapshots(signal: AbortSignal): Promise<readonly Snapshot[]>;
  /**
   * Puts a copy of what was at a path in a place, with everything in it; what is there is removed whole. No byte travels, and all of it comes to light at
   * once. Missing directories above are made. At its own path the copy keeps the owners.
   */
  copy(source: { readonly path: string; readonly when: When }, target: string, options: CopyOptions): Promise<{ readonly nodes: number }>;
  /** Makes all changes or none (`run-in-transactions.ts`), and throws the first refusal. */
  runWhole(operations: readonly GroupedOperation[], options: { readonly signal: AbortSignal; readonly operationId?: string }): Promise<void>;
  /** What would expire if the directory had this rule, or none. Undefined if it would keep no less, and for users, who cannot shorten it. */
  lossOf(path: string, retention: Retention | undefined, signal: AbortSignal): Promise<HistoryLoss | undefined>;
  plan(target: UndoTarget, signal: AbortSignal): Promise<UndoPlan>;
  undo(plan: Pick<UndoPlan, 'operation'>, options: UndoOptions): Promise<UndoResult>;
}

export class ClusterHistory implements FileHistory {
  readonly #trackers: TrackerClient;
  readonly #files: Pick<RemoteFiles, 'run' | 'asOf' | 'list'>;
  readonly #level: Pick<ClusterLevel, 'reaches'>;

  constructor(deps: { readonly trackers: TrackerClient; readonly files: Pick<RemoteFiles, 'run' | 'asOf' | 'list'>; readonly level: Pick<ClusterLevel, 'reaches'> }) {
    this.#trackers = deps.trackers;
    this.#level = deps.level;
    this.#files = deps.files;
  }

  async *log(filter: LogFilter, signal: AbortSignal): AsyncGenerator<LoggedChange, void, undefined> {
    const seen = new Set<string>();
    for await (const { changes } of this.#pages(filter, signal)) {
      for (const change of changes) {
        // Operations that went on at the same time may come again on a later page.
        if (filter.each === 'operation' && seen.has(change.operation)) continue;
        seen.add(change.operation);
        yield change;
      }
    }
  }

  async *versions(path: string, signal: AbortSignal): AsyncGenerator<PathVersion, void, undefined> {
    let before: number | undefined;
    do {
      const page = await this.#trackers.read('versions', { path, before, limit: limits.listPageDefault }, versionsAnswer, signal);
      yield* page.versions;
      before = page.next;
    } while (before !== undefined);
  }

  async *removed(signal: AbortSignal): AsyncGenerator<RemovedNode, void, undefined> {
    let before: string | undefined;
    do {
      const page = await this.#trackers.read('removed', { before, limit: limits.listPageDefault }, removedAnswer, signal);
      yield* page.nodes;
      before = page.next;
    } while (before !== undefined);
  }

  async indexOf(when: When, signal: AbortSignal): Promise<LogIndex> {
    return (await this.#trackers.read('moment', momentQuery(when), momentAnswer, signal)).at;
  }

  async snapshots(signal: AbortSignal): Promise<readonly Snapshot[]> {
    return (await this.#trackers.read('snapshots', {}, snapshotsAnswer, signal)).snapshots;
  }

  async copy(source: { readonly path: string; readonly when: When }, target: string, options: CopyOptions): Promise<{ readonly nodes: number }> {
    const files = await this.#files.asOf(source.when, options.signal);
    return this.#copyFrom(files, source, target, options).finally(() => files.close());
  }

  /** Undefined if the client must build an ordinary copy: without a key, and below format level 6. */
  async #restoredTree({ path, when }: { readonly path: string; readonly when: When }, options: CopyOptions): Promise<BuiltTree | undefined> {
    const { signal, onProgress } = options;
    if (!await this.#level.reaches(6, signal)) return undefined;
    const request = { path, at: await this.indexOf(when, signal) };
    for (;;) {
      const { state, ino, nodes } = await this.#trackers.ask('restore', request, restoreAnswer, signal);
      if (state !== 'building') return ino === undefined ? undefined : { ino, nodes };
      await onProgress?.(nodes);
    }
  }

  async #copyFrom(files: RemoteFiles, source: { readonly path: string; readonly when: When }, target: string, options: CopyOptions): Promise<{ readonly nodes: number }> {
    const { signal, operationId, replace } = options;
    const run = (operations: readonly Operation[]): Promise<readonly Outcome[]> => this.#files.run(operations, { signal, ...(operationId === undefined ? {} : { operationId }) });
    const parent = target.slice(0, target.lastIndexOf('/'));
    const operations: GroupedOperation[] = parent === '' ? [] : [{ kind: 'make-directory', path: parent, mode: 0o755, parents: 'make' }];
    let nodes = 0;
    const place = async (path: string, to: string): Promise<void> => {
      const built = (path === to ? await this.#restoredTree({ ...source, path }, options) : undefined) ?? await buildTree(path, { files, run }, options);
      operations.push({ kind: 'attach', ino: built.ino, path: to, replace });
      nodes += built.nodes;
    };
    if (target === '/') {
      // The root itself stays: what is in it is exchanged.
      // Unfinished uploads and thumbnails have no past.
      const names = new Set([systemPath.slice(1)]);
      for await (const { name } of files.list(source.path, signal)) {
        if (names.has(name)) continue;
        names.add(name);
        await place(joinPath(source.path, name), `/${name}`);
      }
      for await (const { name } of this.#files.list('/', signal)) if (!names.has(name)) operations.push({ kind: 'remove', path: `/${name}`, what: 'tree' });
    } else {
      await place(source.path, target);
    }
    await this.runWhole(operations, options);
    return { nodes };
  }

  async runWhole(operations: readonly GroupedOperation[], { signal, operationId }: { readonly signal: AbortSignal; readonly operationId?: string }): Promise<void> {
    const options = { signal, ...(operationId === undefined ? {} : { operationId }) };
    const groupMax = operations.length > 1 && await this.#level.reaches(2, signal) ? limits.togetherOperationsMax : 1;
    await runInTransactions(operations, groupMax, (group) => this.#files.run(group, options));
  }

  async lossOf(path: string, retention: Retention | undefined, signal: AbortSignal): Promise<HistoryLoss | undefined> {
    return (await this.#trackers.read('retentions', { path, plan: 'yes', ...retention }, retentionsAnswer, signal)).expires;
  }

  async plan(target: UndoTarget, signal: AbortSignal): Promise<UndoPlan> {
    const query = target.kind === 'last' ? {} : target.kind === 'index' ? { index: target.index } : { operation: target.operation };
    return (await this.#trackers.read('undo', query, undoAnswer, signal)).plan;
  }

  async undo({ operation }: Pick<UndoPlan, 'operation'>, { signal, conflicts, operationId, onProgress }: UndoOptions): Promise<UndoResult> {
    let taken = 0;
    const refused: UndoConflict[] = [];
    const options = { signal, ...(operationId === undefined ? {} : { operationId }) };
    for await (const { changes: page, isAll } of this.#pages({ operation, each: 'change' }, signal)) {
      const operations = page.map(({ index, position }) => ({ kind: 'take-back', change: { index, position }, conflicts }) as const);
      if (isAll && conflicts === 'refuse' && operations.length <= limits.togetherOperationsMax && await this.#level.reaches(2, signal)) {
        const [outcome] = await this.#files.run([{ kind: 'together', operations }], options);
        const stuck = outcome?.ok === false ? page[Number(outcome.details['refused'] ?? 0)] : undefined;
        if (stuck !== undefined) return { taken: 0, refused: toConflict(stuck, outcome) };
        await onProgress?.(page.length);
        return { taken: page.length, refused: [] };
      }
      const outcomes = await this.#files.run(operations, options);
      taken += outcomes.filter(({ ok }) => ok).length;
      refused.push(...page.flatMap((change, i) => toConflict(change, outcomes[i])).slice(0, limits.undoShownMax - refused.length));
      await onProgress?.(taken);
      if (refused.length > 0 && conflicts === 'refuse') break;
    }
    return { taken, refused };
  }

  /** `isAll`: there is no other page. */
  async *#pages(filter: LogFilter, signal: AbortSignal): AsyncGenerator<{ readonly changes: readonly LoggedChange[]; readonly isAll: boolean }, void, undefined> {
    let next: ChangeName | undefined;
    do {
      const before = next === undefined ? undefined : `${next.index}.${next.position}`;
      const page = await this.#trackers.read('log', { ...filter, before, limit: limits.listPageDefault }, logAnswer, signal);
      if (page.changes.length > 0) yield { changes: page.changes, isAll: next === undefined && page.next === undefined };
      next = page.next;
    } while (next !== undefined);
  }
}

/** A moment as `GET /v1/moment` takes it. */
function momentQuery(when: When): Query {
  switch (when.kind) {
    case 'now': return {};
    case 'index': return { index: when.index };
    case 'time': return { time: Math.max(0, when.wallMs) };
    case 'snapshot': return { snapshot: when.name };
    default: return when satisfies never;
  }
}

function toConflict(change: LoggedChange, outcome: Outcome | undefined): readonly UndoConflict[] {
  if (outcome === undefined) throw new OffshoreError('bad-answer', {});
  return outcome.ok ? [] : [undoConflict(change, outcome)];
}

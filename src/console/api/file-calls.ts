// The API calls for files: listing, search, changes and history.

import * as v from 'valibot';
import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { spaceAt } from '../../client/admin/usable-space.ts';
import { partsOf, removedTrees } from '../../client/history/removed-trees.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { whenNamed } from '../../gateway/when-named.ts';
import { isExtraFile, systemPath } from '../../model/console.ts';
import type { FindTest } from '../../model/find-test.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { GroupedOperation, Operation, OperationId } from '../../model/operation.ts';
import { permits } from '../../model/permission.ts';
import { nameTests } from '../core/search-words.ts';
import { type Caller, count, drawnId, firstOf, lines, type Me, moment, name, names, one, path, text } from './call.ts';

export interface Entry {
  readonly name: string;
  readonly kind: NodeInfo['kind'];
  readonly bytes: number;
  readonly mtimeMs: number;
  /** Set for a folder that the user may read. */
  readonly children?: number | undefined;
  /** Set for a file that the user may read. */
  readonly content?: string | undefined;
  readonly mayWrite: boolean;
  readonly isOwn: boolean;
}

/** `done`: the number of paths that the operation changed. `problem`: the reason for the first failure. */
export interface Changed {
  readonly operation: string;
  readonly done: number;
  readonly problem?: string | undefined;
}

export const fileCalls = {
  stat: one('user', { path, at: moment }, async (ask, { filesAt, me, signal }) =>
    toEntry(baseName(ask.path), await (await filesAt(ask.at)).stat(ask.path, 'final-symlink', signal), me),
  ),

  list: lines(
    'user',
    {
      path,
      at: moment,
      after: v.optional(text),
      prefix: v.optional(text),
      limit: v.pipe(count, v.maxValue(limits.consoleNamesMax + 1)),
    },
    async function* list(ask, { filesAt, me, signal }) {
      const files = await filesAt(ask.at);
      for await (const entry of firstOf(files.list(ask.path, signal, ask.prefix, undefined, ask.after), ask.limit))
        yield toEntry(entry.name, entry.node, me);
    },
  ),

  /** The entries that exist among these names, and the users who hold edit locks in the folder. */
  existing: one('user', { folder: path, names }, async (ask, { files, me, signal }) => {
    const [folder, entries] = [await statIfThere(files, ask.folder, 'final-symlink', signal), [] as Entry[]];
    if (folder === undefined) return { entries, editors: [] };
    const look = async (each: string): Promise<void> => {
      const node = await statIfThere(files, joinPath(ask.folder, each), 'final-symlink', signal);
      if (node !== undefined) entries.push(toEntry(each, node, me));
    };
    const wanted = new Set(ask.names);
    if ((folder.children ?? Number.POSITIVE_INFINITY) > 20 * wanted.size)
      await mapLimit(wanted, limits.s3LooksAtOnce, look, signal);
    else
      for await (const entry of files.list(ask.folder, signal))
        if (wanted.has(entry.name)) entries.push(toEntry(entry.name, entry.node, me));
    const locks = entries.length === 0 ? [] : await files.locks.editLocks(ask.folder, signal);
    return {
      entries,
      editors: locks.filter(({ leftMs }) => leftMs > 0).map((lock) => ({ path: lock.path, user: lock.user })),
    };
  }),

  room: one('user', { path }, (ask, { files, signal }) => spaceAt(files, ask.path, signal)),

  search: lines(
    'user',
    { path, words: text, endings: v.pipe(v.array(name), v.maxLength(30)), bytesMin: count, sinceMs: count },
    async function* search(ask, { files, me, signal }) {
      const tests: FindTest[] = [{ kind: 'always' }, ...nameTests(ask.words, ask.endings)];
      if (ask.bytesMin > 0) tests.push({ kind: 'size', compare: 'more', units: ask.bytesMin, unitBytes: 1 });
      if (ask.sinceMs > 0) tests.push({ kind: 'newer', mtimeMs: ask.sinceMs });
      for await (const { below, node } of firstOf(
        files.find(ask.path, { test: { kind: 'and', tests }, shownAs: ask.path, minDepth: 1 }, signal),
        limits.consoleRowsMax,
        (each) => isShown(joinPath(ask.path, each.below)),
      )) {
        const found = joinPath(ask.path, below);
        yield { ...toEntry(baseName(found), node, me), path: found };
      }
    },
  ),

  makeFolder: one('user', { folder: path, name }, (ask, caller) =>
    change(caller, [
      {
        kind: 'make-directory',
        path: joinPath(ask.folder, ask.name),
        mode: 0o755,
        inherit: 'group',
        parents: 'must-exist',
      },
    ]),
  ),
  rename: one('user', { folder: path, from: name, name }, (ask, caller) =>
    change(caller, [
      { kind: 'rename', from: joinPath(ask.folder, ask.from), to: joinPath(ask.folder, ask.name), replace: 'never' },
    ]),
  ),
  move: one('user', { folder: path, names, to: path }, (ask, caller) =>
    change(
      caller,
      ask.names.map((each) => ({
        kind: 'rename',
        from: joinPath(ask.folder, each),
        to: joinPath(ask.to, each),
        replace: 'never',
      })),
    ),
  ),
  remove: one('user', { folder: path, names }, (ask, caller) =>
    change(
      caller,
      ask.names.map((each) => ({ kind: 'remove', path: joinPath(ask.folder, each), what: 'tree' })),
    ),
  ),

  /** Copies current files, or restores them from history. No data is transferred. */
  copy: one(
    'user',
    { pairs: v.pipe(v.array(v.tuple([path, path])), v.maxLength(limits.consoleNamesMax)), at: moment },
    async ({ pairs, at }, { files, signal, operationId }): Promise<Changed> => {
      const when = at === undefined ? ({ kind: 'now' } as const) : whenNamed(at);
      const options = { signal, operationId, times: 'kept', replace: at === undefined ? 'never' : 'allowed' } as const;
      let done = 0;
      for (const [from, to] of pairs) {
        try {
          await files.history.copy({ path: from, when }, to, options);
        } catch (error) {
          // The earlier copies remain, so the page must report them and offer Undo.
          if (done === 0 || !isOffshoreError(error)) throw error;
          return { operation: operationId, done, problem: `${baseName(to)}: ${error.message}` };
        }
        done += 1;
      }
      return { operation: operationId, done };
    },
  ),

  undo: one('user', { operation: drawnId }, async ({ operation }, { files, signal, operationId }): Promise<Changed> => {
    const {
      taken,
      refused: [first],
    } = await files.history.undo({ operation: operation as OperationId }, { signal, operationId, conflicts: 'refuse' });
    return {
      operation: operationId,
      done: taken,
      problem:
        first === undefined
          ? taken === 0
            ? 'The operation made no changes, or is no longer in the history'
            : undefined
          : `${baseName(first.path)}: ${first.reason}`,
    };
  }),

  /** Newest first, one line for each operation. */
  log: lines('user', { path }, (ask, { files, signal }) =>
    firstOf(
      files.history.log({ path: ask.path, each: 'operation' }, signal),
      limits.consoleRowsMax,
      ({ paths }) => paths.length === 0 || paths.some(isShown),
    ),
  ),

  moment: one('user', { at: text }, (ask, { files, signal }) => files.history.indexOf(whenNamed(ask.at), signal)),
  past: one('user', { path }, async (ask, { files, signal }) => {
    const { usual, rules } = await files.retentions(ask.path, signal);
    return {
      keptMs: rules.find(({ retention }) => retention.ageMs !== undefined)?.retention.ageMs ?? usual.ageMs,
      snapshots: await files.history.snapshots(signal),
    };
  }),

  /** Consecutive versions with identical content are one line: Explorer creates three for each save. */
  versions: lines('user', { path }, async function* versions(ask, { files, me, signal }) {
    const users = new Map<number, string>();
    for await (const { index, user } of firstOf(
      files.history.log({ path: ask.path, each: 'change' }, signal),
      limits.consoleRowsMax,
    ))
      users.set(index, user);
    let last: string | undefined;
    for await (const { index, node } of firstOf(files.history.versions(ask.path, signal), limits.consoleRowsMax)) {
      if (node.contentId !== last) yield { ...toEntry(baseName(ask.path), node, me), index, user: users.get(index) };
      last = node.contentId;
    }
  }),

  /**
   * The seeders that hold the first chunks of a file. Empty if the user's reads of a small file go through the
   * trackers.
   */
  disks: one('user', { path }, async (ask, { files, signal }) => {
    const seeders = new Set<string>();
    for await (const place of firstOf(files.places(ask.path, signal), 64))
      for (const each of place.seeders) seeders.add(each);
    return [...seeders].sort();
  }),

  trash: lines('user', {}, (_, { files, signal }) =>
    firstOf(removedTrees(files.history.removed(signal)), limits.consoleRowsMax, (node) => isShown(node.path)),
  ),

  putBack: one('user', { ino: count, to: path }, async (ask, caller) => {
    const {
      files: { history },
      signal,
    } = caller;
    for await (const node of history.removed(signal)) {
      if (node.ino !== (ask.ino as Ino)) continue;
      const parts = (await partsOf(node, history, signal)).map(
        ({ ino, below }) => ({ kind: 'attach', ino, path: ask.to + below, replace: 'never' }) as const,
      );
      const folder: GroupedOperation = {
        kind: 'make-directory',
        path: ask.to.slice(0, Math.max(1, ask.to.lastIndexOf('/'))),
        mode: 0o755,
        inherit: 'group',
        parents: 'make',
      };
      if ((await statIfThere(caller.files, ask.to, 'never', signal)) !== undefined) throw new OffshoreError('exists');
      // The folder is created in the same transaction as the entries that are restored into it.
      const size = limits.togetherOperationsMax - 1;
      const first = await change(caller, [{ kind: 'together', operations: [folder, ...parts.slice(0, size)] }]);
      if (parts.length <= size) return first;
      const [failure] = await failuresOf(caller, parts.slice(size));
      return { ...first, problem: failure && problemText(failure) };
    }
    throw new OffshoreError('pruned');
  }),
};

export function toEntry(own: string, node: NodeInfo, me: Me): Entry {
  const { kind, mtimeMs, children, contentId: content } = node;
  return {
    name: own,
    kind,
    bytes: node.treeBytes ?? node.bytes,
    mtimeMs,
    children,
    content,
    mayWrite: permits(me, node, 'w'),
    isOwn: node.uid === me.uid,
  };
}

function isShown(shown: string): boolean {
  return !`${shown}/`.startsWith(`${systemPath}/`) && !isExtraFile(baseName(shown));
}

async function change(caller: Caller, operations: readonly Operation[]): Promise<Changed> {
  const failures = await failuresOf(caller, operations);
  const [first] = failures;
  if (first !== undefined && failures.length === operations.length) throw first;
  return {
    operation: caller.operationId,
    done: operations.length - failures.length,
    problem: first && problemText(first),
  };
}

async function failuresOf(
  { files, signal, operationId }: Caller,
  operations: readonly Operation[],
): Promise<readonly OffshoreError[]> {
  const outcomes = await files.run(operations, { signal, operationId });
  return outcomes.flatMap((outcome) => (outcome.ok ? [] : [new OffshoreError(outcome.code, outcome.details)]));
}

function problemText({ details, message }: OffshoreError): string {
  return `${baseName(String(details['path'] ?? ''))}: ${message}`;
}

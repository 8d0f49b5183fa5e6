// The API calls for files: listing, search, changes and history.

import * as v from 'valibot';
import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { spaceAt } from '../../client/admin/usable-space.ts';
import { removedPartsOf, removedTrees } from '../../client/history/removed-trees.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { parsePointInTime } from '../../gateway/point-in-time.ts';
import { isOsMetadataFile, systemPath } from '../../model/console.ts';
import type { FindTest } from '../../model/find-test.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { GroupedOperation, Operation, OperationId } from '../../model/operation.ts';
import { permits } from '../../model/permission.ts';
import { nameTests } from '../core/search-words.ts';
import {
  type ConsoleCallContext,
  count,
  hexId,
  takeFirst,
  streamingCall,
  type CurrentUser,
  moment,
  name,
  names,
  unaryCall,
  path,
  text,
} from './call.ts';
import { newFolderMode } from './root-privacy.ts';

export interface FolderEntry {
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
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** `done`: the number of paths that the operation changed. `problem`: the reason for the first failure. */
export interface FileChangeResult {
  readonly operation: string;
  readonly done: number;
  readonly problem?: string | undefined;
}

export const fileCalls = {
  stat: unaryCall('user', { path, at: moment }, async (params, { filesAt, me, signal }) =>
    toEntry(baseName(params.path), await (await filesAt(params.at)).stat(params.path, 'final-symlink', signal), me),
  ),

  list: streamingCall(
    'user',
    {
      path,
      at: moment,
      after: v.optional(text),
      prefix: v.optional(text),
      limit: v.pipe(count, v.maxValue(limits.consoleNamesMax + 1)),
    },
    async function* list(params, { filesAt, me, signal }) {
      const files = await filesAt(params.at);
      for await (const entry of takeFirst(
        files.list(params.path, signal, params.prefix, undefined, params.after),
        params.limit,
      ))
        yield toEntry(entry.name, entry.node, me);
    },
  ),

  /** The entries that exist among these names, and the users who hold edit locks in the folder. */
  existing: unaryCall('user', { folder: path, names }, async (params, { files, me, signal }) => {
    const [folder, entries] = [await statIfThere(files, params.folder, 'final-symlink', signal), [] as FolderEntry[]];
    if (folder === undefined) return { entries, editors: [] };
    const lookUp = async (each: string): Promise<void> => {
      const node = await statIfThere(files, joinPath(params.folder, each), 'final-symlink', signal);
      if (node !== undefined) entries.push(toEntry(each, node, me));
    };
    const requestedNames = new Set(params.names);
    if ((folder.children ?? Number.POSITIVE_INFINITY) > 20 * requestedNames.size)
      await mapLimit(requestedNames, limits.s3LookupConcurrency, lookUp, signal);
    else
      for await (const entry of files.list(params.folder, signal))
        if (requestedNames.has(entry.name)) entries.push(toEntry(entry.name, entry.node, me));
    const locks = entries.length === 0 ? [] : await files.locks.editLocks(params.folder, signal);
    return {
      entries,
      editors: locks.filter(({ leftMs }) => leftMs > 0).map((lock) => ({ path: lock.path, user: lock.user })),
    };
  }),

  room: unaryCall('user', { path }, (params, { files, signal }) => spaceAt(files, params.path, signal)),

  search: streamingCall(
    'user',
    { path, words: text, endings: v.pipe(v.array(name), v.maxLength(30)), bytesMin: count, sinceMs: count },
    async function* search(params, { files, me, signal }) {
      const tests: FindTest[] = [{ kind: 'always' }, ...nameTests(params.words, params.endings)];
      if (params.bytesMin > 0) tests.push({ kind: 'size', compare: 'more', units: params.bytesMin, unitBytes: 1 });
      if (params.sinceMs > 0) tests.push({ kind: 'newer', mtimeMs: params.sinceMs });
      for await (const { below, node } of takeFirst(
        files.find(params.path, { test: { kind: 'and', tests }, shownAs: params.path, minDepth: 1 }, signal),
        limits.consoleRowsMax,
        (each) => isVisible(joinPath(params.path, each.below)),
      )) {
        const found = joinPath(params.path, below);
        yield { ...toEntry(baseName(found), node, me), path: found };
      }
    },
  ),

  /** A team folder is closed to everyone who has no grant. */
  makeFolder: unaryCall('user', { folder: path, name, isTeamFolder: v.optional(v.boolean()) }, (params, context) =>
    applyOperations(context, [
      {
        kind: 'make-directory',
        path: joinPath(params.folder, params.name),
        ...(params.isTeamFolder
          ? { mode: 0o700 }
          : { mode: newFolderMode(context.me, joinPath(params.folder, params.name)), inherit: 'group' }),
        parents: 'must-exist',
      },
    ]),
  ),
  /** Closes a folder to everyone but its owner and its grantees. */
  restrict: unaryCall('user', { path }, (params, context) =>
    applyOperations(context, [
      { kind: 'set-attributes', path: params.path, change: { mode: 0o700 }, follow: 'final-symlink' },
    ]),
  ),
  rename: unaryCall('user', { folder: path, from: name, name }, (params, context) =>
    applyOperations(context, [
      {
        kind: 'rename',
        from: joinPath(params.folder, params.from),
        to: joinPath(params.folder, params.name),
        replace: 'never',
      },
    ]),
  ),
  move: unaryCall('user', { folder: path, names, to: path }, (params, context) =>
    applyOperations(
      context,
      params.names.map((each) => ({
        kind: 'rename',
        from: joinPath(params.folder, each),
        to: joinPath(params.to, each),
        replace: 'never',
      })),
    ),
  ),
  remove: unaryCall('user', { folder: path, names }, (params, context) =>
    applyOperations(
      context,
      params.names.map((each) => ({ kind: 'remove', path: joinPath(params.folder, each), what: 'tree' })),
    ),
  ),

  /** Copies current files, or restores them from history. No data is transferred. */
  copy: unaryCall(
    'user',
    { pairs: v.pipe(v.array(v.tuple([path, path])), v.maxLength(limits.consoleNamesMax)), at: moment },
    async ({ pairs, at }, { files, signal, operationId }): Promise<FileChangeResult> => {
      const when = at === undefined ? ({ kind: 'now' } as const) : parsePointInTime(at);
      const options = { signal, operationId, times: 'kept', replace: at === undefined ? 'never' : 'allowed' } as const;
      let done = 0;
      for (const [from, to] of pairs) {
        try {
          await files.history.copy({ path: from, when }, to, options);
        } catch (error) {
          // The earlier copies remain, so the page must report them and offer Undo.
          if (done === 0 || !isOffshoreError(error)) throw error;
          return { operation: operationId, done, problem: problemText(error, to) };
        }
        done += 1;
      }
      return { operation: operationId, done };
    },
  ),

  undo: unaryCall(
    'user',
    { operation: hexId },
    async ({ operation }, { files, signal, operationId }): Promise<FileChangeResult> => {
      const {
        taken,
        refused: [first],
      } = await files.history.undo(
        { operation: operation as OperationId },
        { signal, operationId, conflicts: 'refuse' },
      );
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
    },
  ),

  /** Newest first, one line for each operation. */
  log: streamingCall('user', { path }, (params, { files, signal }) =>
    takeFirst(
      files.history.log({ path: params.path, each: 'operation' }, signal),
      limits.consoleRowsMax,
      ({ paths }) => paths.length === 0 || paths.some(isVisible),
    ),
  ),

  moment: unaryCall('user', { at: text }, (params, { files, signal }) =>
    files.history.indexOf(parsePointInTime(params.at), signal),
  ),
  past: unaryCall('user', { path }, async (params, { files, signal }) => {
    const { usual, rules } = await files.retentions(params.path, signal);
    return {
      keptMs: rules.find(({ retention }) => retention.ageMs !== undefined)?.retention.ageMs ?? usual.ageMs,
      snapshots: await files.history.snapshots(signal),
    };
  }),

  /** Consecutive versions with identical content are one line: Explorer creates three for each save. */
  versions: streamingCall('user', { path }, async function* versions(params, { files, me, signal }) {
    const users = new Map<number, string>();
    for await (const { index, user } of takeFirst(
      files.history.log({ path: params.path, each: 'change' }, signal),
      limits.consoleRowsMax,
    ))
      users.set(index, user);
    let previousContentId: string | undefined;
    for await (const { index, node } of takeFirst(files.history.versions(params.path, signal), limits.consoleRowsMax)) {
      if (node.contentId !== previousContentId)
        yield { ...toEntry(baseName(params.path), node, me), index, user: users.get(index) };
      previousContentId = node.contentId;
    }
  }),

  /**
   * The seeders that hold the first chunks of a file. Empty if the user's reads of a small file go through the
   * trackers.
   */
  disks: unaryCall('user', { path }, async (params, { files, signal }) => {
    const seeders = new Set<string>();
    for await (const place of takeFirst(files.places(params.path, signal), 64))
      for (const each of place.seeders) seeders.add(each);
    return [...seeders].sort();
  }),

  trash: streamingCall('user', {}, (_, { files, signal }) =>
    takeFirst(removedTrees(files.history.removed(signal)), limits.consoleRowsMax, (node) => isVisible(node.path)),
  ),

  /** `operation` lets the page restore several entries and undo them together. */
  putBack: unaryCall('user', { ino: count, to: path, operation: v.optional(hexId) }, async (params, callContext) => {
    const context = { ...callContext, operationId: params.operation ?? callContext.operationId };
    const parts = (await trashedParts(context, params.ino)).map(
      ({ ino, relativePath }) => ({ kind: 'attach', ino, path: params.to + relativePath, replace: 'never' }) as const,
    );
    const folder: GroupedOperation = {
      kind: 'make-directory',
      path: params.to.slice(0, Math.max(1, params.to.lastIndexOf('/'))),
      mode: 0o755,
      inherit: 'group',
      parents: 'make',
    };
    if ((await statIfThere(context.files, params.to, 'never', context.signal)) !== undefined)
      throw new OffshoreError('exists');
    // The folder is created in the same transaction as the entries that are restored into it.
    const size = limits.togetherOperationsMax - 1;
    const first = await applyOperations(context, [{ kind: 'together', operations: [folder, ...parts.slice(0, size)] }]);
    if (parts.length <= size) return first;
    const [failure] = await runAndCollectFailures(context, parts.slice(size));
    return { ...first, problem: failure && problemText(failure) };
  }),

  purge: unaryCall('user', { ino: count }, async (params, context) => {
    for (const { ino } of (await trashedParts(context, params.ino)).toReversed())
      await context.files.accounts.purge(ino, context.signal);
  }),

  /** The owners and modes of the folders from the root to `path`, from which the page derives who can see it. */
  ancestors: unaryCall('user', { path }, (params, { files, me, signal }) => {
    const parts = params.path === '/' ? [''] : params.path.split('/');
    const lookUp = async (at: number) =>
      toEntry(parts[at] ?? '', await files.stat(parts.slice(0, at + 1).join('/') || '/', 'final-symlink', signal), me);
    return mapLimit(parts.keys(), limits.s3LookupConcurrency, lookUp, signal);
  }),
};

async function trashedParts(
  { files: { history }, signal }: ConsoleCallContext,
  ino: number,
): ReturnType<typeof removedPartsOf> {
  for await (const node of history.removed(signal)) if (node.ino === ino) return removedPartsOf(node, history, signal);
  throw new OffshoreError('pruned');
}

export function toEntry(entryName: string, node: NodeInfo, me: CurrentUser): FolderEntry {
  const { kind, mtimeMs, children, uid, gid, mode, contentId: content } = node;
  return {
    name: entryName,
    kind,
    bytes: node.treeBytes ?? node.bytes,
    mtimeMs,
    children,
    content,
    mayWrite: permits(me, node, 'w'),
    isOwn: uid === me.uid,
    uid,
    gid,
    mode,
  };
}

function isVisible(entryPath: string): boolean {
  return !`${entryPath}/`.startsWith(`${systemPath}/`) && !isOsMetadataFile(baseName(entryPath));
}

async function applyOperations(
  context: ConsoleCallContext,
  operations: readonly Operation[],
): Promise<FileChangeResult> {
  const failures = await runAndCollectFailures(context, operations);
  const [first] = failures;
  if (first !== undefined && failures.length === operations.length) throw first;
  return {
    operation: context.operationId,
    done: operations.length - failures.length,
    problem: first && problemText(first),
  };
}

async function runAndCollectFailures(
  { files, signal, operationId }: ConsoleCallContext,
  operations: readonly Operation[],
): Promise<readonly OffshoreError[]> {
  const outcomes = await files.run(operations, { signal, operationId });
  return outcomes.flatMap((outcome) => (outcome.ok ? [] : [new OffshoreError(outcome.code, outcome.details)]));
}

function problemText({ details, message }: OffshoreError, path = String(details['path'] ?? '')): string {
  return `${baseName(path)}: ${message}${typeof details['hint'] === 'string' ? `. ${details['hint']}` : ''}`;
}

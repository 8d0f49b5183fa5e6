// Changes that bring back what was: an undo, something out of the trash, a path as it was at a moment. The tree that they must give is one that was there.

import { type ErrorCodeName, isErrorCode } from '../../src/base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../../src/base/errors.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { randomInt } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { UndoPlan } from '../../src/model/history.ts';
import type { OperationId } from '../../src/model/operation.ts';
import { mustBeDone } from '../../src/client/wire/session.ts';
import type { Moment } from './timeline.ts';
import { isPlaced, type Tree, withNodes } from './tree.ts';
import { type Call, type Ground, pathOf, type TreeChange } from './tree-changes.ts';

/** The last change of a client, and what was before it. */
export interface Done {
  readonly operation: OperationId;
  readonly before: Tree;
  readonly sinceMs: number;
  readonly removes?: string;
}

export function takeBack(ground: Ground, { operation, before, sinceMs, removes }: Done): TreeChange {
  if (removes === undefined || ground.rng() < 0.5) return { what: 'undo', next: before, sinceMs, run: (files, call) => undo(files, operation, call) };
  return { what: `restore ${removes} from the trash`, next: before, sinceMs, run: (files, call) => fromTrash(files, pathOf(ground, removes), call) };
}

async function undo(files: RemoteFiles, operation: OperationId, { signal, operationId }: Call): Promise<undefined> {
  const plan = await orPruned<UndoPlan>(files.history.plan({ kind: 'operation', operation }, signal));
  const { taken, refused: [refused] } = await files.history.undo(plan, { signal, operationId, conflicts: 'refuse' });
  if (refused !== undefined) throw new OffshoreError(isErrorCode(refused.code ?? '') ? refused.code as ErrorCodeName : 'precondition-failed', { ...refused });
  if (taken === 0) throw new OffshoreError('pruned', { operation });
}

async function fromTrash(files: RemoteFiles, path: string, call: Call): Promise<LogIndex> {
  for await (const { ino, path: old } of files.history.removed(call.signal)) {
    if (old === path) return mustBeDone((await files.run([{ kind: 'attach', ino, path, replace: 'never' }], call))[0], { path }).index;
  }
  throw new OffshoreError('pruned', { path });
}

/** What is forgotten is not found either. */
async function orPruned<T>(asking: Promise<T>): Promise<T> {
  try {
    return await asking;
  } catch (error) {
    throw isOffshoreError(error, 'not-found') ? new OffshoreError('pruned', error.details) : error;
  }
}

/** All of the directory, or one path in it, becomes what it was. A directory that is made for it would stay when a quota refuses the rest. */
export function restore(ground: Ground, { tree, index, sinceMs }: Moment): TreeChange {
  const paths = ['', ...[...tree.nodes.keys()].filter((path) => isPlaced(ground.tree, path))];
  const path = paths[randomInt(ground.rng, 0, paths.length - 1)] ?? '';
  const next = withNodes(path === '' ? { ...tree, top: {} } : ground.tree, { source: tree, path, to: path, as: 'copies' });
  return {
    what: `restore ${path === '' ? 'everything' : path} as of ${index}`, next, sinceMs,
    run: async (files, call) => {
      const at = pathOf(ground, path);
      await files.history.copy({ path: at, when: { kind: 'index', index } }, at, { replace: 'allowed', times: 'kept', ...call });
      return undefined;
    },
  };
}

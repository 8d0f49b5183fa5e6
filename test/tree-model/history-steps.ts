// Steps that bring back what was: an undo and an undo of that, a path as it was at a moment, something out of the trash.

import * as fc from 'fast-check';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { RemovedNode, UndoTarget } from '../../src/model/history.ts';
import type { GroupedOperation } from '../../src/model/operation.ts';
import { parentOf } from '../../src/shell/core/remote-path.ts';
import { momentText } from './desk.ts';
import { type FileTree, isTaken, nodeOf, Refused, top } from './file-tree.ts';
import { momentOf, type Then, then } from './moments.ts';
import { deed, mustEnd, pathOf, somePlace, something, step, type Step, type Where } from './step.ts';
import { attach, attachCopy, type Change, makeDirectories, remove, together } from './tree-changes.ts';

/** Calls of the library are nobody's commands, so the shell is told which operation is meant. */
const undo = step('undo', {}, async (_, at) => {
  const last = await at.desk.lastToUndo();
  await mustEnd(at.story.undo(), { client: takeBack({ kind: 'last' }), shell: ['undo', '--yes', ...(last === undefined ? [] : [last])] }, at);
});

/** An undo is a change like others, and can be named as such. */
const redo = step('redo', {}, async (_, at) => {
  const { story, desk } = at;
  if (!story.canRedo) return;
  const index = mustExist(await desk.lastChange(), 'something was taken back');
  await mustEnd(story.redo(), { client: takeBack({ kind: 'index', index }), shell: ['undo', '--yes', String(index)] }, at);
});

function takeBack(target: UndoTarget) {
  return async ({ history }: RemoteFiles, signal: AbortSignal): Promise<void> => {
    const plan = await history.plan(target, signal);
    if (plan.conflicting > 0) throw new OffshoreError((plan.conflicts[0]?.code ?? 'precondition-failed') as ErrorCodeName);
    assert.equal((await history.undo(plan, { signal, conflicts: 'refuse' })).refused, []);
  };
}

/** Into its old place, or anywhere else. */
const restore = deed<{ at: Then; of: Where; to: Where | undefined }>('restore', { at: then, of: something, to: fc.option(somePlace, { nil: undefined }) }, ({ at, of, to }, story) => {
  const { when, tree } = momentOf(at, story);
  const path = pathOf(of, { tree });
  const target = to === undefined ? path : pathOf(to, story);
  return {
    changes: [together(!isTaken(tree, path) ? [refuse] : target === '/' ? exchange(tree, story.tree) : [...above(target), attachCopy({ tree, path }, target, 'allowed')])],
    client: (files, signal) => files.history.copy({ path, when }, target, { replace: 'allowed', times: 'kept', signal }),
    shell: ['restore', '--at', momentText(when), '--', path, ...(to === undefined ? [] : [target])],
  };
});

function refuse(): never {
  throw new Refused('not-found');
}

/** The top itself stays. */
function exchange(then: FileTree, now: FileTree): readonly Change[] {
  const [old, present] = [then, now].map((tree) => {
    const node = nodeOf(tree, top);
    return node.kind === 'file' ? [] : [...node.names.keys()].map((name) => `/${name}`);
  }) as [string[], string[]];
  return [...old.map((path) => attachCopy({ tree: then, path }, path, 'allowed')), ...present.filter((path) => !old.includes(path)).map((path) => remove(path, 'tree'))];
}

/** Directories on the way to a path are made. */
function above(path: string): readonly Change[] {
  return parentOf(path) === '/' ? [] : [makeDirectories(parentOf(path), 0o755)];
}

const fromTrash = step<{ nth: number; to: Where | undefined }>('restore from the trash', { nth: fc.nat(20), to: fc.option(somePlace, { nil: undefined, freq: 2 }) }, async ({ nth, to }, at) => {
  const { story, desk } = at;
  const trash: RemovedNode[] = [];
  for await (const node of desk.files.history.removed(desk.signal)) trash.push(node);
  const known = new Set(trash.map(({ ino }) => story.nodes.get(ino)));
  assert.equal(story.removed.filter((id) => !known.has(id)), [], 'what was removed is in the trash');
  const path = trash[nth % trash.length]?.path;
  // The newest of that name.
  const node = trash.find((each) => each.path === path);
  const id = node && story.nodes.get(node.ino);
  if (path === undefined || node === undefined || id === undefined || story.wasTakenApart(id)) return;
  const target = to === undefined ? path : pathOf(to, story);
  const operations: readonly GroupedOperation[] = [
    ...(parentOf(target) === '/' ? [] : [{ kind: 'make-directory', path: parentOf(target), mode: 0o755, parents: 'make' } as const]), { kind: 'attach', ino: node.ino, path: target, replace: 'never' },
  ];
  await mustEnd(story.perform([together([...above(target), attach(id, target, 'never')])]), {
    client: (files, signal) => files.history.runWhole(operations, { signal }),
    shell: ['trash', 'restore', '--', path, ...(to === undefined ? [] : [target])],
  }, at);
});

export const historySteps: readonly (readonly [weight: number, fc.Arbitrary<Step>])[] = [[4, undo], [2, redo], [3, restore], [3, fromTrash]];

// A tree of many files is removed, read as it was, brought back, copied, and finally its making is taken back: each time it must be the same to the
// last attribute, or gone. The client library on the routes and the state machine of one tracker; the files are inline.

import { createHash } from 'node:crypto';
import { OffshoreError } from '../../src/base/errors.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { Operation } from '../../src/model/operation.ts';
import { treeWorld } from '../support/tree-world.ts';

const filesPerDirectory = 1000;
const { signal } = new AbortController();

/** Milliseconds of each step. */
export type UndoFigures = Readonly<Record<'make' | 'remove' | 'readPast' | 'undoRemove' | 'copy' | 'undoCopy' | 'planUndoMake' | 'undoMake', number>>;

export async function tryLargeTree(files: number, nowMs: () => number): Promise<UndoFigures> {
  const { connect } = await treeWorld();
  const remote = connect();
  const times: Partial<Record<keyof UndoFigures, number>> = {};
  const timed = async <T>(step: keyof UndoFigures, work: () => Promise<T>): Promise<T> => {
    const startMs = nowMs();
    const result = await work();
    times[step] = Math.round(nowMs() - startMs);
    return result;
  };
  const made = '1'.repeat(32);
  await timed('make', () => run(remote, makingOf(files), made));
  const whole = await digest(remote, '/tree');
  const index = await remote.history.indexOf({ kind: 'now' }, signal);
  await timed('remove', () => run(remote, [{ kind: 'remove', path: '/tree', what: 'tree' }], '2'.repeat(32)));
  must((await remote.usage('/', signal)).inodes === 1, 'everything is removed');
  must(await timed('readPast', async () => digest(await remote.asOf({ kind: 'index', index }, signal), '/tree')) === whole, 'the removed tree reads as it was');
  await timed('undoRemove', () => undoLast(remote));
  must(await digest(remote, '/tree') === whole, 'the tree that came back is the one that was removed');
  await timed('copy', () => remote.history.copy({ path: '/tree', when: { kind: 'now' } }, '/copy', { signal, times: 'kept', replace: 'never', operationId: '3'.repeat(32) }));
  must(await digest(remote, '/copy') === whole, 'a copy is like its original');
  await timed('undoCopy', () => undoLast(remote));
  const plan = await timed('planUndoMake', () => remote.history.plan({ kind: 'last' }, signal));
  must(plan.operation === made && plan.conflicting === 0, 'what is left is to take the making back, and nothing is in the way');
  await timed('undoMake', () => remote.history.undo(plan, { signal, conflicts: 'refuse' }));
  must((await remote.usage('/', signal)).inodes === 1, 'nothing is left');
  await remote.close();
  return times as UndoFigures;
}

function makingOf(files: number): readonly Operation[] {
  const directories = Array.from({ length: Math.ceil(files / filesPerDirectory) }, (_, i): Operation => ({ kind: 'make-directory', path: `/tree/${i}`, mode: 0o755, parents: 'make' }));
  const bytes = (i: number): Uint8Array => Uint8Array.of(i, i >>> 8, i >>> 16);
  return [...directories, ...Array.from({ length: files }, (_, i): Operation => ({
    kind: 'publish', path: `/tree/${Math.floor(i / filesPerDirectory)}/${i}`, parents: 'must-exist', attributes: {}, content: { kind: 'inline', bytes: bytes(i) },
  }))];
}

async function run(remote: RemoteFiles, operations: readonly Operation[], operationId: string): Promise<void> {
  for (const outcome of await remote.run(operations, { signal, operationId })) if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
}

async function undoLast(remote: RemoteFiles): Promise<void> {
  const { refused } = await remote.history.undo(await remote.history.plan({ kind: 'last' }, signal), { signal, conflicts: 'refuse' });
  must(refused.length === 0, 'nothing is in the way');
}

/** Over everything below a path, names, attributes and contents. */
async function digest(files: RemoteFiles, top: string): Promise<string> {
  const hash = createHash('sha256');
  const pending = [top];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    for await (const { name, node } of files.list(path, signal)) {
      hash.update(`${path.slice(top.length)}/${name} ${node.kind} ${node.mode} ${node.mtimeMs} ${node.bytes} ${node.contentId}\n`);
      if (node.kind === 'directory') pending.push(`${path}/${name}`);
    }
  }
  return hash.digest('hex');
}

function must(holds: boolean, rule: string): void {
  if (!holds) throw new Error(`check failed: ${rule}`);
}

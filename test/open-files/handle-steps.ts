// Runs the steps that use an open file, and checks their results. None of them may fail or wait for a change of names
// to become visible: an open file is an inode, whatever happens to its names.

import { constants } from 'node:fs';
import { unreachable } from '../../src/base/assert.ts';
import { cellBytes, type Write } from './contents.ts';
import { eventually, type Stage } from './stage.ts';
import type { HandleStep } from './steps.ts';
import type { FileNode, Handle, Process } from './world.ts';

const accessFlags = { read: constants.O_RDONLY, write: constants.O_WRONLY, 'read-write': constants.O_RDWR };

export async function runHandleStep(stage: Stage, step: HandleStep): Promise<void> {
  const { handle } = step;
  const { process, file } = handle;
  await stage.call(process, ['select', handle.id]);
  switch (step.kind) {
    case 'write':
      return write(stage, handle, { slot: step.slot, effect: 'write' });
    case 'truncate':
      // Synced, because a buffered truncation may legitimately erase the later writes of other clients.
      await stage.call(process, ['truncate', 0]);
      await write(stage, handle, { slot: 0, effect: 'truncate' });
      return sync(stage, handle);
    case 'chmod':
      await stage.call(process, ['chmod', step.mode]);
      file.mode = step.mode;
      return sync(stage, handle);
    case 'sync':
      return sync(stage, handle);
    case 'read':
      // The kernel's pages are invalidated shortly after two clients' writes are merged.
      if (handle.sharing === 'shared') return eventually(() => mustRead(stage, handle, handle.required));
      return mustRead(stage, handle, handle.required);
    case 'stat':
      return checkAttributes(stage, handle);
    case 'close':
      await stage.call(process, ['close']);
      stage.world.handles.delete(handle);
      return file.contents.settle(handle.written, 'closed');
    default:
      return unreachable(step);
  }
}

/** Opens a file as a new handle, which stays selected. */
export async function openHandle(
  stage: Stage,
  { by, file, access }: { readonly by: Process } & Pick<Handle, 'file' | 'access'>,
  { path, flags }: { readonly path: string; readonly flags: number },
): Promise<Handle> {
  const handle = stage.world.open(by, file, access);
  const append = file.contents.layout.kind === 'log' ? constants.O_APPEND : 0;
  await stage.call(by, ['select', handle.id]);
  await stage.call(by, ['open', path, accessFlags[access] | append | flags]);
  await statHandle(stage, handle);
  return handle;
}

/** Writes through the selected handle. With O_APPEND, Linux ignores the offset. */
export async function write(stage: Stage, handle: Handle, what: Pick<Write, 'slot' | 'effect'>): Promise<void> {
  const { process, file } = handle;
  const made = stage.world.write(file, { ...what, client: process.client });
  handle.written.push(made);
  const bytes = file.contents.bytesOf(made);
  const { result } = await stage.call(process, ['write', what.slot * bytes.length], bytes);
  if (Number(result) !== bytes.length) throw new Error(`only ${result} of ${bytes.length} bytes were written`);
}

/** Reads the whole file through the selected handle. */
export async function mustRead(stage: Stage, { process, file }: Handle, required: readonly Write[]): Promise<void> {
  const { writes, layout } = file.contents;
  const slots = Math.max(writes.length, ...writes.map(({ slot }) => slot + 1));
  const { bytes } = await stage.call(process, ['read', 0, (slots + 1) * layout.cellsPerWrite * cellBytes]);
  mustContain(file, bytes.toString('latin1'), required);
}

export function mustContain({ contents, label }: FileNode, bytes: string, required: readonly Write[]): void {
  const violation = contents.violation(bytes, required);
  if (violation !== undefined) throw new Error(`${label}: ${violation}`);
}

async function sync(stage: Stage, { process, file, access }: Handle): Promise<void> {
  await stage.call(process, ['sync']);
  if (access !== 'read') file.contents.settle(file.contents.madeBy(process.client), 'durable');
}

/** The inode number must be right at once. The link count may be cached for a moment. */
async function checkAttributes(stage: Stage, handle: Handle): Promise<void> {
  const expected = stage.world.placesOf(handle.file).length;
  if ((await statHandle(stage, handle)) === expected) return;
  await eventually(async () => {
    const links = await statHandle(stage, handle);
    if (links !== expected) throw new Error(`${handle.file.label} has ${links} links, expected ${expected}`);
  });
}

/** Returns the link count. */
async function statHandle(stage: Stage, { process, file }: Handle): Promise<number> {
  const [ino = '', links] = (await stage.call(process, ['stat'])).result.split(':');
  stage.identify(file, ino);
  return Number(links);
}

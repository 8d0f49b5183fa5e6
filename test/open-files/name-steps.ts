// Runs the steps that use a path or a working directory, through a mount or the shell, and applies them to the model.

import { constants } from 'node:fs';
import { unreachable } from '../../src/base/assert.ts';
import { mustContain, openHandle, runHandleStep, write } from './handle-steps.ts';
import { eventually, type Stage } from './stage.ts';
import type { CwdStep, NameStep } from './steps.ts';
import { type Actor, type FileNode, type Inode, nodeAt, type Place, type Process } from './world.ts';

const createFlags = constants.O_CREAT | constants.O_EXCL;
/** RENAME_EXCHANGE of renameat2(2). */
const exchangeFlag = 2;

type FileStep = Pick<NameStep, 'by' | 'at'> & { readonly file: FileNode };

export async function runNameStep(stage: Stage, step: NameStep): Promise<void> {
  const { by, at } = step;
  const [path = '', fromPath = ''] = await stage.pathsFor(by, at, ...('from' in step ? [step.from] : []));
  const old = nodeAt(at);
  switch (step.kind) {
    case 'open':
      await openHandle(stage, step, { path, flags: old === undefined ? createFlags : 0 });
      return old === undefined ? stage.assign(by.client, at, step.file) : undefined;
    case 'store':
      await store(stage, step, path);
      return old === undefined ? created(stage, { by, at, path }, step.file) : undefined;
    case 'cat':
      return cat(stage, step, path);
    case 'mkdir':
      await (by.client === 'shell' ? stage.deps.shell(['mkdir', path]) : stage.call(by, ['mkdir', path]));
      return created(stage, { by, at, path }, step.folder);
    case 'chdir':
      await stage.call(step.by, ['chdir', path]);
      step.by.cwd = step.folder;
      return;
    case 'link':
      if (by.client === 'shell') await stage.deps.shell(['ln', '-T', fromPath, path]);
      else await stage.call(by, ['link', fromPath, path]);
      return stage.assign(by.client, at, step.node);
    case 'rename':
    case 'exchange':
      if (by.client === 'shell') await stage.deps.shell(['mv', '-fT', fromPath, path]);
      else await stage.call(by, ['rename', fromPath, path, step.kind === 'exchange' ? exchangeFlag : 0]);
      stage.assign(by.client, step.from, step.kind === 'exchange' ? old : undefined);
      return stage.assign(by.client, at, step.node);
    case 'remove':
      if (by.client !== 'shell') return removeOnMount(stage, by, at);
      await stage.deps.shell(['rm', '-r', path]);
      return stage.assign(by.client, at, undefined);
    default:
      return unreachable(step);
  }
}

export async function runCwdStep(stage: Stage, { by, folder }: CwdStep): Promise<void> {
  if (!stage.world.exists(folder)) {
    await stage.call(by, ['select', 0]);
    const { result } = await stage.attempt(by, ['open', 'stray', constants.O_WRONLY | createFlags]);
    if (result !== 'ENOENT' && result !== 'ESTALE') throw new Error(`creating in a removed folder returns ${result}`);
    return;
  }
  const expected = [...folder.entries.keys()].sort().join(' ');
  await stage.call(by, ['list', '.']);
  await eventually(async () => {
    const found = String((await stage.call(by, ['list', '.'])).bytes);
    if (found !== expected) throw new Error(`${folder.label} lists [${found}], expected [${expected}]`);
  });
}

/** Makes the changes of names so far durable, by fsync(2) on the folder of `at`. */
export async function syncFolder(stage: Stage, by: Process, at: Place): Promise<void> {
  const [path] = await stage.pathsFor(by, at);
  await stage.call(by, ['select', 0]);
  await stage.call(by, ['open', `${path?.slice(0, -at.name.length)}.`, constants.O_RDONLY]);
  await stage.call(by, ['sync']);
  await stage.call(by, ['close']);
}

async function store(stage: Stage, { by, at, file }: FileStep, path: string): Promise<void> {
  const isNew = nodeAt(at) === undefined;
  const what = { slot: 0, effect: isNew ? 'write' : 'truncate' } as const;
  if (by.client === 'shell') {
    const made = stage.world.write(file, { ...what, client: by.client });
    await stage.deps.shell(['put', '-f', '-', path], file.contents.bytesOf(made));
    return file.contents.settle([made], 'durable');
  }
  const flags = isNew ? createFlags : constants.O_TRUNC;
  const handle = await openHandle(stage, { by, file, access: 'write' }, { path, flags });
  await write(stage, handle, what);
  await runHandleStep(stage, { kind: 'close', handle });
}

async function cat(stage: Stage, { by, file }: FileStep, path: string): Promise<void> {
  if (by.client === 'shell')
    return mustContain(file, (await stage.deps.shell(['cat', path])).stdout, file.contents.visibleTo(by.client));
  const handle = await openHandle(stage, { by, file, access: 'read' }, { path, flags: 0 });
  await runHandleStep(stage, { kind: 'read', handle });
  await runHandleStep(stage, { kind: 'close', handle });
}

/** Learns the number of a new inode from its creator. Asking another client would recall the creator's lease. */
async function created(
  stage: Stage,
  { by, at, path }: { readonly by: Actor; readonly at: Place; readonly path: string },
  node: Inode,
): Promise<void> {
  stage.assign(by.client, at, node);
  if (by.client !== 'shell')
    return stage.identify(node, (await stage.call(by, ['stat', path])).result.split(':')[0] ?? '');
  stage.identify(node, String((await stage.deps.files.stat(path, 'never', new AbortController().signal)).ino));
}

async function removeOnMount(stage: Stage, by: Process, at: Place): Promise<void> {
  const node = nodeAt(at);
  // The model keeps the entries of a removed folder, because a later step may create the same paths again.
  const entries = node?.kind === 'folder' ? [...node.entries] : [];
  if (node?.kind === 'folder') for (const [name] of entries) await removeOnMount(stage, by, { folder: node, name });
  const [path = ''] = await stage.pathsFor(by, at);
  await stage.call(by, [node?.kind === 'folder' ? 'rmdir' : 'unlink', path]);
  stage.assign(by.client, at, undefined);
  if (node?.kind === 'folder') for (const [name, entry] of entries) node.entries.set(name, entry);
}

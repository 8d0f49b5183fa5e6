// The calls that change names, and their operations, which transactions use too.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { randomId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import { buildTree } from '../client/history/tree-copy.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { statIfThere } from '../client/stat-if-there.ts';
import { mustBeDone } from '../client/wire/session.ts';
import {
  type AttributeChange,
  forLevel,
  type GroupedOperation,
  type Operation,
  type Outcome,
} from '../model/operation.ts';
import type { FileSystem, MkdirOptions, RenameOptions, RmOptions } from './api.ts';
import { parseMode, parsePath, parseTime } from './arguments.ts';
import type { Calls } from './calls.ts';
import { preconditionOf } from './stats.ts';

type RunOptions = Parameters<RemoteFiles['run']>[1];

export const mkdirOptions = ['recursive', 'mode'] as const;
export const renameOptions = ['ifVersion', 'ifAbsent'] as const;
export const rmOptions = ['recursive', 'ifVersion'] as const;

export function namespaceOf(
  files: RemoteFiles,
  calls: Calls,
  rng: Rng,
): Pick<FileSystem, 'mkdir' | 'rename' | 'cp' | 'rm' | 'unlink' | 'rmdir' | 'chmod' | 'utimes'> {
  const run = async (operation: Operation, signal: AbortSignal): Promise<void> =>
    void (await mustRun(files, operation, { signal }));
  return {
    mkdir: (path, options = {}) =>
      calls.run({ name: 'mkdir', path, options, supported: mkdirOptions }, async (signal) =>
        run(forLevel(mkdirOperation(path, options), await files.formatLevel(signal)), signal),
      ),
    rename: (path, to, options = {}) =>
      calls.run({ name: 'rename', path, options, supported: renameOptions }, (signal) =>
        run(renameOperation({ from: path, to }, options), signal),
      ),
    rm: (path, options = {}) =>
      calls.run({ name: 'rm', path, options, supported: [...rmOptions, 'force'] }, (signal) =>
        run(rmOperation(path, options), signal).catch((error: unknown) => {
          if (!options.force || !isOffshoreError(error, 'not-found')) throw error;
        }),
      ),
    unlink: (path, options = {}) =>
      calls.run({ name: 'unlink', path, options, supported: ['ifVersion'] }, (signal) =>
        run(rmOperation(path, options), signal),
      ),
    rmdir: (path, options = {}) =>
      calls.run({ name: 'rmdir', path, options }, (signal) =>
        run({ kind: 'remove', path: parsePath(path), what: 'empty-directory' }, signal),
      ),
    chmod: (path, mode, options = {}) =>
      calls.run({ name: 'chmod', path, options }, (signal) =>
        run(attributesOperation(path, { mode: parseMode(mode, 0o177777) & 0o7777 }), signal),
      ),
    utimes: (path, _atime, mtime, options = {}) =>
      calls.run({ name: 'utimes', path, options }, (signal) =>
        run(attributesOperation(path, { mtimeMs: parseTime(mtime) }), signal),
      ),
    cp: (path, destination, options = {}) =>
      calls.run({ name: 'cp', path, options, supported: ['recursive', 'ifAbsent'] }, async (signal) => {
        const [from, to] = [parsePath(path), parsePath(destination)];
        if (options.recursive && (await files.stat(from, 'never', signal)).kind === 'directory')
          return copyTree(files, { from, to }, { signal, operationId: randomId(rng) });
        return run({ kind: 'copy', from, to, replace: options.ifAbsent ? 'never' : 'allowed' }, signal);
      }),
  };
}

export async function mustRun(files: RemoteFiles, operation: Operation, options: RunOptions): Promise<Outcome> {
  return mustBeDone((await files.run([operation], options))[0]);
}

export function mkdirOperation(path: string, { recursive, mode }: MkdirOptions): GroupedOperation {
  const permissions = mode === undefined ? ({ mode: 0o755, inherit: 'group' } as const) : { mode: mode & 0o7777 };
  return { kind: 'make-directory', path: parsePath(path), parents: recursive ? 'make' : 'must-exist', ...permissions };
}

export function renameOperation({ from, to }: Record<'from' | 'to', string>, options: RenameOptions): GroupedOperation {
  const replace = options.ifAbsent ? 'never' : 'allowed';
  return { kind: 'rename', from: parsePath(from), to: parsePath(to), replace, ...preconditionOf(options) };
}

export function rmOperation(path: string, options: RmOptions): GroupedOperation {
  return {
    kind: 'remove',
    path: parsePath(path),
    what: options.recursive ? 'tree' : 'file',
    ...preconditionOf(options),
  };
}

function attributesOperation(path: string, change: AttributeChange): Operation {
  return { kind: 'set-attributes', path: parsePath(path), change, follow: 'final-symlink' };
}

async function copyTree(
  files: RemoteFiles,
  { from, to }: Record<'from' | 'to', string>,
  options: RunOptions,
): Promise<void> {
  const { signal } = options;
  // `attach` would refuse it too, but only after the whole copy.
  if ((await statIfThere(files, to, 'never', signal)) !== undefined) throw new OffshoreError('exists', { path: to });
  const source = await files.asOf({ kind: 'now' }, signal);
  try {
    const { ino } = await buildTree(
      from,
      { files: source, run: (operations) => files.run(operations, options) },
      { signal, times: 'now' },
    );
    await mustRun(files, { kind: 'attach', ino, path: to, replace: 'never' }, options);
  } finally {
    await source.close();
  }
}

// Records the steps of a transaction, stores the bytes of its files, and commits everything as one `together`.

import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { publishOperation } from '../client/write/upload.ts';
import { type FileContent, forLevel, type GroupedOperation, type Outcome } from '../model/operation.ts';
import type { Transaction } from './api.ts';
import { invalidArgument, type OptionName, parseData, parsePath, validateOptions } from './arguments.ts';
import { toPublicError } from './errors.ts';
import {
  mkdirOperation,
  mkdirOptions,
  mustRun,
  renameOperation,
  renameOptions,
  rmOperation,
  rmOptions,
} from './namespace.ts';
import { sourceOf, type WriteTarget, writeOptions, writeTargetOf } from './writes.ts';

type Step =
  | GroupedOperation
  | { readonly kind: 'upload'; readonly path: string; readonly bytes: Uint8Array; readonly target: WriteTarget };

export async function recordSteps(record: (transaction: Transaction) => unknown): Promise<readonly Step[]> {
  if (typeof record !== 'function') throw invalidArgument('The first argument must be a function');
  const steps: Step[] = [];
  let isOpen = true;
  const add = (options: unknown, supported: readonly OptionName[], step: () => Step): void => {
    try {
      if (!isOpen) throw invalidArgument('Cannot add a step after the function has returned');
      if (steps.length === limits.togetherOperationsMax)
        throw invalidArgument(`A transaction cannot have more than ${steps.length} steps`);
      validateOptions(options, supported);
      steps.push(step());
    } catch (error) {
      throw toPublicError(error, { name: 'transaction' });
    }
  };
  await record({
    mkdir: (path, options = {}) => add(options, mkdirOptions, () => mkdirOperation(path, options)),
    rename: (from, to, options = {}) => add(options, renameOptions, () => renameOperation({ from, to }, options)),
    rm: (path, options = {}) => add(options, rmOptions, () => rmOperation(path, options)),
    writeFile: (path, data, options = {}) =>
      add(options, [...writeOptions, 'flag'], () => {
        if (String(options.flag) === 'a') throw invalidArgument('A transaction cannot append');
        const [bytes, target] = [parseData(data, options.encoding), writeTargetOf(options)];
        return bytes.length <= limits.inlineBytesMax
          ? publishOperation(parsePath(path), { kind: 'inline', bytes }, target)
          : { kind: 'upload', path: parsePath(path), bytes, target };
      }),
  });
  isOpen = false;
  return steps;
}

export async function commit(files: RemoteFiles, steps: readonly Step[], signal: AbortSignal): Promise<void> {
  if (steps.length === 0) return;
  const level = await files.formatLevel(signal);

  // An upload protects its chunks only until its `publish` returns, so each later step runs inside that callback.
  const continueAfter = async (operations: readonly GroupedOperation[]): Promise<Outcome> => {
    const step = steps[operations.length];
    if (step === undefined) return mustRun(files, forLevel({ kind: 'together', operations }, level), { signal });
    if (step.kind !== 'upload') return continueAfter([...operations, step]);
    const publish = (content: FileContent): Promise<Outcome> =>
      continueAfter([...operations, publishOperation(step.path, content, step.target)]);
    const { index } = await files.upload(sourceOf(step.bytes), step.path, { signal, publish });
    return { ok: true, index };
  };

  for (let attempt = 0; ; attempt += 1) {
    try {
      return void (await continueAfter([]));
    } catch (error) {
      if (!isOffshoreError(error, 'reupload') || attempt === limits.retriesDefault) throw error;
    }
  }
}

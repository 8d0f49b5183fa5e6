// Assembles the calls of one connection, and owns the locks that `close` must release.

import { mustNotBeAborted, onAbort } from '../async/abort.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { mustAccess } from './access.ts';
import type { FileSystem, Lock, LockOptions, Moment, View } from './api.ts';
import { parseMode, parseMoment, parsePath } from './arguments.ts';
import { Calls } from './calls.ts';
import { namespaceOf } from './namespace.ts';
import type { OpenClient } from './open-client.ts';
import { readsOf } from './reads.ts';
import { commit, recordSteps } from './transaction.ts';
import { watchEvents } from './watch-events.ts';
import { writesOf } from './writes.ts';

export function fileSystemOf({ files, rng, close: closeClient }: OpenClient): FileSystem {
  const calls = new Calls();
  const locks = new Set<Lock>();
  let closed: Promise<void> | undefined;

  const lock = async (path: string, { shared, wait = Infinity }: LockOptions, signal: AbortSignal): Promise<Lock> => {
    const held = await files.locks.take(parsePath(path), {
      mode: shared ? 'shared' : 'exclusive',
      waitMs: wait,
      signal,
    });
    let released: Promise<void> | undefined;
    const release = (): Promise<void> => (released ??= held.release().finally(() => locks.delete(taken)));
    const taken: Lock = { token: held.taken, signal: held.lost, release, [Symbol.asyncDispose]: release };
    locks.add(taken);
    if (signal.aborted) await release();
    mustNotBeAborted(signal);
    return taken;
  };

  const closeOnce = async (): Promise<void> => {
    calls.close();
    await Promise.all([...locks].map(({ release }) => release()));
    await closeClient();
  };
  const close = (): Promise<void> => (closed ??= closeOnce());

  return {
    ...readsOf(files, calls),
    ...writesOf(files, calls),
    ...namespaceOf(files, calls, rng),
    access: (path, mode = 0, options = {}) =>
      calls.run({ name: 'access', path, options }, (signal) =>
        mustAccess(files, parsePath(path), parseMode(mode, 0o7), signal),
      ),
    watch: (path, options = {}) =>
      calls.iterate({ name: 'watch', path, options, supported: ['recursive', 'after'] }, (signal) =>
        watchEvents(files, parsePath(path), options, signal),
      ),
    lock: (path, options = {}) =>
      calls.runUnlimited({ name: 'lock', path, options, supported: ['shared', 'wait'] }, (signal) =>
        lock(path, options, signal),
      ),
    at: (moment, options = {}) =>
      calls.run({ name: 'at', options }, (signal) => viewOf({ files, closing: calls.closing }, moment, signal)),
    transaction: (record, options = {}) =>
      calls.runUnlimited({ name: 'transaction', options }, async (signal) => {
        const steps = await recordSteps(record);
        await calls.limit(signal, () => commit(files, steps, signal));
      }),
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function viewOf(
  { files, closing }: { readonly files: RemoteFiles; readonly closing: AbortSignal },
  moment: Moment,
  signal: AbortSignal,
): Promise<View> {
  const index = await files.history.indexOf(parseMoment(moment), signal);
  const past = await files.asOf({ kind: 'index', index }, signal);
  const calls = new Calls();
  const off = onAbort(closing, () => calls.close());
  const close = (): Promise<void> => {
    off();
    calls.close();
    return past.close();
  };
  return { ...readsOf(past, calls), index, close, [Symbol.asyncDispose]: close };
}

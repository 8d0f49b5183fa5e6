// A synchronous fast path for FUSE requests that need no wait. Most requests of a database qualify, and on the
// asynchronous path their promises cost more than their work. The fast path must never give a different result from the
// asynchronous path: when in doubt, it declines the request.

import { limits } from '../base/limits.ts';
import { isUserAttribute } from './attribute-calls.ts';
import { absentAnswer, attributesAnswer, countAnswer, openAnswer, sightAnswer } from './core/answer.ts';
import type { Errno } from './core/errno.ts';
import type { KernelCall, KernelRequest } from './core/request.ts';
import type { FileCalls } from './file-calls.ts';
import type { LockCalls } from './lock-calls.ts';
import type { MountContext } from './mount-context.ts';
import type { NameCalls } from './name-calls.ts';

export interface ImmediateCallsDeps {
  readonly context: MountContext;
  readonly files: FileCalls;
  readonly names: NameCalls;
  readonly locks: LockCalls;
}

type KernelResponse = readonly Uint8Array[] | Errno;
type KernelCallOf<Kind extends KernelCall['kind']> = Extract<KernelCall, { kind: Kind }>;

export class ImmediateCalls {
  readonly #deps: ImmediateCallsDeps;

  constructor(deps: ImmediateCallsDeps) {
    this.#deps = deps;
  }

  /** Undefined if the request must take the asynchronous path. */
  maybeHandle(request: KernelRequest): KernelResponse | undefined {
    const { node, thread, call } = request;
    const { context, files, names } = this.#deps;
    const isInDirectory = call.kind === 'lookup' || call.kind === 'create' || call.kind === 'remove';
    if (isInDirectory && context.table.pathOf(context.nodeOf(node)) === undefined) return undefined;
    switch (call.kind) {
      // `ls` requests security labels and ACLs, and stops doing so for other files after this error.
      case 'get-extended':
        return isUserAttribute(call.name) ? undefined : 'EOPNOTSUPP';
      case 'lookup':
        return this.#maybeLookup(node, call);
      case 'get-attributes':
        return this.#maybeAttributes(node);
      case 'open':
        return this.#maybeOpen(node, call);
      case 'create':
        return this.#maybeCreate(request, call);
      case 'remove': {
        const location = { parent: context.nodeOf(node), name: call.name };
        return names.removeAtOnce(location, call.what, context.asUser(request)) ? [] : undefined;
      }
      case 'write':
        return files.writeAtOnce(call.handle, call, thread) ? [countAnswer(call.data.length)] : undefined;
      case 'flush':
        return this.#maybeFlush(call, thread);
      case 'sync':
        return this.#maybeSync(call);
      case 'release':
        return this.#maybeRelease(call);
      default:
        return undefined;
    }
  }

  #maybeLookup(parent: number, { name }: KernelCallOf<'lookup'>): KernelResponse | undefined {
    const { context, names } = this.#deps;
    const location = { parent: context.nodeOf(parent), name };
    const absentMs = Math.min(context.cacheMs, limits.mountAbsentMs);
    // The kernel's timeout starts only when the program runs again, and is rounded up.
    if (names.isKnownAbsent(location, 2 * absentMs)) return absentMs === 0 ? 'ENOENT' : [absentAnswer(absentMs)];
    const entry = names.maybeLookupAtOnce(location);
    return entry === undefined ? undefined : [sightAnswer(context.shown(entry))];
  }

  #maybeAttributes(node: number): KernelResponse | undefined {
    const { context, names } = this.#deps;
    const entry = names.maybeAttributesAtOnce(context.nodeOf(node));
    return entry === undefined ? undefined : [attributesAnswer(context.shown(entry))];
  }

  #maybeOpen(node: number, { open, privileges }: KernelCallOf<'open'>): KernelResponse | undefined {
    const { context, files } = this.#deps;
    // The asynchronous path checks whether the user of the mount's key has write permission.
    if (privileges === 'killed' || (open.access === 'write' && context.own !== undefined)) return undefined;
    const opened = files.maybeOpenAtOnce(context.nodeOf(node), open);
    return opened === undefined ? undefined : [openAnswer(opened)];
  }

  #maybeCreate(
    request: KernelRequest,
    { name, mode, open, isWriteOnly }: KernelCallOf<'create'>,
  ): KernelResponse | undefined {
    const { context, files, names } = this.#deps;
    const entry = names.maybeMakeFileAtOnce(
      { parent: context.nodeOf(request.node), name },
      mode,
      context.asUser(request),
    );
    if (entry === undefined) return undefined;
    const opened = files.openNew(context.nodeOf(entry.node), open, isWriteOnly ? 'direct' : 'cached');
    return [sightAnswer(context.shown(entry)), openAnswer(opened)];
  }

  #maybeFlush({ handle, owner }: KernelCallOf<'flush'>, thread: number): KernelResponse | undefined {
    const { context, files, locks } = this.#deps;
    const file = files.fileOf(handle);
    if (context.held?.hasLost(file.node.ino) === true) return undefined;
    if (file.isFlushedBy(thread) && !file.publishAtOnce()) return undefined;
    locks.closed(file.node.id, owner);
    return [];
  }

  #maybeSync({ handle }: KernelCallOf<'sync'>): KernelResponse | undefined {
    const { context, files } = this.#deps;
    const file = files.fileOf(handle);
    if (file.isAhead || file.isBusy || context.held?.isDurable === false) return undefined;
    context.held?.throwIfLost(file.node.ino);
    return [];
  }

  #maybeRelease({ handle }: KernelCallOf<'release'>): KernelResponse | undefined {
    const { files, names, locks } = this.#deps;
    const file = files.fileOf(handle);
    if (!files.releaseAtOnce(handle)) return undefined;
    if (file.writers === 0) names.keepNew(file.node);
    locks.released(file.node.id, handle);
    return [];
  }
}

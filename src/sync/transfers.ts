// Hashes, uploads and downloads files. Each has a slow part that nothing else can see, and then one quick step that
// publishes or places the file. Small files travel in groups, and the slow part of a large one runs in the background.

import { notNeeded, orAborted } from '../async/abort.ts';
import { chunkBuffers } from '../async/chunk-buffers.ts';
import { forEachLimit } from '../async/for-each-limit.ts';
import { joinSignals } from '../async/join-signals.ts';
import { mustExist } from '../base/assert.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { ContentId, Ino } from '../base/ids.ts';
import { limits as generalLimits } from '../base/limits.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { FileContent, Outcome } from '../model/operation.ts';
import { ownDirectory } from '../model/synced-folder.ts';
import type { BackgroundJobs, JobName } from './background-jobs.ts';
import type { SyncContext } from './context.ts';
import { isUnwritten, type LocalNode, pathOf, type RemoteNode } from './core/item.ts';
import type { Step } from './core/plan.ts';
import type { Draft } from './disk.ts';
import { expectOf, type RemoteSteps } from './remote-steps.ts';
import type { Trash } from './trash.ts';

export const draftsPath = `${ownDirectory}/partial`;

export type TransferKind = 'hash' | 'upload' | 'download';

export interface TransferDeps {
  readonly context: SyncContext;
  readonly jobs: BackgroundJobs;
  readonly remote: RemoteSteps;
  readonly trash: Trash;
}

export function bytesOf({ local, remote }: Step, kind: TransferKind): number {
  return (kind === 'download' ? remote : local)?.bytes ?? 0;
}

export function jobNameOf({ local, remote }: Step, kind: TransferKind): JobName {
  return kind === 'download'
    ? { subject: `${kind} ${remote?.id}`, version: `${remote?.contentId} ${remote?.mtimeMs} ${remote?.isExecutable}` }
    : { subject: `${kind} ${local?.id}`, version: `${local?.bytes} ${local?.mtimeMs} ${local?.ctimeMs}` };
}

export class Transfers {
  readonly #context: SyncContext;
  readonly #deps: TransferDeps;
  #drafts = 0;

  constructor(deps: TransferDeps) {
    this.#context = deps.context;
    this.#deps = deps;
  }

  hash(step: Step, signal: AbortSignal): Promise<void> {
    const { item, local } = step;
    const work = (inner: AbortSignal): Promise<ContentId> =>
      this.#context.deps.files.contentOf(this.#open(step), inner);
    const use = (contentId: ContentId): void =>
      this.#context.trees.set(item, 'local', local && { ...local, contentId });
    return this.#inTwoParts(step, { kind: 'hash', work, use }, signal);
  }

  /** A content id also depends on the chunk size, so equal files can seem to be in conflict. */
  async isSameInOtherChunks(step: Step, signal: AbortSignal): Promise<boolean> {
    const { item, local, remote } = step;
    const { files } = this.#context.deps;
    if (local?.kind !== 'file' || remote?.kind !== 'file' || local.bytes !== remote.bytes) return false;
    const file = await files.open(this.#context.remotePath(item), signal, 'none');
    if ((file.chunkBytes ?? generalLimits.chunkBytesDefault) === generalLimits.chunkBytesDefault) return false;
    if ((await files.contentOf(this.#open(step), signal, file)) !== remote.contentId) return false;
    this.#context.trees.set(item, 'local', { ...local, contentId: remote.contentId });
    return true;
  }

  async upload(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const [context, { remote }, [first]] = [this.#context, this.#deps, steps];
    if (first !== undefined && bytesOf(first, 'upload') > generalLimits.smallFileBytes) {
      const use = (content: FileContent): Promise<void> => remote.publish([{ step: first, content }], signal);
      return this.#inTwoParts(first, { kind: 'upload', work: (inner) => this.#store(first, inner), use }, signal);
    }
    const read: { readonly step: Step; readonly path: string; readonly bytes: Uint8Array }[] = [];
    for (const step of steps)
      await context.attempt(step.item, 'local', async () => {
        const bytes = await this.#open(step).read(0, bytesOf(step, 'upload'));
        read.push({ step, path: context.remotePath(step.item), bytes });
      });
    try {
      const contents = await context.deps.files.contents.storeSmall(read, signal);
      await remote.publish(
        read.map(({ step }, at) => ({ step, content: contents[at] as FileContent })),
        signal,
      );
    } catch (error) {
      for (const { step } of read) context.fail(step.item, 'remote', error);
    }
  }

  async download(all: readonly Step[], signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const steps: Step[] = [];
    for (const step of all)
      if (await context.attempt(step.item, 'local', () => this.#mustHaveRoom(step))) steps.push(step);
    const small = steps.flatMap((step) => {
      const { id, version, bytes } = remoteOf(step);
      const node = { ino: id as Ino, version, bytes };
      return bytes > generalLimits.smallFileBytes ? [] : [{ path: context.remotePath(step.item), node }];
    });
    // What fails here is fetched by itself, which reports the reason.
    const bodies =
      small.length === 0 ? undefined : await context.deps.files.readMany(small, signal).catch(ignoreOffshoreError);
    const fetch = async (step: Step, inner: AbortSignal): Promise<void> => {
      const bytes = bodies?.get(context.remotePath(step.item));
      if (bytes === undefined && context.hasOutage) return;
      const work = (own: AbortSignal): Promise<string> => this.#fetch(step, bytes, own);
      await this.#inTwoParts(step, { kind: 'download', work, use: (draft) => this.#place(step, draft) }, inner);
    };
    await forEachLimit(steps, limits.draftsMax, fetch, signal);
  }

  async #inTwoParts<T>(
    step: Step,
    {
      kind,
      work,
      use,
    }: { readonly kind: TransferKind; work(signal: AbortSignal): Promise<T>; use(result: T): unknown },
    signal: AbortSignal,
  ): Promise<void> {
    await this.#context.attempt(step.item, 'remote', async () => {
      if (bytesOf(step, kind) > limits.foregroundBytesMax)
        return this.#deps.jobs.poll(jobNameOf(step, kind), work, use);
      if (kind !== 'upload') return use(await work(signal));
      const used = new AbortController();
      const joined = joinSignals(signal, used.signal);
      try {
        return await use(await work(joined.signal));
      } finally {
        used.abort(notNeeded);
        joined.off();
      }
    });
  }

  #open({ item, local }: Step) {
    return this.#context.deps.disk.open(pathOf(item, 'local'), mustExist(local, 'the step has a local file'));
  }

  /** Stores the chunks. The upload then waits, which keeps its session open, until `signal` ends it. */
  #store(step: Step, signal: AbortSignal): Promise<FileContent> {
    return new Promise((resolve, reject) => {
      const publish = (content: FileContent): Promise<Outcome> => {
        resolve(content);
        return orAborted(new Promise<never>(() => undefined), signal);
      };
      const options = { signal, publish, precheck: 'all', follow: 'none', expect: expectOf(step.remote) } as const;
      this.#context.deps.files.upload(this.#open(step), this.#context.remotePath(step.item), options).catch(reject);
    });
  }

  /** Before anything is fetched. The name may be invalid here, or the disk may take it for another one. */
  #mustHaveRoom({ item, local }: Step): true {
    const path = pathOf(item, 'local');
    if (local === undefined && this.#context.deps.disk.stat(path) !== undefined)
      throw new OffshoreError('exists', { path, errno: 'EEXIST' });
    return true;
  }

  /** Returns the path of the draft. A large one is named after its inode, so that a later attempt continues it. */
  async #fetch(step: Step, bytes: Uint8Array | undefined, signal: AbortSignal): Promise<string> {
    const { disk } = this.#context.deps;
    const remote = remoteOf(step);
    const isLarge = remote.bytes > limits.foregroundBytesMax;
    const path = `${draftsPath}/${isLarge ? remote.id : `small-${this.#drafts++}`}`;
    const earlier = step.local && pathOf(step.item, 'local');
    const draft = await disk.draft(path, { bytes: remote.bytes, seed: isLarge ? earlier : undefined });
    try {
      await (bytes === undefined ? this.#complete(step, draft, signal) : draft.write(0, bytes));
      await draft.finish(remote, earlier).finally(() => draft.close());
      return path;
    } catch (error) {
      draft.close();
      if (!isLarge || isOffshoreError(error, 'disk-full')) disk.erase(path);
      throw error;
    }
  }

  /** Only the chunks that the draft lacks are fetched. */
  async #complete(step: Step, draft: Draft, signal: AbortSignal): Promise<void> {
    const path = this.#context.remotePath(step.item);
    const file = await this.#context.deps.files.open(path, signal, 'none');
    if (file.node.contentId !== remoteOf(step).contentId) throw new OffshoreError('changed', { path });
    const write = (offset: number, part: Uint8Array) => draft.write(offset, part).then(() => chunkBuffers.sent(part));
    await file.complete(draft.source, write, { signal });
  }

  #place(step: Step, draft: string): void {
    const [{ trees, deps }, { item, local }] = [this.#context, step];
    const path = pathOf(item, 'local');
    const before = deps.disk.stat(draft);
    if (before === undefined) throw new OffshoreError('changed', { path });
    this.#context.prepareChangeIn(item.parent);
    if (local !== undefined) this.#deps.trash.takeFile(path, local);
    deps.disk.rename(draft, path);
    const after = deps.disk.stat(path);
    // If a program has written it already, the next observation differs from this node.
    const isIntact = isUnwritten(before, after) && before.isExecutable === after.isExecutable;
    const { kind, id, bytes, isExecutable, mtimeMs, ctimeMs } = isIntact ? after : before;
    const [name, { contentId }] = [local?.name ?? item.key, remoteOf(step)];
    const placed: LocalNode = { kind, name, id, bytes, isExecutable, contentId, mtimeMs, ctimeMs };
    trees.set(item, 'local', placed);
    trees.agree(item);
  }
}

function remoteOf({ remote }: Step): RemoteNode {
  return mustExist(remote, 'a download has a file in the cluster');
}

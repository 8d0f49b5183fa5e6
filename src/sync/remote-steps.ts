// The steps that change the cluster. Each operation states the version that it expects and follows no symbolic link,
// so a change that this folder has not seen is never replaced. All of one round share an operation id.

import { mapLimit } from '../async/for-each-limit.ts';
import { mustExist } from '../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import { limits as generalLimits } from '../base/limits.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import { exceedsUtf8 } from '../base/utf8.ts';
import type { Expect, FileContent, Operation, Outcome } from '../model/operation.ts';
import type { SyncContext } from './context.ts';
import { childrenOf, isDirectory, type Item, pathOf, type RemoteNode } from './core/item.ts';
import type { Move } from './core/moves.ts';
import type { Removal, Step } from './core/plan.ts';
import type { StateStore } from './state-store.ts';

type Done = Extract<Outcome, { readonly ok: true }>;

interface StoredFile {
  readonly step: Step;
  readonly content: FileContent;
}

interface Change {
  readonly item: Item;
  readonly operation: Operation;
  onDone(outcome: Done): void;
  /** Returns true if that deals with the refusal. */
  onRefused?(error: OffshoreError): boolean;
}

const follow = 'none';

export class RemoteSteps {
  /** Set for the present round. */
  operationId = '';
  /** Of the latest round that changed the cluster. */
  lastOperationId: string | undefined;
  readonly #context: SyncContext;
  readonly #store: StateStore;

  constructor(context: SyncContext, store: StateStore) {
    this.#context = context;
    this.#store = store;
  }

  /** Parents come first. */
  async makeDirectories(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const { trees } = this.#context;
    const coming = new Set<Item | undefined>();
    const changes = steps.flatMap(({ item }): readonly Change[] => {
      if (!isDirectory(item.parent?.remote) && !coming.has(item.parent)) return [];
      coming.add(item);
      const path = this.#context.remotePath(item);
      const onDone = (outcome: Done): void => {
        // Its parent was someone else's, whose entries are not known yet.
        if (!isDirectory(item.parent?.remote)) return;
        trees.set(item, 'remote', nodeOf(item, outcome));
        trees.agree(item);
      };
      const operation = {
        kind: 'make-directory',
        path,
        mode: 0o755,
        parents: 'must-exist',
        inherit: 'group',
        follow,
      } as const;
      return [{ item, operation, onDone }];
    });
    await this.#run(changes, signal);
  }

  async publish(files: readonly StoredFile[], signal: AbortSignal): Promise<void> {
    const { trees, deps } = this.#context;
    const toChange = async ({ step: { item, local: planned, remote }, content }: StoredFile): Promise<Change> => {
      const contentId = content.kind === 'inline' ? await deps.files.contents.idOf(content.bytes) : content.contentId;
      const local = { ...mustExist(planned, 'an upload has a local file'), contentId };
      trees.offer(item, local);
      const attributes = { mtimeMs: Math.max(0, Math.floor(local.mtimeMs)) as WallMillis };
      const [path, expect] = [this.#context.remotePath(item), expectOf(remote)];
      const onDone = (outcome: Done): void => {
        const node = { ...nodeOf(item, outcome), isExecutable: remote?.isExecutable ?? false, contentId };
        trees.set(item, 'local', local);
        trees.set(item, 'remote', node);
        trees.accept(item, local, node);
      };
      const operation = { kind: 'publish', path, content, attributes, parents: 'must-exist', expect, follow } as const;
      return { item, operation, onDone };
    };
    const changes = await Promise.all(files.map(toChange));
    await this.#store.save();
    await this.#run(changes, signal);
  }

  /** What the user may not delete is downloaded again. */
  async remove(removals: readonly Removal[], onRemoved: (item: Item) => void, signal: AbortSignal): Promise<void> {
    const { trees } = this.#context;
    const toChange = (item: Item, directory: 'empty-directory' | 'tree'): Change => {
      const path = this.#context.remotePath(item);
      const what = isDirectory(item.remote)
        ? { what: directory }
        : ({ what: 'file', expect: expectOf(item.remote) } as const);
      const onDone = (): void => {
        onRemoved(item);
        trees.set(item, 'remote', undefined);
        trees.forget(item);
      };
      const onRefused = ({ code }: OffshoreError): boolean => {
        if (code === 'permission-denied') trees.forget(item);
        return code === 'permission-denied';
      };
      return { item, operation: { kind: 'remove', path, follow, ...what }, onDone, onRefused };
    };
    const files = removals.filter(({ remote }) => !isDirectory(remote));
    await this.#run(
      files.map(({ item }) => toChange(item, 'empty-directory')),
      signal,
    );
    const going = new Set<Item>();
    const directories = removals.flatMap(({ item, remote, leftovers }) => {
      const isKept = (child: Item): boolean =>
        child.remote !== undefined && !going.has(child) && !leftovers.includes(child);
      if (!isDirectory(remote) || [...childrenOf(item)].some(isKept)) return [];
      going.add(item);
      const entries = leftovers.filter((child) => child.remote !== undefined);
      return [...entries.map((child) => toChange(child, 'tree')), toChange(item, 'empty-directory')];
    });
    await this.#run(directories, signal);
  }

  async move(moves: readonly Move[], signal: AbortSignal): Promise<void> {
    const { trees } = this.#context;
    const toChange = async ({ item, from, to }: Move, inner: AbortSignal): Promise<Change> => {
      const known = mustExist(from.remote, 'the cluster has what is moved');
      const { version } = isDirectory(known) ? await this.#statAgain(from, inner) : known;
      const expect = expectOf({ ...known, version });
      const onDone = (outcome: Done): void => {
        trees.moveSide('remote', from, to, { ...known, name: to.key, version: outcome.version ?? version });
        trees.moveBase(item, to);
      };
      // It may be possible as a copy, as from a folder that is shared read-only.
      const onRefused = ({ row }: OffshoreError): boolean => {
        const isForbidden = row.status === 403 || row.status === 400 || trees.failures.has(item);
        if (isForbidden) trees.unmovable.add(item);
        return isForbidden;
      };
      const operation = {
        kind: 'rename',
        from: this.#context.remotePath(from),
        to: this.#context.remotePath(to),
        replace: 'never',
        expect,
        follow,
      } as const;
      trees.announceRename(item, pathOf(to));
      return { item, operation, onDone, onRefused };
    };
    const changes = await this.#prepare(moves, toChange, signal);
    await this.#store.save();
    await this.#run(changes, signal);
  }

  async setExecutable(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const { trees } = this.#context;
    const toChange = async ({ item, local, remote }: Step, inner: AbortSignal): Promise<Change> => {
      const before = (await this.#statAgain(item, inner)).mode;
      const isExecutable = local?.isExecutable === true;
      const mode = isExecutable ? before | 0o100 | ((before & 0o044) >> 2) : before & ~0o111;
      const onDone = ({ version, index }: Done): void => {
        trees.set(item, 'remote', remote && { ...remote, isExecutable, mode, version: version ?? index });
        trees.agree(item);
      };
      // Only its owner may change a mode. The difference stays.
      const onRefused = ({ code }: OffshoreError): boolean => {
        if (code === 'permission-denied') trees.agree(item);
        return code === 'permission-denied';
      };
      const [path, expect] = [this.#context.remotePath(item), expectOf(remote)];
      return { item, operation: { kind: 'set-attributes', path, change: { mode }, follow, expect }, onDone, onRefused };
    };
    await this.#run(await this.#prepare(steps, toChange, signal), signal);
  }

  #statAgain(item: Item, signal: AbortSignal) {
    return this.#context.deps.files.stat(this.#context.remotePath(item), follow, signal);
  }

  async #prepare<Each extends { readonly item: Item }>(
    steps: readonly Each[],
    toChange: (step: Each, signal: AbortSignal) => Promise<Change>,
    signal: AbortSignal,
  ): Promise<readonly Change[]> {
    const prepare = async (step: Each, inner: AbortSignal): Promise<Change | undefined> =>
      this.#context.hasOutage ? undefined : this.#context.attempt(step.item, 'remote', () => toChange(step, inner));
    return (await mapLimit(steps, limits.listingsMax, prepare, signal)).filter((change) => change !== undefined);
  }

  async #run(all: readonly Change[], signal: AbortSignal): Promise<void> {
    const context = this.#context;
    // The trackers would refuse the whole batch for one such path.
    const changes = all.filter(({ item, operation }) => {
      const path = 'path' in operation ? operation.path : 'to' in operation ? operation.to : '';
      const isTooLong = exceedsUtf8(path, generalLimits.pathBytesMax);
      if (isTooLong) context.fail(item, 'remote', new OffshoreError('path-too-long'));
      return !isTooLong;
    });
    if (changes.length === 0 || context.hasOutage) return;
    const { operationId } = this;
    const outcomes = await context.deps.files
      .run(
        changes.map(({ operation }) => operation),
        { signal, operationId },
      )
      .catch((error: unknown) => (isOffshoreError(error) ? error : Promise.reject(error)));
    for (const [at, change] of changes.entries()) {
      const outcome = outcomes instanceof Error ? undefined : outcomes[at];
      if (outcome?.ok) {
        this.#store.progress.seen = Math.max(this.#store.progress.seen, outcome.index) as LogIndex;
        this.lastOperationId = operationId;
        change.onDone(outcome);
      } else {
        const refusal = outcome && new OffshoreError(outcome.code, outcome.details);
        if (!(refusal && change.onRefused?.(refusal))) context.fail(change.item, 'remote', refusal ?? outcomes);
      }
    }
  }
}

export function expectOf(node: RemoteNode | undefined): Expect {
  return node === undefined ? { kind: 'absent' } : { kind: 'version', version: node.version, ino: node.id as Ino };
}

/** What the cluster has made of the local node. Its mode is not known. */
function nodeOf({ key, local, remote }: Item, { ino, version, index }: Done): RemoteNode {
  const { kind, bytes, mtimeMs } = mustExist(local, 'the step is current');
  const [name, id] = [remote?.name ?? key, ino ?? 0];
  return {
    kind,
    name,
    id,
    bytes,
    isExecutable: false,
    contentId: undefined,
    mtimeMs,
    version: version ?? index,
    mode: undefined,
  };
}

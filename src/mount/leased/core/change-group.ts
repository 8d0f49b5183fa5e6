// A group of changes that is committed as one transaction. Other clients cannot see its intermediate states, so changes
// are coalesced: a file that is created, written and closed is published once, and a file that is removed again is
// never published. For a node that is already committed, every change of its name is kept.

import type { LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { ExtendedChange, FileContent, GroupedOperation } from '../../../model/operation.ts';
import type { WriteBackInfo } from '../../../model/tree-lease.ts';
import type { CachedNode, Dentry } from './tree-cache.ts';
import type { LocalChange, ChangeContext } from './validation.ts';
import { isInBuckets } from './paths.ts';

export interface GroupedChange {
  operation: GroupedOperation;
  readonly node: CachedNode;
  readonly what: LocalChange['what'];
  /** The directories whose entries it changes. */
  readonly directories: readonly CachedNode[];
  wallMs: WallMillis;
  version: LogIndex;
}

/** The size of an operation, excluding its strings. */
const operationBytes = 100;
const manifestEntryBytes = 40;

export class ChangeGroup {
  readonly #changes = new Set<GroupedChange>();
  /** For each node: the change that created it in this group, if any, and the changes that affect only that node. */
  readonly #byNode = new Map<CachedNode, GroupedChange[]>();
  /** For each node: how many changes other than its own depend on it or on its path. */
  readonly #dependents = new Map<CachedNode, number>();
  /** For each directory: the changes to it and to its entries, in order, including those that were later elided. */
  readonly #byDirectory = new Map<CachedNode, GroupedChange[]>();
  /** The modification time of each directory before this group. */
  readonly #times = new Map<CachedNode, WallMillis>();
  /** Changes whose time a program has seen as a directory's modification time. They cannot be elided. */
  readonly #pinned = new Set<GroupedChange>();
  /**
   * For each directory: the pinned change that still determines its time. Merging it with a later change would alter
   * that time.
   */
  readonly #observed = new Map<CachedNode, GroupedChange | undefined>();
  readonly #dentries: Pick<Dentry, 'directory' | 'name'>[] = [];
  /** The command that all changes belong to, for `undo`. */
  #operationId: string | undefined;
  #contentBytes = 0;
  #entryBytes = 0;
  #largeFiles = 0;
  #last = 0;

  get changes(): ReadonlySet<GroupedChange> {
    return this.#changes;
  }

  get operationId(): string | undefined {
    return this.#operationId;
  }

  /** The number of its last change. */
  get last(): number {
    return this.#last;
  }

  /** The total size of the file content held in memory. */
  get contentBytes(): number {
    return this.#contentBytes;
  }

  /** The number of file versions whose chunks are already stored. */
  get largeFiles(): number {
    return this.#largeFiles;
  }

  /** The approximate size of its log entry. */
  get entryBytes(): number {
    return this.#entryBytes;
  }

  /** The directory entries that this group changes. */
  get dentries(): readonly Pick<Dentry, 'directory' | 'name'>[] {
    return this.#dentries;
  }

  add(
    { operation, node, what, dentries, times }: LocalChange,
    { number, version, wallMs, operationId }: ChangeContext,
  ): void {
    this.#last = number;
    this.#dentries.push(...dentries);
    for (const { directory } of dentries) this.#observed.delete(directory);
    for (const [directory, mtimeMs] of times) if (!this.#times.has(directory)) this.#times.set(directory, mtimeMs);
    if (this.#changes.size === 0) this.#operationId = operationId;
    else if (this.#operationId !== operationId) this.#operationId = undefined;
    const nodeChanges = this.#byNode.get(node);
    // Such a version is never elided: its chunks would count against the user until they are collected.
    if (isStored(operation)) {
      this.#largeFiles += 1;
      this.#countDependent(node, 1);
    }
    if (what === 'writes') {
      const last = nodeChanges?.at(-1);
      const merged = last === undefined || this.#isObserved(last) ? undefined : merge(last.operation, operation);
      if (last !== undefined && merged !== undefined) {
        this.#count(last.operation, -1);
        Object.assign(last, { operation: merged, wallMs, version });
        this.#count(merged, 1);
        return;
      }
    }
    const directories = dentries.map(({ directory }) => directory);
    if (nodeChanges !== undefined && this.cancelsCreation(operation, node)) {
      this.#elide(node, nodeChanges);
      return;
    }
    const change = { operation, node, what, directories, wallMs, version };
    this.#changes.add(change);
    this.#count(operation, 1);
    for (const directory of directories) this.#countDependent(directory, 1);
    for (const directory of node.info.kind === 'directory' ? [...directories, node] : directories) {
      const earlier = this.#byDirectory.get(directory);
      if (earlier === undefined) this.#byDirectory.set(directory, [change]);
      else earlier.push(change);
    }
    // An exchange of names depends on both nodes.
    if (what === 'names')
      for (const each of new Set([node, ...dentries.map((dentry) => dentry.node)]))
        if (each !== undefined) this.#countDependent(each, 1);
    if (what === 'names') return;
    if (nodeChanges === undefined) this.#byNode.set(node, [change]);
    else nodeChanges.push(change);
  }

  /**
   * If the last change removes a directory, it replaces the removals in that directory right before it, and becomes the
   * removal of a tree. That costs the trackers as much as one file does.
   */
  mergeRemovals(): void {
    const changes = [...this.#changes];
    const last = changes.pop();
    if (last?.operation.kind !== 'remove' || this.#operationId === undefined || !isPlainRemoval(last)) return;
    for (let each = changes.pop(); each?.directories[0] === last.node && isPlainRemoval(each); each = changes.pop()) {
      this.#changes.delete(each);
      this.#count(each.operation, -1);
      if (last.operation.what !== 'tree') last.operation = { ...last.operation, what: 'tree' };
    }
  }

  hasCreated(node: CachedNode): boolean {
    return this.#byNode.get(node)?.[0]?.what === 'creates';
  }

  /** Whether the operation removes a node that no other client can have seen. */
  cancelsCreation({ kind }: GroupedOperation, node: CachedNode): boolean {
    const first = this.#byNode.get(node)?.[0];
    const isUnseen = first?.what === 'creates' && !this.#pinned.has(first);
    return kind === 'remove' && isUnseen && node.names === 0 && this.#dependentsOf(node) === 0;
  }

  /**
   * Called before a program sees a directory's modification time. Fixes it at the value that the trackers will record.
   */
  pinTime(directory: CachedNode): void {
    if (!this.#times.has(directory) || this.#observed.has(directory)) return;
    const all = this.#byDirectory.get(directory) ?? [];
    const at = all.findLastIndex((each) => this.#changes.has(each) && each.directories.includes(directory));
    const last = all[at];
    const nodeChanges = all.slice(Math.max(0, at)).filter((each) => this.#changes.has(each));
    if (last !== undefined) this.#pinned.add(last);
    this.#observed.set(directory, last);
    const mtimeMs =
      timesAfter(nodeChanges, new Map()).get(directory) ?? this.#times.get(directory) ?? directory.info.mtimeMs;
    if (mtimeMs !== directory.info.mtimeMs) directory.info = { ...directory.info, mtimeMs };
  }

  /** The modification times of directories, as the trackers will record them. */
  times(): ReadonlyMap<CachedNode, WallMillis> {
    return timesAfter(this.#changes, new Map(this.#times));
  }

  #isObserved(change: GroupedChange): boolean {
    return change.directories.some((directory) => this.#observed.get(directory) === change);
  }

  #elide(node: CachedNode, nodeChanges: readonly GroupedChange[]): void {
    for (const each of nodeChanges) {
      this.#changes.delete(each);
      this.#count(each.operation, -1);
      for (const directory of each.directories) this.#countDependent(directory, -1);
    }
    this.#byNode.delete(node);
  }

  #dependentsOf(node: CachedNode): number {
    return this.#dependents.get(node) ?? 0;
  }

  #countDependent(node: CachedNode, delta: 1 | -1): void {
    this.#dependents.set(node, this.#dependentsOf(node) + delta);
  }

  #count(operation: GroupedOperation, delta: 1 | -1): void {
    if (operation.kind === 'publish') this.#contentBytes += delta * lengthOf(operation.content);
    this.#entryBytes += delta * entryBytesOf(operation);
  }
}

export function writeBackInfoOf({ node, what, wallMs }: GroupedChange): WriteBackInfo {
  return what === 'creates' ? { wallMs, ino: node.ino } : { wallMs };
}

function timesAfter(
  changes: Iterable<GroupedChange>,
  times: Map<CachedNode, WallMillis>,
): ReadonlyMap<CachedNode, WallMillis> {
  for (const { operation, node, what, directories, wallMs } of changes) {
    for (const directory of directories) times.set(directory, wallMs);
    if (node.info.kind !== 'directory') continue;
    if (what === 'creates') times.set(node, wallMs);
    if (operation.kind === 'set-attributes' && operation.change.mtimeMs !== undefined)
      times.set(node, operation.change.mtimeMs);
  }
  return times;
}

/** Hard links, retention rules and bucket rules require each removal to be applied separately. */
function isPlainRemoval({ operation, node: { info } }: GroupedChange): boolean {
  return (
    operation.kind === 'remove' && info.links === 0 && info.retention === undefined && !isInBuckets(operation.path)
  );
}

/** Merges two operations into one with the same effect; undefined if that is not possible. */
function merge(first: GroupedOperation, next: GroupedOperation): GroupedOperation | undefined {
  if (first.kind === 'set-attributes' && next.kind === 'set-attributes') {
    // A directory's time cannot be set earlier in the order: its entries may have changed between the two operations.
    return next.change.mtimeMs === undefined ? { ...first, change: { ...first.change, ...next.change } } : undefined;
  }
  if (first.kind !== 'publish') return undefined;
  const { attributes, extended = [] } = first;
  switch (next.kind) {
    case 'set-attributes':
      return { ...first, attributes: { ...attributes, ...next.change } };
    case 'set-extended':
      return {
        ...first,
        extended: mergeExtended(extended, [
          next.value === undefined ? { name: next.name } : { name: next.name, value: next.value },
        ]),
      };
    case 'publish': {
      if (isStored(first)) return undefined;
      const changes = mergeExtended(extended, next.extended ?? []);
      return {
        ...first,
        content: next.content,
        attributes: { ...attributes, ...next.attributes },
        ...(changes.length === 0 ? {} : { extended: changes }),
      };
    }
    default:
      return undefined;
  }
}

function mergeExtended(first: readonly ExtendedChange[], next: readonly ExtendedChange[]): readonly ExtendedChange[] {
  return [...first.filter(({ name }) => next.every((each) => each.name !== name)), ...next];
}

function isStored(operation: GroupedOperation): boolean {
  return operation.kind === 'publish' && operation.content.kind === 'chunked';
}

function lengthOf(content: FileContent): number {
  return content.kind === 'inline' ? content.bytes.length : 0;
}

function embeddedBytesOf(content: FileContent): number {
  if (content.kind === 'chunked') return Math.ceil(content.bytes / content.chunkBytes) * manifestEntryBytes;
  return Math.min(lengthOf(content), limits.inlineBytesMax);
}

function entryBytesOf(operation: GroupedOperation): number {
  switch (operation.kind) {
    case 'rename':
    case 'link':
      return operationBytes + 3 * (operation.from.length + operation.to.length);
    case 'symlink':
      return operationBytes + 3 * (operation.path.length + operation.target.length);
    case 'set-extended':
      return operationBytes + 3 * (operation.path.length + operation.name.length) + (operation.value?.length ?? 0);
    case 'publish': {
      const extended = (operation.extended ?? []).reduce(
        (sum, { name, value = '' }) => sum + name.length + value.length,
        0,
      );
      return 2 * operationBytes + 3 * operation.path.length + extended + embeddedBytesOf(operation.content);
    }
    default:
      return operationBytes + ('path' in operation ? 3 * operation.path.length : 0);
  }
}

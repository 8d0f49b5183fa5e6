// Changes that the trackers are told of together. For everybody else they are one step, so those that nobody could have seen are left out: a file that is
// made, written and closed is published once, and one that is removed again never was. What was told before keeps every change of its name.

import type { LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { ExtendedChange, FileContent, GroupedOperation } from '../../../model/operation.ts';
import type { DoneBefore } from '../../../model/tree-lease.ts';
import type { KnownNode, Spot } from './known-tree.ts';
import type { Change, Turn } from './judge.ts';
import { isInBuckets } from './paths.ts';

export interface GroupedChange {
  operation: GroupedOperation;
  readonly node: KnownNode;
  readonly what: Change['what'];
  /** Directories whose names it changes. */
  readonly directories: readonly KnownNode[];
  wallMs: WallMillis;
  version: LogIndex;
}

/** What an operation takes beside its texts. */
const operationBytes = 100;
const manifestEntryBytes = 40;

export class ChangeGroup {
  readonly #changes = new Set<GroupedChange>();
  /** By node: what made it here, and all that concerned only the node since. */
  readonly #own = new Map<KnownNode, GroupedChange[]>();
  /** Changes that need the node, or its path, beside its own. */
  readonly #ties = new Map<KnownNode, number>();
  /** By directory: the changes of it and of its names, in order. Also those that were left out since. */
  readonly #byDirectory = new Map<KnownNode, GroupedChange[]>();
  /** When the names of a directory changed last before this group. */
  readonly #times = new Map<KnownNode, WallMillis>();
  /** Changes whose time a program saw as that of a directory: they are not left out. */
  readonly #pinned = new Set<GroupedChange>();
  /** By directory: the pinned change that still gives it its time. Joining it with a later one would move that time. */
  readonly #shown = new Map<KnownNode, GroupedChange | undefined>();
  readonly #spots: Pick<Spot, 'directory' | 'name'>[] = [];
  /** The command that all of it is a part of, for whoever takes that back. */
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

  /** Bytes of files. */
  get contentBytes(): number {
    return this.#contentBytes;
  }

  /** Versions whose chunks are stored already. */
  get largeFiles(): number {
    return this.#largeFiles;
  }

  /** What it takes in the log, about. */
  get entryBytes(): number {
    return this.#entryBytes;
  }

  /** Names that lead elsewhere since this group. */
  get spots(): readonly Pick<Spot, 'directory' | 'name'>[] {
    return this.#spots;
  }

  add({ operation, node, what, spots, times }: Change, { number, version, wallMs, operationId }: Turn): void {
    this.#last = number;
    this.#spots.push(...spots);
    for (const { directory } of spots) this.#shown.delete(directory);
    for (const [directory, mtimeMs] of times) if (!this.#times.has(directory)) this.#times.set(directory, mtimeMs);
    if (this.#changes.size === 0) this.#operationId = operationId;
    else if (this.#operationId !== operationId) this.#operationId = undefined;
    const own = this.#own.get(node);
    // Such a version is never left out: its chunks would count against the user until they are collected.
    if (isStored(operation)) {
      this.#largeFiles += 1;
      this.#tie(node, 1);
    }
    if (what === 'writes') {
      const last = own?.at(-1);
      const joined = last === undefined || this.#isShown(last) ? undefined : join(last.operation, operation);
      if (last !== undefined && joined !== undefined) {
        this.#count(last.operation, -1);
        Object.assign(last, { operation: joined, wallMs, version });
        this.#count(joined, 1);
        return;
      }
    }
    const directories = spots.map(({ directory }) => directory);
    if (own !== undefined && this.isUnmade(operation, node)) {
      this.#leaveOut(node, own);
      return;
    }
    const change = { operation, node, what, directories, wallMs, version };
    this.#changes.add(change);
    this.#count(operation, 1);
    for (const directory of directories) this.#tie(directory, 1);
    for (const directory of node.info.kind === 'directory' ? [...directories, node] : directories) {
      const earlier = this.#byDirectory.get(directory);
      if (earlier === undefined) this.#byDirectory.set(directory, [change]);
      else earlier.push(change);
    }
    // Who exchanges names needs both nodes.
    if (what === 'names')
      for (const each of new Set([node, ...spots.map((spot) => spot.node)])) if (each !== undefined) this.#tie(each, 1);
    if (what === 'names') return;
    if (own === undefined) this.#own.set(node, [change]);
    else own.push(change);
  }

  /**
   * If the last change removes a directory, it replaces the removals in that directory right before it, and becomes the
   * removal of a tree. That costs the trackers as much as one file does.
   */
  joinRemovals(): void {
    const changes = [...this.#changes];
    const last = changes.pop();
    if (last?.operation.kind !== 'remove' || this.#operationId === undefined || !isPlainRemoval(last)) return;
    for (let each = changes.pop(); each?.directories[0] === last.node && isPlainRemoval(each); each = changes.pop()) {
      this.#changes.delete(each);
      this.#count(each.operation, -1);
      if (last.operation.what !== 'tree') last.operation = { ...last.operation, what: 'tree' };
    }
  }

  hasMade(node: KnownNode): boolean {
    return this.#own.get(node)?.[0]?.what === 'makes';
  }

  /** Whether the operation removes what nobody else can have seen. */
  isUnmade({ kind }: GroupedOperation, node: KnownNode): boolean {
    const first = this.#own.get(node)?.[0];
    const isUnseen = first?.what === 'makes' && !this.#pinned.has(first);
    return kind === 'remove' && isUnseen && node.names === 0 && this.#tiesOf(node) === 0;
  }

  /** A program is about to see the time of a directory. Gives it the time that the trackers will have, for good. */
  pinTime(directory: KnownNode): void {
    if (!this.#times.has(directory) || this.#shown.has(directory)) return;
    const all = this.#byDirectory.get(directory) ?? [];
    const at = all.findLastIndex((each) => this.#changes.has(each) && each.directories.includes(directory));
    const last = all[at];
    const own = all.slice(Math.max(0, at)).filter((each) => this.#changes.has(each));
    if (last !== undefined) this.#pinned.add(last);
    this.#shown.set(directory, last);
    const mtimeMs = timesAfter(own, new Map()).get(directory) ?? this.#times.get(directory) ?? directory.info.mtimeMs;
    if (mtimeMs !== directory.info.mtimeMs) directory.info = { ...directory.info, mtimeMs };
  }

  /** When the names of directories changed last, as the trackers will have it. */
  times(): ReadonlyMap<KnownNode, WallMillis> {
    return timesAfter(this.#changes, new Map(this.#times));
  }

  #isShown(change: GroupedChange): boolean {
    return change.directories.some((directory) => this.#shown.get(directory) === change);
  }

  #leaveOut(node: KnownNode, own: readonly GroupedChange[]): void {
    for (const each of own) {
      this.#changes.delete(each);
      this.#count(each.operation, -1);
      for (const directory of each.directories) this.#tie(directory, -1);
    }
    this.#own.delete(node);
  }

  #tiesOf(node: KnownNode): number {
    return this.#ties.get(node) ?? 0;
  }

  #tie(node: KnownNode, by: 1 | -1): void {
    this.#ties.set(node, this.#tiesOf(node) + by);
  }

  #count(operation: GroupedOperation, by: 1 | -1): void {
    if (operation.kind === 'publish') this.#contentBytes += by * lengthOf(operation.content);
    this.#entryBytes += by * entryBytesOf(operation);
  }
}

export function doneBefore({ node, what, wallMs }: GroupedChange): DoneBefore {
  return what === 'makes' ? { wallMs, ino: node.ino } : { wallMs };
}

function timesAfter(
  changes: Iterable<GroupedChange>,
  times: Map<KnownNode, WallMillis>,
): ReadonlyMap<KnownNode, WallMillis> {
  for (const { operation, node, what, directories, wallMs } of changes) {
    for (const directory of directories) times.set(directory, wallMs);
    if (node.info.kind !== 'directory') continue;
    if (what === 'makes') times.set(node, wallMs);
    if (operation.kind === 'set-attributes' && operation.change.mtimeMs !== undefined)
      times.set(node, operation.change.mtimeMs);
  }
  return times;
}

/** Other names, retention rules and the rules of buckets apply to each removal by itself. */
function isPlainRemoval({ operation, node: { info } }: GroupedChange): boolean {
  return (
    operation.kind === 'remove' && info.links === 0 && info.retention === undefined && !isInBuckets(operation.path)
  );
}

/** One operation that does what both do, the later one last; undefined when there is none. */
function join(first: GroupedOperation, next: GroupedOperation): GroupedOperation | undefined {
  if (first.kind === 'set-attributes' && next.kind === 'set-attributes') {
    // The time of a directory counts from where it was set: names may have changed between the two.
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
        extended: joinExtended(extended, [
          next.value === undefined ? { name: next.name } : { name: next.name, value: next.value },
        ]),
      };
    case 'publish': {
      if (isStored(first)) return undefined;
      const changes = joinExtended(extended, next.extended ?? []);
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

function joinExtended(first: readonly ExtendedChange[], next: readonly ExtendedChange[]): readonly ExtendedChange[] {
  return [...first.filter(({ name }) => next.every((each) => each.name !== name)), ...next];
}

function isStored(operation: GroupedOperation): boolean {
  return operation.kind === 'publish' && operation.content.kind === 'chunked';
}

function lengthOf(content: FileContent): number {
  return content.kind === 'inline' ? content.bytes.length : 0;
}

function carriedBytesOf(content: FileContent): number {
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
      return 2 * operationBytes + 3 * operation.path.length + extended + carriedBytesOf(operation.content);
    }
    default:
      return operationBytes + ('path' in operation ? 3 * operation.path.length : 0);
  }
}

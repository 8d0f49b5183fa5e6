// One of the two trees of a transfer, in the cluster or on the local disk, seen alike: what is at its top, and directories in the order of the bytes of
// their names, so that two of them can be compared without holding either.

import { mapLimit } from '../../async/for-each-limit.ts';
import { InlineCalls } from '../../async/inline-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { ContentId, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { compareUtf8 } from '../../base/utf8.ts';
import type { RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import { fromDiskName, spellDiskPath } from '../core/disk-names.ts';
import { findLocal, findLocalNow, listLocal, openLocalSource, readLocalLink, realLocal } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import type { LocalXattrs } from './local-xattrs.ts';
import { isPartialName } from './partial-file.ts';

export interface TreeNode {
  /** `other`: a device, a socket or a pipe. */
  readonly kind: 'file' | 'directory' | 'symlink' | 'other';
  readonly bytes: number;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
  /** Of a symbolic link. */
  readonly target?: string;
  /** Of a file in the cluster. */
  readonly contentId?: ContentId;
  /** Of a node in the cluster: which version of it this is. */
  readonly version?: LogIndex;
  /** How many names it has; those of one file have one number, on one disk. */
  readonly links: number;
  readonly ino: number;
  readonly dev?: number;
  /** The system has no modes and owners. */
  readonly permissions?: 'none';
  /** Absent when there are none, or nobody looked. */
  readonly extended?: readonly ExtendedAttribute[];
}

/** Whether a link that was named as the top stands for what it leads to, or for itself. */
export type TopLink = 'follow' | 'stay';

export interface TreeEntry {
  readonly name: string;
  readonly node: TreeNode;
}

/** Paths are those below the top; '' is the top. */
export interface TreeSide {
  /** As messages and requests name it. */
  pathOf(below: string): string;
  /** Undefined when nothing is there. */
  top(signal: AbortSignal): Promise<TreeNode | undefined>;
  list(below: string, signal: AbortSignal): AsyncIterable<TreeEntry>;
  /** `like`: a file in the cluster, whose content id this one is compared with. */
  contentOf(below: string, node: TreeNode, signal: AbortSignal, like?: RemoteFile): Promise<ContentId | undefined>;
  /** Undefined on a local disk. */
  open(below: string, signal: AbortSignal): Promise<RemoteFile | undefined>;
}

export class RemoteSide implements TreeSide {
  readonly #top: string;
  readonly #files: RemoteFiles;
  readonly #topLink: TopLink;

  constructor(top: string, files: RemoteFiles, topLink: TopLink = 'follow') {
    this.#top = top;
    this.#files = files;
    this.#topLink = topLink;
  }

  pathOf(below: string): string {
    return below === '' ? this.#top : joinPath(this.#top, below);
  }

  top(signal: AbortSignal): Promise<TreeNode | undefined> {
    return statIfThere(this.#files, this.#top, this.#topLink === 'stay' ? 'never' : 'final-symlink', signal);
  }

  async *list(below: string, signal: AbortSignal): AsyncGenerator<TreeEntry> {
    for await (const entry of this.#files.list(this.pathOf(below), signal)) {
      // Such a name would lead out of the directory. No tracker gives one, unless it is damaged or false.
      if (/^\.{0,2}$|[/\0]/.test(entry.name)) throw new OffshoreError('bad-answer', { name: entry.name });
      yield entry;
    }
  }

  async contentOf(_below: string, node: TreeNode): Promise<ContentId | undefined> {
    return node.contentId;
  }

  open(below: string, signal: AbortSignal): Promise<RemoteFile> {
    return this.#files.open(this.pathOf(below), signal);
  }
}

export interface LocalSideDeps {
  readonly files: Pick<RemoteFiles, 'contentOf'>;
  /** A name that is not UTF-8 cannot be in the cluster: it is told, and passed over. */
  readonly onBadName: (path: string, error: OffshoreError) => Promise<void>;
  /** Absent where nobody asks for extended attributes. */
  readonly labels?: Pick<LocalXattrs, 'read'>;
  readonly topLink?: TopLink;
  /** With it, cached entries are read without threads. */
  readonly clock?: Clock;
}

export class LocalSide implements TreeSide {
  readonly #top: string;
  readonly #deps: LocalSideDeps;
  readonly #calls: InlineCalls | undefined;

  constructor(top: string, deps: LocalSideDeps) {
    this.#top = top.replace(/\/+$/, '') || '/';
    this.#deps = deps;
    this.#calls = deps.clock && new InlineCalls(deps.clock);
  }

  pathOf(below: string): string {
    return below === '' ? this.#top : joinPath(this.#top, spellDiskPath(below, localRules));
  }

  /** Below, links stay links. */
  async top(): Promise<TreeNode | undefined> {
    const node = await findLocal(this.#top, this.#deps.topLink === 'stay' ? 'never' : 'final-symlink');
    if (node === undefined) return undefined;
    const { labels, topLink } = this.#deps;
    if (labels === undefined) return node;
    const path = node.kind === 'directory' ? joinPath(this.#top, '.') : topLink === 'stay' ? this.#top : await realLocal(this.#top);
    return withLabels(node, (await labels.read([path]))[0]);
  }

  async *list(below: string, signal: AbortSignal): AsyncGenerator<TreeEntry> {
    const names: string[] = [];
    for (const entry of await listLocal(this.pathOf(below))) {
      const name = entry.kind === 'bad-name' ? undefined : fromDiskName(entry.name, localRules);
      if (name === undefined) {
        const [shown, message] = entry.kind === 'bad-name' ? [entry.shown, 'Name is not UTF-8'] : [entry.name, 'Name is not valid on Windows'];
        await this.#deps.onBadName(joinPath(this.pathOf(below), shown), new OffshoreError('invalid-name', {}, { message }));
      } else if (!isPartialName(name)) names.push(name);
    }
    names.sort(compareUtf8);
    for (let at = 0; at < names.length; at += limits.treeGroupFilesMax) {
      const looked = await mapLimit(names.slice(at, at + limits.treeGroupFilesMax), limits.smallReadsMax, (name) => this.#look(this.#pathIn(below, name), name), signal);
      yield* await this.#labelled(looked.filter((entry): entry is TreeEntry => entry !== undefined), below);
    }
  }

  async open(): Promise<undefined> {
    return undefined;
  }

  async contentOf(below: string, _node: TreeNode, signal: AbortSignal, like?: RemoteFile): Promise<ContentId | undefined> {
    return this.#deps.files.contentOf(await openLocalSource(this.pathOf(below)), signal, like);
  }

  #pathIn(below: string, name: string): string {
    return this.pathOf(below === '' ? name : `${below}/${name}`);
  }

  async #labelled(entries: readonly TreeEntry[], below: string): Promise<readonly TreeEntry[]> {
    const read = await this.#deps.labels?.read(entries.map(({ name }) => this.#pathIn(below, name)));
    return entries.map(({ name, node }, at) => ({ name, node: withLabels(node, read?.[at]) }));
  }

  /** Undefined for what went meanwhile. */
  async #look(path: string, name: string): Promise<TreeEntry | undefined> {
    const threaded = (): Promise<TreeNode | undefined> => findLocal(path, 'never');
    const node = await (this.#calls === undefined ? threaded() : this.#calls.run(() => findLocalNow(path), threaded));
    if (node?.kind !== 'symlink') return node === undefined ? undefined : { name, node };
    return { name, node: { ...node, target: await readLocalLink(path) } };
  }
}

function withLabels(node: TreeNode, extended: readonly ExtendedAttribute[] = []): TreeNode {
  return extended.length === 0 ? node : { ...node, extended };
}

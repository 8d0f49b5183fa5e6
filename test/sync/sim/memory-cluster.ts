// A model of the cluster, as far as a synced folder uses it: a versioned tree with its history, conditional operations,
// a watch, and restores. The tests beside this directory run the same code against real clusters.

import type { ContentId, LogIndex } from '../../../src/base/ids.ts';
import { isOffshoreError } from '../../../src/base/errors.ts';
import { compareUtf8 } from '../../../src/base/utf8.ts';
import type { FileSource, ListedFile, UploadOptions } from '../../../src/client/remote-files.ts';
import type { Expect, FileContent, Operation, Outcome } from '../../../src/model/operation.ts';
import type { SyncedFiles } from '../../../src/sync/context.ts';
import { decode, encode, namesOf, refuse, sizeOf } from './content.ts';

/** Never changed, so every index keeps its own tree. */
export interface Node {
  readonly ino: number;
  readonly kind: 'file' | 'directory';
  readonly version: number;
  readonly content: string;
  readonly mode: number;
  readonly mtimeMs: number;
  readonly entries: ReadonlyMap<string, Node>;
}

export interface ClientHooks {
  /** Before and after each request. It may throw, and others may work meanwhile. */
  travel(call: string): Promise<void>;
  /** It may throw a refusal. */
  check(operation: Operation, operationId: string | undefined, node: Node | undefined): void;
}

export const topPath = '/top';

export class MemoryCluster {
  index = 1;
  /** Changes up to here are forgotten. */
  prunedThrough = 0;
  readonly #trees = new Map<number, Node>();
  #changes: { index: number; what: string; ino: number; paths: string[] }[] = [];
  readonly #restores: { from: number; to: number }[] = [];
  #lastIno = 0;

  constructor() {
    this.#trees.set(1, { ...this.#newNode('directory'), entries: new Map([['top', this.#newNode('directory')]]) });
  }

  get indexes(): readonly number[] {
    return [...this.#trees.keys()];
  }

  find(path: string, at = this.index): Node | undefined {
    let node = this.#trees.get(at) ?? refuse('pruned');
    for (const name of namesOf(path)) {
      const below = node.entries.get(name);
      if (below === undefined) return undefined;
      node = below;
    }
    return node;
  }

  /** By the path below the synced directory. */
  all(): Map<string, Node> {
    const found = new Map<string, Node>();
    const visit = (directory: Node | undefined, prefix: string): void => {
      for (const [name, node] of directory?.entries ?? []) {
        found.set(prefix + name, node);
        visit(node, `${prefix}${name}/`);
      }
    };
    visit(this.find(topPath), '');
    return found;
  }

  restore(from: number): void {
    const to = this.index + 1000;
    this.#trees.set(to, this.#trees.get(from) as Node);
    for (const index of this.indexes) if (index > from && index < to) this.#trees.delete(index);
    this.#changes = this.#changes.filter(({ index }) => index <= from);
    this.#restores.push({ from, to });
    this.index = to;
  }

  /** All operations share one index, as those of a batch do. */
  run(operations: readonly Operation[], check?: (operation: Operation, node: Node | undefined) => void): Outcome[] {
    this.#trees.set(this.index + 1, this.find('/') as Node);
    this.index += 1;
    return operations.map((operation) => {
      const paths = 'path' in operation ? [operation.path] : 'from' in operation ? [operation.from, operation.to] : [];
      try {
        const { ino, version, content } = this.#apply(operation, paths, () =>
          check?.(operation, this.find(paths[0] ?? '')),
        );
        this.#changes.push({ index: this.index, what: operation.kind, ino, paths });
        return { ok: true, index: this.index, ino, version, contentId: content } as Outcome;
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        return { ok: false, code: error.code, details: {} };
      }
    });
  }

  client({ travel, check }: ClientHooks): SyncedFiles {
    const request = async <T>(call: string, work: () => T): Promise<T> => {
      await travel(call);
      const result = work();
      await travel(`${call} response`);
      return result;
    };
    const must = (path: string, at?: number): Node => this.find(path, at) ?? refuse('not-found');
    const reader = (at?: number) => ({
      stat: (path: string) => request('stat', () => toInfo(must(path, at))),
      async *list(path: string, _: unknown, __: unknown, ___: unknown, behind = '') {
        const { kind, entries } = await request('list', () => must(path, at));
        if (kind !== 'directory') refuse('not-a-directory');
        for (const [name, node] of [...entries].sort(([left], [right]) => compareUtf8(left, right)))
          if (compareUtf8(name, behind) > 0) yield { name, node: toInfo(node) };
      },
      close: async () => undefined,
    });
    const cluster = this;
    const read = async (source: FileSource): Promise<string> => decode(await source.read(0, source.bytes));
    const files = {
      ...reader(),
      cluster: 'cluster',
      asOf: ({ index }: { index: number }) => request('asOf', () => must('/', index) && reader(index)),
      async *watch(_: string, { after }: { readonly after?: LogIndex }) {
        yield await request('watch', () => cluster.#watch(after));
      },
      run: (operations: readonly Operation[], { operationId }: { operationId?: string }) =>
        request('run', () => this.run(operations, (operation, node) => check(operation, operationId, node))),
      contents: {
        storeSmall: (small: readonly { bytes: Uint8Array }[]) =>
          request('store', () => small.map(({ bytes }) => contentOf(decode(bytes)))),
      },
      upload: async (source: FileSource, _: string, { publish }: Required<UploadOptions>) => {
        const content = await read(source);
        await request('store', () => undefined);
        return publish(contentOf(content));
      },
      contentOf: read,
      open: (path: string) =>
        request('open', () => {
          const node = must(path);
          const complete = async (_: unknown, write: (at: number, bytes: Uint8Array) => unknown) =>
            write(0, await request('fetch', () => encode(node.content)));
          return { node: toInfo(node), complete };
        }),
      readMany: (listed: readonly ListedFile[]) =>
        request('readMany', () => {
          const byIno = new Map([...this.all().values()].map((node) => [node.ino, node]));
          const current = listed.filter(({ node }) => byIno.get(node.ino)?.version === node.version);
          return new Map(current.map(({ path, node }) => [path, encode(byIno.get(node.ino)?.content ?? '')]));
        }),
    };
    return files as unknown as SyncedFiles;
  }

  #watch(after: number | undefined) {
    const { index } = this;
    if (after === undefined) return { index, changes: [], restores: [...this.#restores] };
    if (after < this.prunedThrough || !this.#trees.has(after)) refuse('pruned');
    return { index, changes: this.#changes.filter((change) => change.index > after) };
  }

  #apply(operation: Operation, [path = '', to = '']: readonly string[], check: () => void): Node {
    const node = this.find(path);
    mustMeet('expect' in operation ? operation.expect : undefined, node);
    const put = (where: string, next: Node | undefined): Node => {
      if (this.find(where.slice(0, where.lastIndexOf('/')))?.kind !== 'directory') refuse('not-found');
      check();
      this.#trees.set(this.index, withNode(this.find('/') as Node, namesOf(where), next, this.index));
      return next ?? (node as Node);
    };
    if (operation.kind === 'make-directory') return node ? refuse('exists') : put(path, this.#newNode('directory'));
    if (operation.kind === 'publish') {
      if (node?.kind === 'directory') refuse('is-a-directory');
      const own = { content: (operation.content as { contentId: string }).contentId, version: this.index };
      return put(path, { ...(node ?? this.#newNode('file')), ...own, mtimeMs: operation.attributes.mtimeMs ?? 0 });
    }
    if (node === undefined) return refuse('not-found');
    if (operation.kind === 'set-attributes')
      return put(path, { ...node, mode: operation.change.mode ?? 0, version: this.index });
    if (operation.kind === 'remove') {
      if (operation.what !== 'tree' && (operation.what === 'file') !== (node.kind === 'file')) refuse('is-a-directory');
      return operation.what !== 'tree' && node.entries.size > 0 ? refuse('not-empty') : put(path, undefined);
    }
    if (this.find(to) !== undefined) refuse('exists');
    if (to.startsWith(`${path}/`)) refuse('into-itself');
    put(to, node);
    this.#trees.set(this.index, withNode(this.find('/') as Node, namesOf(path), undefined, this.index));
    return node;
  }

  #newNode(kind: Node['kind']): Node {
    const mode = kind === 'file' ? 0o644 : 0o755;
    return { ino: ++this.#lastIno, kind, version: this.index, content: '', mode, mtimeMs: 0, entries: new Map() };
  }
}

export function contentOf(content: string): FileContent {
  return { kind: 'chunked', contentId: content as ContentId } as FileContent;
}

function mustMeet(expect: Expect | undefined, node: Node | undefined): void {
  if (expect?.kind === 'absent' && node !== undefined) refuse('exists');
  if (expect?.kind === 'version' && (node?.version !== expect.version || node.ino !== expect.ino))
    refuse('precondition-failed');
}

function withNode(
  directory: Node,
  [name = '', ...below]: readonly string[],
  node: Node | undefined,
  index: number,
): Node {
  const entries = new Map(directory.entries);
  const next = below.length === 0 ? node : withNode(entries.get(name) as Node, below, node, index);
  if (next === undefined) entries.delete(name);
  else entries.set(name, next);
  return { ...directory, entries, version: below.length === 0 ? index : directory.version };
}

function toInfo({ content, entries: _, ...node }: Node) {
  return {
    ...node,
    bytes: node.kind === 'file' ? sizeOf(content) : 0,
    contentId: node.kind === 'file' ? content : undefined,
  };
}

// trash: removed files and replaced versions, which are kept for a while. `ls` shows what was removed, `restore` brings it back, `empty` gives all of it
// up; what it says before it asks is what goes.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { shellWord } from '../../../base/shell-word.ts';
import { indexBeforeRemoval, removedAt, removedPartsOf, removedTrees } from '../../../client/history/removed-trees.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import type { RemovedNode } from '../../../model/history.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { Option } from '../../framework/base-command.ts';
import { historyText } from '../../reports/collection-text.ts';
import { formatSize, formatSpan } from '../../core/format.ts';
import { parentOf } from '../../core/remote-path.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { CollectionCommand } from './collection-command.ts';

interface TrashEntry {
  readonly node: RemovedNode;
  /** The path was removed with the tree `node`. */
  readonly inside?: { readonly path: string; readonly info: NodeInfo };
  /** The argument that selects it, if its index alone does not. */
  readonly name?: string;
}

export class Trash extends CollectionCommand {
  static override readonly names = ['trash'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'List, restore or permanently delete removed files',
    details: `trash [ls]                         list removed files and directories
trash restore PATH|INDEX [TARGET]  restore the entry last removed from PATH, or the entry at INDEX
trash purge PATH|INDEX             permanently delete one entry; a user needs root's permission (user set --purge)
trash empty                        permanently delete the trash and all history (root only)
PATH can also be inside a removed directory. If several entries have the same index, use INDEX:PATH.
\`trash empty\` also deletes older versions of existing files, even in directories configured with \`retention set\`. The space is freed after collect-grace, or immediately by \`gc run --now\`.`,
    examples: [
      ['list removed files', 'trash'],
      ['restore a file', 'trash restore /a'],
      ['show what would be deleted', 'trash empty --dry-run'],
      ['empty the trash and free its space now', 'trash empty --yes && gc run --now'],
    ],
  } as const;

  words = Option.Rest({ name: 'ls|restore|purge|empty …' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be deleted without deleting anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });
  detach = Option.Boolean('-d,--detach,--no-wait', false, { description: 'Do not wait for completion' });

  async execute(): Promise<number> {
    const [verb, ...rest] = this.words.map((word) => this.literal(word));
    if ((verb === undefined || verb === 'ls') && rest.length === 0) return this.#list();
    if (verb === 'restore' && (rest.length === 1 || rest.length === 2)) return this.#restore(rest);
    if (verb === 'empty' && rest.length === 0) return this.#empty();
    if (verb === 'purge' && rest[0] !== undefined && rest.length === 1) return this.#purge(rest[0]);
    throw new UsageProblem('expected ls, restore PATH [TARGET], purge PATH or empty');
  }

  async #purge(what: string): Promise<number> {
    const remote = await this.remote();
    const { node, inside } = await this.#find(remote, what, () => false);
    if (inside !== undefined) throw new UsageProblem(`${inside.path} was removed with ${node.path}, which can only be purged as a whole`);
    if (!this.dryRun && !this.yes) {
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem('trash purge requires --yes in a script');
      if (!(await this.confirm(`Permanently delete ${this.safe(node.path)}? (y/N)`))) return exitStatus.failed;
    }
    if (!this.dryRun) for (const { ino } of (await removedPartsOf(node, remote.history, this.signal)).toReversed()) await remote.accounts.purge(ino, this.signal);
    if (this.json) await this.jsonLine({ type: 'purge', dryRun: this.dryRun, path: node.path, ino: node.ino });
    else await this.note(`${this.dryRun ? 'Would permanently delete' : 'Permanently deleted'} ${node.path}`);
    return exitStatus.ok;
  }

  async #list(): Promise<number> {
    const { history } = await this.remote();
    if (this.json) {
      for await (const node of history.removed(this.signal)) await this.jsonLine({ type: 'removed', ...node });
      return exitStatus.ok;
    }
    let shown = 0;
    for await (const node of removedTrees(history.removed(this.signal))) {
      shown += 1;
      await this.line(`${String(node.index).padStart(7)}  ${this.timeText(node.wallMs)}  ${node.user}  ${formatSize(node.bytes, 'binary').padStart(6)}  ${this.safe(node.path)}${node.kind === 'directory' ? `/  (${node.inodes - 1} inside)` : ''}`);
    }
    if (shown === 0) await this.note('The trash is empty');
    else if (this.run.stdout.isTerminal) await this.note('To restore an entry: trash restore PATH');
    return exitStatus.ok;
  }

  async #restore([what = '', target]: readonly string[]): Promise<number> {
    const remote = await this.remote();
    const { node, inside, name = what } = await this.#find(remote, what, ({ path }) => target === undefined || path === this.remotePath(target));
    const path = target === undefined ? (inside ?? node).path : this.remotePath(target);
    // With a hint it says that a part was restored.
    const explain = (error: unknown): never => {
      throw isOffshoreError(error, 'exists') && error.details['hint'] === undefined ? isTaken(path, name) : error;
    };
    const options = { signal: this.signal, operationId: this.run.operationId };
    let nodes = inside === undefined ? node.inodes : 1 + (inside.info.treeInodes ?? 0);
    if (!this.dryRun && inside !== undefined) {
      const when = { kind: 'index', index: await indexBeforeRemoval(inside.path, node, remote.history, this.signal) } as const;
      ({ nodes } = await remote.history.copy({ path: inside.path, when }, path, { ...options, times: 'kept', replace: 'never' }).catch(explain));
    } else if (!this.dryRun) {
      const parent = parentOf(path);
      const parts = await removedPartsOf(node, remote.history, this.signal);
      await remote.history.runWhole([
        ...(parent === '/' ? [] : [{ kind: 'make-directory', path: parent, mode: 0o755, parents: 'make' } as const]),
        ...parts.map((part): GroupedOperation => ({ kind: 'attach', ino: part.ino, path: `${path}${part.relativePath}`, replace: 'never' })),
      ], options).catch(explain);
    }
    if (this.json) await this.jsonLine({ type: 'restore', dryRun: this.dryRun, path, ino: (inside?.info ?? node).ino, nodes });
    else await this.note(`${this.dryRun ? 'Would restore' : 'Restored'} ${path}`);
    return exitStatus.ok;
  }

  /** `isMeant` chooses among several entries with the same index. */
  async #find(remote: RemoteFiles, what: string, isMeant: (node: RemovedNode) => boolean): Promise<TrashEntry> {
    // INDEX, INDEX:PATH or PATH.
    const [, index, pathAfterIndex] = /^(\d{1,15})(?::(\/.*))?$/s.exec(what) ?? [];
    const written = index === undefined ? what : pathAfterIndex;
    const nodes = index === undefined ? remote.history.removed(this.signal) : removedAt(Number(index), remote.history, this.signal);
    const found = await (written === undefined ? chooseAmong(removedTrees(nodes), isMeant) : this.#findPath(remote, nodes, this.remotePath(written)));
    if (found !== undefined) return found;
    throw new OffshoreError('not-found', { hint: '`trash` lists removed files. To restore an earlier version: restore PATH --at TIME' }, { message: `${quoteName(what)} is not in the trash` });
  }

  async #findPath(remote: RemoteFiles, nodes: AsyncIterable<RemovedNode>, path: string): Promise<TrashEntry | undefined> {
    for await (const node of nodes) {
      if (node.path === path) return { node };
      if (node.inodes === 1 || !path.startsWith(`${node.path}/`)) continue;
      const info = await this.#statBefore(remote, path, node);
      if (info !== undefined) return { node, inside: { path, info } };
    }
    return undefined;
  }

  async #statBefore(remote: RemoteFiles, path: string, { index }: RemovedNode): Promise<NodeInfo | undefined> {
    try {
      return await (await remote.asOf({ kind: 'index', index: (index - 1) as LogIndex }, this.signal)).stat(path, 'never', this.signal);
    } catch (error) {
      if (!isOffshoreError(error) || !['not-found', 'not-a-directory', 'pruned'].includes(error.code)) throw error;
      return undefined;
    }
  }

  async #empty(): Promise<number> {
    const { collection } = await this.remote();
    const { waiting, chunks } = await collection.read(this.signal);
    const what = historyText(waiting);
    if (this.dryRun || what === 'nothing') {
      if (this.json) await this.jsonLine({ type: 'trash', dryRun: this.dryRun, ...waiting });
      else await this.note(what === 'nothing' ? 'The trash is empty' : `Would permanently delete ${what}`);
      return exitStatus.ok;
    }
    if (!this.yes) {
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem('empty requires --yes in a script');
      if (!(await this.confirm(`Permanently delete ${what}? This includes older versions of existing files. (y/N)`))) return exitStatus.failed;
    }
    await collection.hurry('history', this.signal);
    if (!this.detach) await this.waitFor('history');
    if (this.json) await this.jsonLine({ type: 'trash', dryRun: false, ...waiting });
    else await this.note(`${this.detach ? 'Deleting' : 'Deleted'} ${what}. The space will be freed within ${formatSpan(chunks.keptMs)}, or immediately with: gc run --now`);
    return exitStatus.ok;
  }
}

/** One transaction can remove several entries, and a guess could restore or purge the wrong one. */
async function chooseAmong(nodes: AsyncIterable<RemovedNode>, isMeant: (node: RemovedNode) => boolean): Promise<TrashEntry | undefined> {
  const all: RemovedNode[] = [];
  for await (const node of nodes) all.push(node);
  const [first, second] = all;
  if (first === undefined || second === undefined) return first && { node: first };
  const nameOf = ({ index, path }: RemovedNode): string => `${index}:${path}`;
  const node = all.find(isMeant);
  if (node !== undefined) return { node, name: nameOf(node) };
  const hint = `Add the path of one, such as ${shellWord(nameOf(first))} or ${shellWord(nameOf(second))}`;
  throw new OffshoreError('bad-request', { hint }, { message: `${all.length} entries in the trash have the index ${first.index}` });
}

/** A name that was removed is often made again. */
function isTaken(path: string, what: string): OffshoreError {
  const hint = `Restore it under another name: trash restore ${shellWord(what)} ${shellWord(`${path}.restored`)}`;
  return new OffshoreError('exists', { path, hint }, { message: `${quoteName(path)} already exists and was not replaced` });
}

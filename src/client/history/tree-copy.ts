// Copies a tree of one moment without moving a byte: built out of sight, many nodes in each batch, from the top down. Whoever attaches it brings it to
// light at once; if nobody does, it goes as a removed tree does.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { NodeVersion, Operation, Outcome } from '../../model/operation.ts';
import type { RemoteFiles } from '../remote-files.ts';
import { mustBeDone } from '../wire/session.ts';

type CopyNode = Extract<Operation, { kind: 'copy-node' }>;

/** `run`: where the copy is made; `files`: what is copied, best as of one moment. */
export interface TreeCopyDeps {
  readonly files: Pick<RemoteFiles, 'stat' | 'list' | 'formatLevel'>;
  run(operations: readonly Operation[]): Promise<readonly Outcome[]>;
}

export interface TreeCopyOptions {
  readonly signal: AbortSignal;
  readonly times: CopyNode['times'];
  readonly onProgress?: (nodes: number) => Promise<void>;
}

/** The top of a copy, and how many nodes it has. */
export interface BuiltTree {
  readonly ino: Ino;
  readonly nodes: number;
}

interface Planned {
  readonly path: string;
  readonly node: NodeInfo;
  readonly operation: CopyNode;
}

interface Directory {
  readonly path: string;
  readonly ino: Ino;
}

/** From format level 5 on, names of one file within the tree remain hard links in the copy. */
export async function buildTree(path: string, deps: TreeCopyDeps, options: TreeCopyOptions): Promise<BuiltTree> {
  const { signal, times, onProgress } = options;
  const plan = (at: string, node: NodeInfo, into?: CopyNode['into']): Planned =>
    ({ path: at, node, operation: { kind: 'copy-node', source: versionOf(node), times, ...(into === undefined ? {} : { into }) } });
  const top = plan(path, await deps.files.stat(path, 'never', signal));
  const keepsLinks = await deps.files.formatLevel(signal) >= 5;
  /** The copies of files that have several names, by the original's inode. */
  const linked = new Map<Ino, NodeVersion | 'planned'>();
  let below: Directory[] = [];
  let planned = [top];
  let nodes = 0;
  const copy = async (): Promise<readonly NodeVersion[]> => {
    const copies = await copied(planned, deps, signal);
    planned.forEach(({ path: at, node }, i) => {
      const made = mustExist(copies[i], 'every planned node is copied');
      if (node.kind === 'directory') below.push({ path: at, ino: made.ino });
      else if (linked.has(node.ino)) linked.set(node.ino, made);
    });
    nodes += planned.length;
    planned = [];
    if (nodes > 1) await onProgress?.(nodes);
    return copies;
  };
  const add = async (next: Planned): Promise<void> => {
    if (planned.push(next) >= limits.entryCommandsMax) await copy();
  };
  const { ino } = mustExist((await copy())[0], 'the top is copied');
  const links: Planned[] = [];
  while (below.length > 0) {
    const directories = below;
    below = [];
    for (const directory of directories) {
      for await (const { name, node } of deps.files.list(directory.path, signal)) {
        const next = plan(joinPath(directory.path, name), node, { directory: directory.ino, name });
        if (linked.has(node.ino)) {
          links.push(next);
          continue;
        }
        if (keepsLinks && node.links > 1) linked.set(node.ino, 'planned');
        await add(next);
      }
    }
    if (planned.length > 0) await copy();
  }
  for (const each of links) await add({ ...each, operation: { ...each.operation, source: linked.get(each.node.ino) as NodeVersion, link: true } });
  if (planned.length > 0) await copy();
  return { ino, nodes };
}

function versionOf({ ino, version, until }: NodeInfo): NodeVersion {
  return { ino, version, ...(until === undefined ? {} : { until }) };
}

/** The copies, in order. A version that was replaced after it was listed lies in history by then: it is looked up again. */
async function copied(planned: readonly Planned[], { files, run }: TreeCopyDeps, signal: AbortSignal): Promise<readonly NodeVersion[]> {
  const copies: NodeVersion[] = [];
  let open = planned.map((each, at) => ({ ...each, at }));
  for (let round = 0; open.length > 0; round += 1) {
    const outcomes = await run(open.map(({ operation }) => operation));
    const again: typeof open = [];
    for (const [i, each] of open.entries()) {
      const outcome = outcomes[i];
      if (outcome?.ok === false && outcome.code === 'changed' && round < limits.retriesDefault) {
        again.push({ ...each, operation: { ...each.operation, source: versionOf(await files.stat(each.path, 'never', signal)) } });
        continue;
      }
      const { ino, version } = mustBeDone(outcome, each);
      if (ino === undefined || version === undefined) throw new OffshoreError('bad-answer', { path: each.path });
      copies[each.at] = { ino, version };
    }
    open = again;
  }
  return copies;
}

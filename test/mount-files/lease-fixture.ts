// A mount's write-back layer over an in-memory cluster, for tests of changes made under a lease.

import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import type { Ino } from '../../src/base/ids.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../../src/model/node-info.ts';
import type { Operation, Outcome } from '../../src/model/operation.ts';
import { LeasedFiles } from '../../src/mount/leased/leased-files.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';

const { signal } = new AbortController();

/** Records every `stat` and `list` request. */
export class RecordingRemote extends MemoryRemoteFiles {
  override level = 3;
  readonly requests: string[] = [];

  override async stat(...args: Parameters<MemoryRemoteFiles['stat']>): Promise<NodeInfo> {
    this.requests.push(`stat ${args[0]}`);
    return super.stat(...args);
  }

  override list(...args: Parameters<MemoryRemoteFiles['list']>): AsyncIterable<DirectoryEntry> {
    this.requests.push(`list ${args[0]}`);
    return super.list(...args);
  }
}

/** Optional listeners, which receive the inode numbers of flushed changes. */
export const flushListeners = new WeakMap<LeasedFiles, (inos: readonly Ino[]) => void>();

export interface LeaseFixture {
  readonly remote: RecordingRemote;
  readonly files: LeasedFiles;
  readonly clock: ManualClock;
  readonly warnings: string[];
  readonly lost: string[];
  /** The path by which applications know each inode. */
  readonly paths: Map<Ino, string>;
}

export async function createLeaseFixture(): Promise<LeaseFixture> {
  const remote = new RecordingRemote();
  const clock = new ManualClock({ wallMs: 1_000_000 });
  const warnings: string[] = [];
  const lost: string[] = [];
  const paths = new Map<Ino, string>();
  const files: LeasedFiles = new LeasedFiles({
    remote,
    leases: remote.trees,
    contents: remote.contents,
    clock,
    warn: (text) => void warnings.push(text),
    at: async (ino, work) => {
      const path = paths.get(ino);
      if (path === undefined) throw new OffshoreError('changed', { ino });
      return work(path);
    },
    onCommitted: (changes) => flushListeners.get(files)?.(changes.map(({ ino }) => ino)),
    onLost: (names) => void lost.push(...names),
  });
  await remote.run([{ kind: 'make-directory', path: '/w', mode: 0o755, parents: 'must-exist' }], { signal });
  return { remote, files, clock, warnings, lost, paths };
}

export function publish(path: string, text = ''): Extract<Operation, { kind: 'publish' }> {
  return {
    kind: 'publish',
    path,
    content: { kind: 'inline', bytes: encodeUtf8(text) },
    attributes: {},
    parents: 'must-exist',
  };
}

export const mkdir = (path: string): Operation => ({
  kind: 'make-directory',
  path,
  mode: 0o755,
  parents: 'must-exist',
});
export const unlink = (path: string): Operation => ({ kind: 'remove', path, what: 'file' });

export async function must(
  files: LeasedFiles,
  ...operations: readonly Operation[]
): Promise<Extract<Outcome, { ok: true }>> {
  const outcomes = await files.run(operations, { signal });
  for (const outcome of outcomes)
    if (!outcome.ok) throw new Error(`${outcome.code} ${JSON.stringify(outcome.details)}`);
  return outcomes.at(-1) as Extract<Outcome, { ok: true }>;
}

export const flushedGroups = ({ remote }: LeaseFixture): readonly string[] =>
  remote.ran.flatMap((operation) =>
    operation.kind === 'together'
      ? [
          operation.operations
            .map(
              (each) => `${each.kind} ${'path' in each ? each.path : 'from' in each ? `${each.from} ${each.to}` : ''}`,
            )
            .join(', '),
        ]
      : [],
  );

export async function dump(files: Pick<LeasedFiles, 'stat' | 'list'>, path: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const { name, node } of files.list(path, signal)) {
    const childPath = `${path}/${name}`;
    const statResult = await files.stat(childPath, 'never', signal);
    assert.is(statResult.ino, node.ino);
    const inner = node.kind === 'directory' ? await dump(files, childPath) : [];
    const children = inner.filter(
      (line) =>
        !line
          .split(' ')[0]
          ?.slice(childPath.length + 1)
          .includes('/'),
    ).length;
    const detail = node.kind === 'file' ? node.bytes : node.kind === 'symlink' ? node.target : children;
    lines.push(`${childPath} ${node.kind} ${node.mode} ${node.uid}:${node.gid} ${detail}`, ...inner);
  }
  return lines;
}

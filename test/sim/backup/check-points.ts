// Checks that every complete point has the files that were acknowledged at its index, and keeps everything that it needs
// for as long as it is in the target.

import { hash } from 'node:crypto';
import { readPointState } from '../../../src/backup/restore/read-point.ts';
import { listPointNames, type Point, readPoints } from '../../../src/backup/store/points.ts';
import { Repository } from '../../../src/backup/store/repository.ts';
import { assert } from '../../../src/base/assert.ts';
import { emptyBytes, equalBytes } from '../../../src/base/bytes.ts';
import type { StateBlock } from '../../../src/model/backup.ts';
import { loadPoint } from '../../../src/roles/backup/load-point.ts';
import { blockKv } from '../../../src/storage/kv/kv-blocks.ts';
import { listAllChunks } from '../../../src/storage/meta/backup/chunk-list.ts';
import { pinnedView } from '../../../src/storage/meta/pinned-view.ts';
import { immediateHasher } from '../../support/immediate-hasher.ts';
import { readWhole } from '../client.ts';
import { readOnlyTarget, type TargetObjects } from './sim-target.ts';

/** Without `index`, the client does not know whether the change happened. Without `body`, a removal. */
export interface Change {
  readonly path: string;
  readonly body: Uint8Array | undefined;
  index?: number;
}

const { signal } = new AbortController();

/** Returns the number of complete points. */
export async function checkPoints(
  states: readonly TargetObjects[],
  key: Uint8Array,
  changes: readonly Change[],
): Promise<number> {
  const needs = new Map<string, readonly string[]>();
  for (const objects of states) {
    const repository = new Repository(readOnlyTarget(objects), key, { drawSecret: () => '', nowMs: () => 0 });
    await repository.index.refresh(signal);
    let hasCompletePoint = false;
    for await (const point of readPoints(repository, await listPointNames(repository, signal), signal)) {
      if (point.missingBytes > 0) continue;
      hasCompletePoint = true;
      const ids = needs.get(point.name) ?? (await restore(repository, point, changes));
      needs.set(point.name, ids);
      assert(
        ids.every((id) => repository.index.copiesOf(id).some(({ pack }) => objects.has(pack.name))),
        `backups: ${point.name} keeps its blobs`,
      );
    }
    assert(hasCompletePoint || needs.size === 0, 'backups: a complete point is always kept');
  }
  return needs.size;
}

/** Returns the ids of the blobs that the point needs, according to its state. */
async function restore(repository: Repository, point: Point, changes: readonly Change[]): Promise<readonly string[]> {
  const blocks: StateBlock[] = [];
  for await (const block of readPointState(repository, point, signal)) blocks.push(block);
  const ids = [...point.blockLists, ...blocks.map(({ rows }) => hash('sha256', rows))];
  const state = blockKv({
    lastKeys: blocks.map(({ lastKey }) => lastKey),
    rowsOf: (at) => (blocks[at] as StateBlock).rows,
  });
  for await (const page of listAllChunks(pinnedView(state, 1))) ids.push(...page.map(({ chunk }) => chunk));

  const { files } = await loadPoint({ repository, point, hasher: immediateHasher }, signal);
  for (const path of new Set(changes.map((each) => each.path))) {
    const own = changes.filter((each) => each.path === path);
    const possible = [
      own.findLast(({ index = Infinity }) => index <= point.index),
      ...own.filter(({ index }) => index === undefined),
    ];
    const found = await readWhole(files, path);
    assert(
      possible.some((each) => equalBytes(each?.body ?? emptyBytes, found ?? emptyBytes)),
      `backups: ${point.name} has ${path} as of index ${point.index}`,
    );
  }
  await files.close();
  return ids;
}

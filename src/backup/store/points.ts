// A point is one moment of a cluster: the blocks of its state, the chunks that its files need, and its secret.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { concatBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { blob, count, decodeShape, encodeShape, hexOf, listOf, struct, text } from '../../base/shape.ts';
import type { StateBlock } from '../../model/backup.ts';
import type { SecretAnswer } from '../../protocol/access-api.ts';
import {
  type BackupFormat,
  type BackupStore,
  getSealed,
  listObjects,
  putSealed,
  twinsOf,
  withoutTwinSuffix,
} from './objects.ts';
import type { Repository } from './repository.ts';

export interface PointRecord {
  readonly index: LogIndex;
  readonly wallMs: number;
  /** The header of a tracker's backup file. */
  readonly header: Uint8Array;
  readonly secret: SecretAnswer;
  /** The ids of the lists of blocks, in key order. */
  readonly blockLists: readonly string[];
  /** The ids of the lists of chunks. They may also name chunks that have become unnecessary since `listedMs`. */
  readonly chunkLists: readonly string[];
  readonly listedMs: number;
  /** The size of the listed chunks that the round did not store. 0 for a complete point. */
  readonly missingBytes: number;
}

export interface Point extends PointRecord {
  readonly name: string;
  /** Programs that cannot find the packs of a format refuse its points, before they change anything. */
  readonly format: BackupFormat;
}

export type BlockRef = Omit<StateBlock, 'rows'> & { readonly id: string };

export const blockListShape = listOf(struct<BlockRef>({ id: hexOf(32), lastKey: blob, sum: hexOf(16) }));

const pointShape = struct<PointRecord>({
  index: count(),
  wallMs: count(),
  header: blob,
  secret: struct<SecretAnswer>({ number: count(), secret: text }),
  blockLists: listOf(hexOf(32)),
  chunkLists: listOf(hexOf(32)),
  listedMs: count(),
  missingBytes: count(),
});

/** Newest first. */
export async function listPointNames(
  { target }: Pick<BackupStore, 'target'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  return [...new Set([...(await listObjects(target, 'points', signal)).keys()].map(withoutTwinSuffix))].reverse();
}

/** Skips points of which both copies are damaged. */
export async function* readPoints(
  store: Omit<BackupStore, 'drawSecret'>,
  names: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Point, void, undefined> {
  for (const name of names) {
    let bytes: Uint8Array | undefined;
    for (const twin of twinsOf(name)) bytes ??= await getSealed(store, twin, signal);
    if (bytes === undefined) continue;
    const [format] = bytes;
    if (format !== 1 && format !== 2)
      throw new OffshoreError(
        'version-unsupported',
        { hint: 'Upgrade OFFSHORE on this machine.' },
        { message: `A newer version has written to ${store.target.url}` },
      );
    yield { ...decodeShape(pointShape, bytes.subarray(1)), name, format };
  }
}

/** Returns the number of bytes written. */
export async function writePoint(store: BackupStore, point: Point, signal: AbortSignal): Promise<number> {
  const bytes = concatBytes([Uint8Array.of(point.format), encodeShape(pointShape, point)]);
  await forEachLimit(twinsOf(point.name), 2, (twin, inner) => putSealed(store, twin, bytes, inner), signal);
  return 2 * bytes.length;
}

/** Undefined if one of the lists is lost. */
export async function readBlockRefs(
  repository: Repository,
  { blockLists }: Point,
  signal: AbortSignal,
): Promise<readonly BlockRef[] | undefined> {
  const blocks: BlockRef[] = [];
  for await (const { items } of repository.readLists(blockLists, blockListShape, signal)) {
    if (items === undefined) return undefined;
    blocks.push(...items);
  }
  return blocks;
}

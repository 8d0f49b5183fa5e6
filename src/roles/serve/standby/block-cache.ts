// A backup whose metadata is kept on the standby's disk, so that a new point costs only its new blocks, and the last
// complete one can be loaded without the target. Its lock keeps a second process out of the standby.

import { RestoreRepository } from '../../../backup/restore/restore-repository.ts';
import { type Point, readBlockRefs } from '../../../backup/store/points.ts';
import type { FetchedBlob } from '../../../backup/store/repository.ts';
import { fromHex, toHex } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { type DiskKey, keyFromHex, unwrap, wrap } from '../../../storage/encryption/cipher.ts';
import { checkedOpen } from '../../../storage/kv/check-level-files.ts';
import { openLevelKv } from '../../../storage/kv/kv-level.ts';
import type { Kv, KvWrite } from '../../../storage/kv/kv.ts';
import { behind } from '../../../storage/meta/snapshot-stream.ts';
import { backupDeps } from '../../backup/targets.ts';
import type { StandbyContents } from './standby-state.ts';

/** A damaged cache is started again. */
export async function openBlockStore(directory: string): Promise<Kv> {
  const [files, folder] = [nodeFileIo(), `${directory}/blocks`];
  const open = checkedOpen(openLevelKv, files);
  try {
    return await open(folder);
  } catch (cause) {
    if (isOffshoreError(cause, 'busy'))
      throw new OffshoreError(
        'bad-option',
        { hint: 'Stop it first.' },
        { cause, message: 'This standby is already running' },
      );
    if (!isOffshoreError(cause, 'state-damaged')) throw cause;
    await files.removeFolder(folder);
    return open(folder);
  }
}

export class CachedRepository extends RestoreRepository {
  readonly #kv: Kv;
  readonly #key: DiskKey;

  constructor(kv: Kv, { address, backupKey, cacheKey }: Pick<StandbyContents, 'address' | 'backupKey' | 'cacheKey'>) {
    super(backupDeps.openTarget(address), fromHex(backupKey), backupDeps);
    this.#kv = kv;
    this.#key = keyFromHex(cacheKey);
  }

  override async *readMetadata(
    ids: readonly string[],
    signal: AbortSignal,
  ): AsyncGenerator<FetchedBlob, void, undefined> {
    for (const part of partsOf(ids, limits.backupReadBlobsMax)) {
      const rows = await this.#kv.getMany(part.map(fromHex));
      const found = new Map(part.map((id, at) => [id, rows[at] && unwrap(this.#key, id, rows[at])]));
      const missing = part.filter((id) => found.get(id) === undefined);
      if (missing.length > 0) {
        if (this.index.packs.length === 0) await this.index.refresh(signal);
        const writes: KvWrite[] = [];
        for await (const { id, bytes } of super.readMetadata(missing, signal)) {
          found.set(id, bytes);
          if (bytes !== undefined) writes.push({ kind: 'put', key: fromHex(id), value: wrap(this.#key, id, bytes) });
        }
        await this.#kv.write(writes, 'unsynced');
      }
      for (const id of part) yield { id, bytes: found.get(id) };
    }
  }

  flush(): Promise<void> {
    return this.#kv.flush();
  }

  async removeAllBut(point: Point, signal: AbortSignal): Promise<void> {
    const blocks = await readBlockRefs(this, point, signal);
    if (blocks === undefined) return;
    const needed = new Set([...point.blockLists, ...blocks.map(({ id }) => id)]);
    for (let from: Uint8Array = new Uint8Array(1); !signal.aborted; ) {
      const keys = (await this.#kv.page({ from }, { entries: limits.backupReadBlobsMax })).map(({ key }) => key);
      const last = keys.at(-1);
      if (last === undefined) return;
      const unneeded = keys.filter((key) => !needed.has(toHex(key)));
      if (unneeded.length > 0)
        await this.#kv.write(
          unneeded.map((key) => ({ kind: 'delete', key })),
          'unsynced',
        );
      from = behind(last);
    }
  }
}

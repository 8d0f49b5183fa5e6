// Reads chunks from the stores of seeders that are not running, and joins shards. Nothing is written to the disks.

import { toHex } from '../../base/bytes.ts';
import { messageOf } from '../../base/errors.ts';
import { openShard } from '../../erasure/shard-seal.ts';
import { joinShards } from '../../erasure/shards.ts';
import type { ListedChunk } from '../../model/backup.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { neededOf, fromClassCode, isCut, shardNumbers } from '../../model/storage-class.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import type { ChunkStore } from '../../storage/chunks/chunk-store.ts';
import { openSegmentChunkStore } from '../../storage/chunks/segment-chunk-store.ts';
import { type DiskKey, keyFromHex } from '../../storage/encryption/cipher.ts';
import { openWrappings } from '../../storage/encryption/key-file.ts';
import { checkedOpen } from '../../storage/kv/check-level-files.ts';
import { openGuardedKv } from '../../storage/kv/kv-guarded.ts';
import { openLevelKv } from '../../storage/kv/kv-level.ts';
import type { OpenKv } from '../../storage/kv/kv.ts';
import { retiredKeysFact } from '../../storage/meta/core/encryption/records.ts';
import type { Rows } from '../../storage/meta/core/records/tables.ts';
import { retiredLastingKeys, seederWrappingKeyOf } from '../access/lasting-keys.ts';
import type { SeederKeys } from '../seeder/disk-keys.ts';
import type { SeederDisk } from './disk-contents.ts';
import { type Scratch, readOnlySegments } from './scratch.ts';
import { repairStoreIdentity } from './seeder-identities.ts';
import { readWrappings } from './tracker-disk.ts';

export class DiskChunks {
  readonly #stores: readonly ChunkStore[];

  /** A store that cannot be opened is reported and left out. `secret` is called only for an encrypted one. */
  static async open(
    seeders: readonly SeederDisk[],
    {
      rows,
      secret,
      warn,
    }: { readonly rows: Rows; readonly secret: () => Promise<ClusterSecret>; readonly warn: (text: string) => void },
    scratch: Scratch,
  ): Promise<DiskChunks> {
    const io = readOnlySegments(nodeFileIo());
    const openIndex: OpenKv = (folder) => openGuardedKv(checkedOpen(openLevelKv, io), folder);
    const stores: ChunkStore[] = [];
    for (const disk of seeders) {
      const keys = await diskKeysOfSeeder(disk, rows, secret);
      const folder = `${await scratch.mirror(disk.data, ['store'])}/store`;
      await repairStoreIdentity({ ...disk, folder });
      await openSegmentChunkStore(
        { ...disk, folder, keys, floorBytes: 0 },
        { io, openIndex, clock: nodeClock, sha256: sha256Of },
      ).then(
        (store) => stores.push(scratch.own(store)),
        (error: unknown) => warn(`${disk.data} cannot be read: ${messageOf(error)}`),
      );
    }
    return new DiskChunks(stores);
  }

  private constructor(stores: readonly ChunkStore[]) {
    this.#stores = stores;
  }

  /** According to the indexes. */
  has(listed: ListedChunk): boolean {
    const shards = new Set(this.#partsOf(listed).map(({ key }) => key.shard));
    return shards.size >= neededOf(fromClassCode(listed.classCode), listed.bytes);
  }

  /** Undefined unless the disks have enough intact parts. The bytes match the chunk's id. */
  async read(listed: ListedChunk): Promise<Uint8Array | undefined> {
    const storageClass = fromClassCode(listed.classCode);
    const code = storageClass.kind === 'ec' && isCut(storageClass, listed.bytes) ? storageClass : undefined;
    const shards = new Map<number, Uint8Array>();
    for (const { store, key } of this.#partsOf(listed)) {
      const body = await store.read(key).catch(() => undefined);
      const shard = body && code && openShard(body, code);
      if (shard) shards.set(key.shard, shard.data);
      const whole =
        code === undefined ? body : shards.size >= code.data ? joinShards(shards, code, listed.bytes) : undefined;
      if (whole !== undefined && toHex(sha256Of([whole])) === listed.chunk) return whole;
    }
    return undefined;
  }

  #partsOf({
    classCode,
    chunk,
    bytes,
  }: ListedChunk): readonly { readonly store: ChunkStore; readonly key: ChunkKey }[] {
    const keys = Array.from({ length: shardNumbers(fromClassCode(classCode), bytes) }, (_, shard) => ({
      classCode,
      chunk,
      shard,
    }));
    return this.#stores.flatMap((store) =>
      keys.flatMap((key) => (store.lookup(key) === undefined ? [] : [{ store, key }])),
    );
  }
}

async function diskKeysOfSeeder(
  { data, incarnation }: SeederDisk,
  rows: Rows,
  askSecret: () => Promise<ClusterSecret>,
): Promise<readonly DiskKey[]> {
  const wrappings = readWrappings(data);
  if (wrappings === undefined) return [];
  const secret = await askSecret();
  const lasting = [secret.lastingKey(), ...retiredLastingKeys(secret, rows.get(retiredKeysFact, 'only') ?? [])];
  const keys = openWrappings<SeederKeys>(
    wrappings,
    lasting.map((key) => seederWrappingKeyOf(key, incarnation)),
  );
  return keys?.diskKeys.map(keyFromHex) ?? [];
}

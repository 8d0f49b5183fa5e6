// Whose store a folder is: checked at every start. Every record carries the tag made from it, so that a segment of
// another seeder, or a copy of one inside a chunk, is never taken for ours. It must never adopt a folder with segments of others.

import { fromHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterId, Incarnation } from '../../base/ids.ts';
import { decodeUtf8, encodeUtf8 } from '../../base/utf8.ts';
import type { FileIo } from '../file-io.ts';
import { tagBytes } from './core/record-format.ts';
import { segmentsFolder, slotOfName } from './segment-pool.ts';

export interface StoreIdentity {
  readonly cluster: ClusterId;
  readonly incarnation: Incarnation;
}

/** Programs that know only version 1 refuse version 2, whose records they would take for absent. */
export interface StoreVersion {
  readonly number: 1 | 2;
  /** Every chunk from this generation on is encrypted with this key. */
  readonly key?: { readonly id: string; readonly generation: number } | undefined;
}

/** The first bytes of the incarnation, which was drawn at random. */
export function tagOf(identity: StoreIdentity): Uint8Array {
  return fromHex(identity.incarnation).subarray(0, tagBytes);
}

/** Throws `wrong-cluster` for a folder of another cluster or seeder, `state-damaged` for segments without an identity. */
export async function claimFolder(folder: string, identity: StoreIdentity, io: FileIo): Promise<StoreVersion> {
  await io.makeFolder(folder);
  const found = await io.readFile(`${folder}/store.identity`);
  if (found !== undefined) {
    const [, number, owner, id, generation] = /^offshore\/store\/([12]) (\S+ \S+)(?: ([0-9a-f]{12}) (\d{1,15}))?\n$/.exec(decodeUtf8(found) ?? '') ?? [];
    if (owner !== `${identity.cluster} ${identity.incarnation}`) throw new OffshoreError('wrong-cluster', { folder, reason: 'the store belongs to another seeder' });
    if (number === '1') return { number: 1 };
    // The previous process may have died before its change of this file was durable.
    await io.syncFolder(folder);
    return { number: 2, key: id === undefined ? undefined : { id, generation: Number(generation) } };
  }
  const segments = (await io.list(segmentsFolder(folder))).filter((name) => slotOfName(name) !== undefined);
  if (segments.length > 0) throw new OffshoreError('state-damaged', { folder, reason: 'segments exist, but store.identity is missing' });
  await writeStoreIdentity({ ...identity, folder }, { number: 1 }, io);
  return { number: 1 };
}

export function writeStoreIdentity({ folder, cluster, incarnation }: StoreIdentity & { readonly folder: string }, { number, key }: StoreVersion, io: FileIo): Promise<void> {
  return io.replaceFile(`${folder}/store.identity`, encodeUtf8(`offshore/store/${number} ${cluster} ${incarnation}${key === undefined ? '' : ` ${key.id} ${key.generation}`}\n`));
}

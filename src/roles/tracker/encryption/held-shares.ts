// The key shares that this tracker holds for the others. They are not encrypted, because two locked trackers must be able
// to unlock each other. It never holds a share of its own key.

import { Mutex } from '../../../async/mutex.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { count, listOf, struct, text } from '../../../base/shape.ts';
import type { StoreKeyShareRequest } from '../../../protocol/encryption-api.ts';
import type { Peers } from '../../../security/peers.ts';
import { type KeyFile, readKeyFile, writeKeyFile } from '../../../storage/encryption/key-file.ts';
import type { FileIo } from '../../../storage/file-io.ts';

interface HeldShare {
  /** The node key of the tracker that it unlocks. */
  readonly owner: string;
  readonly serial: number;
  readonly share: string;
}

export const heldSharesFile: KeyFile<readonly HeldShare[]> = {
  name: 'key-shares',
  shape: listOf(struct<HeldShare>({ owner: text, serial: count(), share: text })),
};

export class HeldShares {
  readonly #directory: string;
  readonly #io: FileIo;
  readonly #mutex = new Mutex({ waitersMax: limits.changeWaitersMax });
  #shares: readonly HeldShare[];

  /** A damaged file counts as empty, because the owners send their shares again. */
  static async open(directory: string, io: FileIo): Promise<HeldShares> {
    const shares = await readKeyFile(heldSharesFile, directory, io).catch(ignoreOffshoreError);
    return new HeldShares(directory, io, shares ?? []);
  }

  private constructor(directory: string, io: FileIo, shares: readonly HeldShare[]) {
    this.#directory = directory;
    this.#io = io;
    this.#shares = shares;
  }

  of(owner: string): readonly string[] {
    return this.#shares.flatMap((held) => (held.owner === owner ? [held.share] : []));
  }

  /** A request that arrives late cannot remove a newer share. */
  store(owner: string, { serial, share, keepFrom }: StoreKeyShareRequest, signal: AbortSignal): Promise<void> {
    return this.#update(signal, () => {
      const kept = this.#shares.filter((held) => held.owner === owner && held.serial >= keepFrom);
      if (!kept.some((held) => held.share === share)) kept.push({ owner, serial, share });
      return [...this.#shares.filter((held) => held.owner !== owner), ...kept.slice(-limits.heldSharesMax)];
    });
  }

  /** Afterwards this disk no longer opens the disks of removed trackers. */
  dropRemoved(peers: Peers, signal: AbortSignal): Promise<void> {
    return this.#update(signal, () =>
      this.#shares.filter(({ owner }) => peers.findByKey(owner).standing !== 'removed'),
    );
  }

  #update(signal: AbortSignal, change: () => readonly HeldShare[]): Promise<void> {
    return this.#mutex.run(signal, async () => {
      const value = change();
      if (value.length === this.#shares.length && value.every((held) => this.#shares.includes(held))) return;
      await writeKeyFile(heldSharesFile, { directory: this.#directory, value }, this.#io);
      this.#shares = value;
    });
  }
}

// A seeder's disk keys. disk.key holds them, wrapped with a key that the leader supplies at each start and that is never
// stored. A wrong or missing key stops the start before the store is opened, so it cannot be mistaken for damage.

import { randomBytes } from 'node:crypto';
import { sleep } from '../../async/sleep.ts';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { UpkeepOrders, UpkeepReport } from '../../model/upkeep.ts';
import type { WrappingKeysAnswer } from '../../protocol/encryption-api.ts';
import type { StoreFormat } from '../../storage/chunks/encoding/store-format.ts';
import { type DiskKey, keyFromHex } from '../../storage/encryption/cipher.ts';
import {
  diskKeyFile,
  openWrappings,
  readKeyFile,
  toWrapping,
  writeKeyFile,
} from '../../storage/encryption/key-file.ts';
import type { FileIo } from '../../storage/file-io.ts';
import type { RoleDeps } from '../role.ts';
import type { Trackers } from './trackers.ts';

/** The encrypted contents of a seeder's disk.key. The keys are in hex, oldest first. */
export interface SeederKeys {
  readonly generation: number;
  readonly diskKeys: readonly string[];
}

export interface SeederDiskKeysDeps extends Pick<RoleDeps, 'clock' | 'log'> {
  readonly files: FileIo;
  readonly trackers: Pick<Trackers, 'wrappingKeys'>;
}

export class SeederDiskKeys {
  readonly #directory: string;
  readonly #deps: SeederDiskKeysDeps;
  #stored: SeederKeys = { generation: 0, diskKeys: [] };
  #keys: readonly DiskKey[] = [];
  /** The key that wraps disk.key, and the number of a secret that yields it. */
  #wrapping: { readonly key: DiskKey; readonly secretNumber: number } | undefined;
  /** The generation that the store is known to use. */
  #activeGeneration = 0;

  constructor(directory: string, deps: SeederDiskKeysDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  get keys(): readonly DiskKey[] {
    return this.#keys;
  }

  /** Waits for a leader if the disk is encrypted. */
  async unlock(signal: AbortSignal): Promise<void> {
    const wrappings = await readKeyFile(diskKeyFile, this.#directory, this.#deps.files);
    if (wrappings === undefined) return;
    const { current, retired, secretNumber } = await this.#fetchWrappingKeys(signal);
    const stored = openWrappings<SeederKeys>(wrappings, [current, ...retired].map(keyFromHex));
    if (stored === undefined) {
      const hint =
        'The data is unchanged. The file may be from another node, or the trackers may have been restored with an outdated secret.';
      throw new OffshoreError(
        'disk-key-wrong',
        { hint },
        { message: `Wrong key: the cluster's secret does not open ${this.#directory}/disk.key` },
      );
    }
    const key = keyFromHex(current);
    [this.#stored, this.#keys] = [stored, stored.diskKeys.map(keyFromHex)];
    if (wrappings[0]?.id === key.id) this.#wrapping = { key, secretNumber };
    this.#deps.log.info('disk.unlocked', {});
  }

  /** Brings disk.key and the store's format in line with the leader's orders. One call at a time. */
  async follow(
    {
      keyGeneration = 0,
      secretNumber = 0,
      compression,
    }: Pick<UpkeepOrders, 'keyGeneration' | 'secretNumber' | 'compression'>,
    format: StoreFormat,
    signal: AbortSignal,
  ): Promise<Pick<UpkeepReport, 'keyGeneration' | 'staleBytes' | 'wrappedWith'>> {
    if (keyGeneration > this.#stored.generation)
      await this.#save(
        { generation: keyGeneration, diskKeys: [...this.#stored.diskKeys, randomBytes(32).toString('hex')] },
        signal,
      );
    else if (this.#keys.length > 0 && secretNumber > (this.#wrapping?.secretNumber ?? 0))
      await this.#save(this.#stored, signal);
    if (await format.set({ key: this.#keys.at(-1), compresses: compression === 'on' }))
      this.#activeGeneration = this.#stored.generation;
    const stale = format.staleSegments();
    if (this.#keys.length > 1 && stale.length === 0 && this.#activeGeneration === this.#stored.generation)
      await this.#save({ ...this.#stored, diskKeys: this.#stored.diskKeys.slice(-1) }, signal);
    if (this.#keys.length === 0) return { keyGeneration: 0 };
    return {
      keyGeneration: this.#activeGeneration,
      staleBytes: stale.reduce((sum, { tail }) => sum + tail, 0),
      wrappedWith: this.#wrapping?.secretNumber ?? 0,
    };
  }

  async #save(stored: SeederKeys, signal: AbortSignal): Promise<void> {
    const { current, secretNumber } = await this.#fetchWrappingKeys(signal);
    const key = keyFromHex(current);
    if (stored !== this.#stored || key.id !== this.#wrapping?.key.id)
      await writeKeyFile(
        diskKeyFile,
        { directory: this.#directory, value: [toWrapping(key, stored)] },
        this.#deps.files,
      );
    [this.#stored, this.#keys, this.#wrapping] = [stored, stored.diskKeys.map(keyFromHex), { key, secretNumber }];
  }

  async #fetchWrappingKeys(signal: AbortSignal): Promise<WrappingKeysAnswer> {
    const { trackers, log, clock } = this.#deps;
    for (let logged = ''; ; ) {
      try {
        return await trackers.wrappingKeys(signal);
      } catch (error) {
        if (
          signal.aborted ||
          !isOffshoreError(error) ||
          error.code === 'member-removed' ||
          error.code === 'wrong-cluster'
        )
          throw error;
        if (error.code !== logged)
          log.warn('disk.locked', {
            reason: `It needs its key from the trackers: ${error.message}`,
            hint: hintOf(error),
          });
        logged = error.code;
        await sleep(limits.heartbeatMs, clock, signal);
      }
    }
  }
}

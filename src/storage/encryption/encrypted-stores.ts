// Opens a tracker's key-value stores, and converts them to the newest disk key while they are in use. An encrypted store
// is a subdirectory named after its key, and the file `encrypted` names the current one. Nothing is rewritten in place,
// because LevelDB keeps overwritten values.

import { mustNotBeAborted } from '../../async/abort.ts';
import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { decodeUtf8, encodeUtf8 } from '../../base/utf8.ts';
import type { FileIo } from '../file-io.ts';
import type { Kv, OpenKv } from '../kv/kv.ts';
import { type DiskKey, mustFindKey } from './cipher.ts';
import { encryptedKv, type IsPublicRow } from './encrypted-kv.ts';
import { MovableKv } from './movable-kv.ts';

export interface EncryptedStoresDeps {
  readonly open: OpenKv;
  readonly io: FileIo;
  /** Oldest first; empty while the disk is not encrypted. */
  readonly keys: () => readonly DiskKey[];
  readonly isPublic: IsPublicRow;
}

interface OpenStore {
  readonly folder: string;
  readonly kv: MovableKv;
  keyId: string | undefined;
  isClosing: boolean;
  converting: Promise<unknown> | undefined;
}

const pointerName = 'encrypted';
/** LevelDB data without CURRENT is refused. Without this file, an older program would create an empty store here. */
const guardName = '0.log';

export class EncryptedStores {
  readonly #deps: EncryptedStoresDeps;
  readonly #stores = new Map<string, OpenStore>();

  constructor(deps: EncryptedStoresDeps) {
    this.#deps = deps;
  }

  /** Throws `disk-key-missing` and `disk-key-wrong` before it changes anything. */
  readonly open: OpenKv = async (folder) => {
    const keyId = await this.#keyIdOf(folder);
    const kv = new MovableKv(
      await (keyId === undefined
        ? this.#deps.open(folder)
        : this.#openEncrypted(folder, mustFindKey(this.#deps.keys(), { id: keyId, what: folder }))),
    );
    const store: OpenStore = { folder, kv, keyId, isClosing: false, converting: undefined };
    const closeKv = kv.close.bind(kv);
    kv.close = async () => {
      store.isClosing = true;
      await store.converting?.catch(() => undefined);
      await closeKv();
      if (this.#stores.get(folder) === store) this.#stores.delete(folder);
    };
    try {
      // A new store is encrypted before its first write.
      if (keyId === undefined && this.#deps.keys().length > 0 && (await kv.page({}, { entries: 1 })).length === 0)
        await this.#convert(store, async () => undefined);
    } catch (error) {
      await closeKv();
      throw error;
    }
    this.#stores.set(folder, store);
    return kv;
  };

  isOpen(folder: string): boolean {
    return this.#stores.has(folder);
  }

  /** Returns true once the directory holds nothing that is unencrypted or uses an older key. One call at a time. */
  async convert(folder: string, signal: AbortSignal): Promise<boolean> {
    const store = this.#stores.get(folder);
    if (store === undefined || store.isClosing || store.kv.hasFailed) return false;
    const converting = this.#convert(store, async () => {
      mustNotBeAborted(signal);
      if (store.isClosing) throw new OffshoreError('stopping');
      const { freeBytes, totalBytes } = await this.#deps.io.space(folder);
      if (freeBytes < Math.min(limits.diskLowBytes, totalBytes * limits.diskLowShare))
        throw new OffshoreError(
          'disk-full',
          {},
          { message: `There is not enough space for an encrypted copy of ${folder}` },
        );
    });
    store.converting = converting;
    return converting;
  }

  async #convert(store: OpenStore, beforeStep: () => Promise<void>): Promise<boolean> {
    const { io, keys } = this.#deps;
    const { folder, kv } = store;
    const key = mustExist(keys().at(-1), 'conversion needs a key');
    if (store.keyId !== key.id && (await kv.closePrevious())) {
      await io.removeFolder(`${folder}/key-${key.id}`);
      const target = await this.#openEncrypted(folder, key);
      try {
        await io.syncFolder(folder);
        await kv.move({
          target,
          beforeStep,
          commit: () => io.replaceFile(`${folder}/${pointerName}`, encodeUtf8(`key-${key.id}\n`)),
        });
      } catch (error) {
        await target.close();
        // A commit that failed may still have reached the disk.
        if (!kv.hasFailed) await io.removeFolder(`${folder}/key-${key.id}`);
        throw error;
      }
      store.keyId = key.id;
    }
    if (store.keyId !== key.id || !(await kv.closePrevious())) return false;
    await this.#removeOthers(folder, `key-${key.id}`);
    return true;
  }

  async #removeOthers(folder: string, current: string): Promise<void> {
    const { io } = this.#deps;
    const names = await io.list(folder);
    for (const name of names)
      if (![current, pointerName, guardName].includes(name))
        await (name.startsWith('key-') ? io.removeFolder(`${folder}/${name}`) : io.removeFile(`${folder}/${name}`));
    if (names.includes(guardName)) await io.syncFolder(folder);
    else await io.replaceFile(`${folder}/${guardName}`, encodeUtf8('This store is encrypted.\n'));
  }

  async #keyIdOf(folder: string): Promise<string | undefined> {
    const { io } = this.#deps;
    const pointer = await io.readFile(`${folder}/${pointerName}`);
    if (pointer === undefined) return undefined;
    const id = /^key-([0-9a-f]{12})\n$/.exec(decodeUtf8(pointer) ?? '')?.[1];
    if (!(await io.list(folder)).includes(`key-${id}`))
      throw new OffshoreError('state-damaged', { folder, file: pointerName });
    // The previous process may have died before the switch was durable.
    await io.syncFolder(folder);
    return id;
  }

  async #openEncrypted(parent: string, diskKey: DiskKey): Promise<Kv> {
    const folder = `${parent}/key-${diskKey.id}`;
    return encryptedKv(await this.#deps.open(folder), { diskKey, folder, isPublic: this.#deps.isPublic });
  }
}

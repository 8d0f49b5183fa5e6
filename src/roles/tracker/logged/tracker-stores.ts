// Opens the stores of a tracker below their encryption. The log and the witness store get prewritten files once the
// cluster is at format level 6, since earlier releases would not read those. It also erases what the stores have deleted.

import { fromHex } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { blockRange } from '../../../raft/driver/log/log-records.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { Kv, OpenKv } from '../../../storage/kv/kv.ts';
import { prewrittenOpen } from '../../../storage/kv/kv-prewritten.ts';
import { keyHead, toBytes } from '../../../storage/meta/core/records/key.ts';
import { tableNumbers } from '../../../storage/meta/core/records/tables.ts';

export interface TrackerStoresDeps {
  readonly openKv: OpenKv;
  readonly files: FileIo;
  readonly drawSecret: () => string;
}

const contentRange = {
  from: toBytes(keyHead(1, tableNumbers.content)),
  to: toBytes(keyHead(1, tableNumbers.content + 1)),
};

export class TrackerStores {
  /** The cluster's format level, once it is known. */
  level = 0;
  readonly open: OpenKv;
  readonly #open = new Map<Kv, 'log' | 'state'>();

  constructor(
    { data, prewrittenBytes }: { readonly data: string; readonly prewrittenBytes: number },
    { openKv, files, drawSecret }: TrackerStoresDeps,
  ) {
    const use = {
      isEnabled: () => this.level >= 6 && prewrittenBytes > 0,
      bytes: prewrittenBytes,
      drawSalt: () => fromHex(drawSecret()),
    };
    const openQueue: OpenKv = async (folder) => {
      const kv = await openKv(folder);
      kv.useAsQueue?.(limits.queueSlackBytes);
      return kv;
    };
    this.open = async (folder) => {
      const kind = folder.startsWith(`${data}/states/`) ? 'state' : 'log';
      const kv = await (kind === 'state' ? openKv : prewrittenOpen(openQueue, files, use))(folder);
      const close = kv.close.bind(kv);
      kv.close = () => {
        this.#open.delete(kv);
        return close();
      };
      this.#open.set(kv, kind);
      return kv;
    };
  }

  /** Afterwards no file holds a compacted entry, or an earlier row of a content. */
  async erase(): Promise<void> {
    // All at once: a store waits for the pins that it has at this moment, and an idle state keeps its next one.
    await Promise.all([...this.#open].map(([kv, kind]) => kv.erase?.(kind === 'log' ? blockRange : contentRange)));
  }
}

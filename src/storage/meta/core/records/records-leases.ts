// The row of leases on trees: one for all of them, because nearly every state has none, and every change of the namespace looks.

import type { ClusterAge, Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { readHexField, readSigned, readVariant, writeHex, writeSigned } from './record-parts.ts';
import { factTable } from './records-facts.ts';

/** Inode numbers from `next` to below `end`, which only the holder gives to nodes. */
export interface NumberRange {
  readonly next: Ino;
  readonly end: Ino;
}

/** Lasts until a command ends it, also when its holder is silent: its time only says when other clients need not wait for it any more. */
export interface TreeLease {
  /** The directory; everything below it is leased too. */
  readonly top: Ino;
  /** 32 hex digits that a client drew. */
  readonly holder: string;
  readonly user: string;
  readonly granted: LogIndex;
  readonly grantedMs: WallMillis;
  readonly renewed: ClusterAge;
  /** Another client waits since then. */
  readonly recalled?: ClusterAge;
  /** In order; those that are used up are gone. */
  readonly numbers: readonly NumberRange[];
}

/** Absent where there is no lease. */
export const treeLeasesFact = factTable<readonly TreeLease[]>(
  13,
  (writer, rows) => {
    writer.varint(rows.length);
    for (const row of rows) {
      writeHex(writer.varint(row.top), row.holder);
      writeSigned(writer.text(row.user).varint(row.granted), row.grantedMs);
      writer.varint(row.renewed).u8(row.recalled === undefined ? 0 : 1);
      if (row.recalled !== undefined) writer.varint(row.recalled);
      writer.varint(row.numbers.length);
      for (const { next, end } of row.numbers) writer.varint(next).varint(end);
    }
  },
  (reader) =>
    reader.list(23, (): TreeLease => {
      const head = { top: reader.varint() as Ino, holder: readHexField(reader, 16), user: reader.text() };
      const times = {
        granted: reader.varint() as LogIndex,
        grantedMs: readSigned(reader) as WallMillis,
        renewed: reader.varint() as ClusterAge,
      };
      const isRecalled = readVariant(reader, ['held', 'recalled'] as const) === 'recalled';
      const recalled = isRecalled ? { recalled: reader.varint() as ClusterAge } : {};
      const numbers = reader.list(2, () => ({ next: reader.varint() as Ino, end: reader.varint() as Ino }));
      return { ...head, ...times, ...recalled, numbers };
    }),
);

/** Cluster age from which on it may be ended for other clients, if its holder does not renew it. */
export function endOf({ renewed, recalled }: Pick<TreeLease, 'renewed' | 'recalled'>): number {
  return Math.min(renewed + limits.treeLeaseMs, (recalled ?? Infinity) + limits.treeRecallMs);
}

/** "replay" in ASCII. No client may name a holder that begins with it. */
const sealedPrefix = '7265706c6179';

/** The lease passes to the leader, which replays its journal. Its former holder now waits like any other client. */
export function sealed(lease: TreeLease): TreeLease {
  const digits = (value: number, length: number): string => value.toString(16).padStart(length, '0').slice(-length);
  return { ...lease, holder: sealedPrefix + digits(lease.granted, 12) + digits(lease.top, 8) };
}

/** Also for a batch: whether it is part of a replay. */
export function isSealed({ holder }: { readonly holder?: string | undefined }): boolean {
  return holder?.startsWith(sealedPrefix) === true;
}

// A standby leaves a receipt in the target after each complete cycle, because the target is the only place that both
// sites are known to reach. Runners pass receipts on to their cluster, and stop once a standby has taken over.

import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { count, decodeShape, encodeShape, oneOf, struct, text } from '../base/shape.ts';
import type { StandbyRecord } from '../model/standby.ts';
import { type BackupStore, getSealed, listObjects, putSealed } from './store/objects.ts';

export interface Receipt {
  readonly name: string;
  readonly provedMs: number;
  readonly pointMs: number;
  readonly state: 'following' | 'promoted';
}

const receiptShape = struct<Receipt>({
  name: text,
  provedMs: count(),
  pointMs: count(),
  state: oneOf(['following', 'promoted']),
});

export function writeReceipt(store: BackupStore, id: string, receipt: Receipt, signal: AbortSignal): Promise<void> {
  return putSealed(store, `standbys/${id}`, encodeShape(receiptShape, receipt), signal);
}

/** Throws if another cluster has taken over this backup. */
export async function exchangeReceipts(
  store: BackupStore,
  {
    known,
    nowMs,
    record,
  }: {
    readonly known: readonly StandbyRecord[];
    readonly nowMs: number;
    readonly record: (standby: StandbyRecord) => Promise<void>;
  },
  signal: AbortSignal,
): Promise<void> {
  const receipts = new Map<string, Receipt>();
  // A key that was restricted to the other directories must still make backups.
  const listed = await listObjects(store.target, 'standbys', signal).catch(ignoreOffshoreError);
  for (const object of [...(listed?.keys() ?? [])].slice(0, limits.standbyReceiptsMax)) {
    const bytes = await getSealed(store, object, signal);
    if (bytes !== undefined) receipts.set(object.slice('standbys/'.length), decodeShape(receiptShape, bytes));
  }
  for (const { id, name, provedMs, pointMs, state } of known)
    if (state === 'promoted' && receipts.get(id)?.state !== 'promoted')
      await writeReceipt(store, id, { name, provedMs, pointMs, state }, signal);
  for (const [id, { name, provedMs: receiptMs, pointMs, state }] of receipts) {
    const old = known.find((each) => each.id === id);
    const isNew = old?.receiptMs !== receiptMs;
    if (old?.state === 'promoted' || (old?.state === 'forgotten' && !isNew)) continue;
    if (isNew) await record({ id, name, receiptMs, provedMs: Math.min(receiptMs, nowMs), pointMs, state: 'following' });
    if (state === 'promoted') throw takenOverError(name, store.target.url);
  }
}

function takenOverError(name: string, url: string): OffshoreError {
  const hint = `Stop this cluster, and let its machines join that one. If that one is gone: offshore backup forget-standby ${name}`;
  const message = `The standby ${name} was promoted, and now writes to ${url}`;
  return new OffshoreError('unsafe-change', { hint }, { message });
}

// Interim responses with which a node reports how much of a request has moved (docs/formats.md, "Receipts"). The sender
// cannot see that itself: kernels and proxies accept megabytes long before they are transmitted.

import type { Headers } from './send.ts';

/** In a request it asks for receipts. In a receipt it gives the bytes since the previous one. */
export const receiptHeader = 'offshore-receipt';

export const receiptStatus = 102;

export interface Receipt {
  readonly bytes: number;
  readonly leg: 'direct' | 'relayed';
}

export function formatReceipt({ bytes, leg }: Receipt): string {
  return leg === 'direct' ? String(bytes) : `${bytes};relayed`;
}

/** Any other interim response is a receipt for no bytes. */
export function parseReceipt(headers: Headers): Receipt {
  const [, bytes = 0, relayed] = /^(\d{1,9})(;relayed)?$/.exec(headers[receiptHeader] ?? '') ?? [];
  return { bytes: Number(bytes), leg: relayed === undefined ? 'direct' : 'relayed' };
}

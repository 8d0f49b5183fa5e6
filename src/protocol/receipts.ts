// Interim responses with which a node reports how much of a request has moved (docs/formats.md, "Receipts"). The sender
// cannot see that itself: kernels and proxies accept megabytes long before they are transmitted.

import type { Headers } from './send.ts';

/** In a request it asks for receipts. In a receipt it gives the bytes since the previous one. */
export const receiptHeader = 'offshore-receipt';

export const receiptStatus = 102;

/** 0 for any other interim response. */
export function receiptBytesOf(headers: Headers): number {
  const text = headers[receiptHeader] ?? '';
  return /^\d{1,9}$/.test(text) ? Number(text) : 0;
}

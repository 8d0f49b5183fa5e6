// Saves the logs that tests write while a release's formats are being pinned (write-pins.ts).

import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';

const file = process.env['OFFSHORE_RECORD_LOGS'];
const ids = new WeakMap<object, string>();

export function recordEntry(log: object, data: Uint8Array): void {
  if (file === undefined) return;
  if (!ids.has(log)) ids.set(log, randomUUID());
  appendFileSync(file, `${ids.get(log)} ${Buffer.from(data).toString('base64')}\n`);
}

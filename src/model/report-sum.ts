// An 8-byte checksum over all of a seeder's reports. The seeder and the leader each maintain it; if the two differ, the
// leader is missing a report or has a stale one. It detects loss, not tampering.

import type { InventoryReport } from './feed.ts';

export class ReportSum {
  #high = 0;
  #low = 0;

  /** Adds a report, or removes it if it is already included. */
  toggle(report: InventoryReport): void {
    const { classCode, partition, of, index, count, digest, others, deletionsPending, wanted } = report;
    const identity = [classCode, partition, of].join('/');
    const inventory = `${index}/${count}/${digest}/${others}/${deletionsPending}`;
    const text = `${identity}/${inventory}/${wanted?.chunks ?? ''}/${wanted?.bytes ?? ''}/${wanted?.sum ?? ''}`;
    this.#high ^= mixHash(text, 0x9747b28c);
    this.#low ^= mixHash(text, 0x3c6ef372);
  }

  /** 16 hex digits. */
  get text(): string {
    return [this.#high, this.#low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }
}

/** Not a CRC, which is linear: identical changes in two reports would cancel out. */
function mixHash(text: string, seed: number): number {
  let hash = seed;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x85ebca6b);
    hash ^= hash >>> 13;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

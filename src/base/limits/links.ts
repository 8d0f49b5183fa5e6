// Bounds of links, their upload forms, and zip downloads.

import { day, hour, KiB } from './measures.ts';

export const linkLimits = {
  /** How long a link to a file may last (refused with `bad-option`), and how long it does when nobody says. */
  shareMsMax: 30 * day,
  shareMsDefault: 1 * hour,
  /** Files that one form stores; the rest is named as not stored. */
  gatewayFormFilesMax: 1000,
  /** What a form says of one file before its bytes, its name above all (refused with `bad-request`). */
  gatewayFormHeadBytesMax: 8 * KiB,
  /** Files and folders in one zip; more is refused with `too-many` before the first byte. Their list counts against the caller's share of memory. */
  zipEntriesMax: 100_000,
} as const;

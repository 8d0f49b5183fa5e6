// Limits on links, their upload forms, and zip downloads.

import { day, hour, KiB } from './measures.ts';

export const linkLimits = {
  /** The maximum lifetime of a link to a file (more is refused with `bad-option`), and the default. */
  shareMsMax: 30 * day,
  shareMsDefault: 1 * hour,
  /** Files that one form stores. The rest are reported as not stored. */
  gatewayFormFilesMax: 1000,
  /** The headers of one file in a form, mainly its name (more is refused with `bad-request`). */
  gatewayFormHeadBytesMax: 8 * KiB,
  /** Files and folders in one zip; more is refused with `too-many` before the first byte. Their list counts against the caller's share of memory. */
  zipEntriesMax: 100_000,
} as const;

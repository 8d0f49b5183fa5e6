// Limits on links, their upload forms, and zip downloads.

import { day, hour, KiB } from './measures.ts';

export const linkLimits = {
  /** The maximum lifetime of a link to a file (more is refused with `bad-option`), and the default. */
  shareMsMax: 36_500 * day,
  /** A larger directory is listed for guests in byte order, so that its page needs no buffer. */
  guestSortedEntriesMax: 5000,
  /** Numbered names that an upload form tries when a name is taken. Then it refuses the file. */
  uploadRenamesMax: 100,
  shareMsDefault: 1 * hour,
  /** Files that one form stores. The rest are reported as not stored. */
  gatewayFormFilesMax: 1000,
  /** The headers of one file in a form, mainly its name (more is refused with `bad-request`). */
  gatewayFormHeadBytesMax: 8 * KiB,
  /** Files and folders in one zip; more is refused with `too-many` before the first byte. Their list counts against the caller's share of memory. */
  zipEntriesMax: 100_000,
  /** A host name that takes longer to resolve counts as public. */
  linkLookupMsMax: 2000,
  /** How long the creation of the CA for devices waits for the URL of links. It then omits that name. */
  gatewayUrlWaitMs: 3000,
} as const;

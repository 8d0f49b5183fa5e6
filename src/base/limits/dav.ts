// Limits of WebDAV.

import { KiB, MiB, minute, second } from './measures.ts';

export const davLimits = {
  /** The size of a request body, and separately of its names with their namespaces expanded. */
  davXmlBytesMax: MiB,
  davXmlDepthMax: 32,
  davXmlElementsMax: 10_000,
  /** Properties that one request names, and the length of these names in the response, which repeats them for each entry. More is refused with 400. */
  davPropertiesMax: 200,
  davPropertyNamesCharsMax: 32 * KiB,
  /** Bytes that one PROPFIND reads to recompute stale checksums. Further files are listed without checksums. */
  davRehashBytesMax: 64 * MiB,
  /** A PROPFIND of infinite depth is refused for a larger tree. */
  davTreeNodesMax: 10_000,
  /**
   * Consecutive requests of one kind are one operation in the log, until a pause or the total duration exceeds these.
   */
  davOperationGapMs: 10 * second,
  davOperationMsMax: 10 * minute,
  /**
   * A save that spans several requests is recognized within this time, among this many of the client's latest changes.
   * Idle clients are evicted after the same time.
   */
  davSaveMsMax: minute,
  davRecentChangesMax: 16,
} as const;

// Bounds of WebDAV.

import { KiB, MiB, minute, second } from './measures.ts';

export const davLimits = {
  /** Of a body, and again of its names with their namespaces written out. */
  davXmlBytesMax: MiB,
  davXmlDepthMax: 32,
  davXmlElementsMax: 10_000,
  /** Properties that one request names, and the length of these names in the response, which repeats them for each entry. More is refused with 400. */
  davPropertiesMax: 200,
  davPropertyNamesCharsMax: 32 * KiB,
  /** Bytes that one PROPFIND reads to replace outdated checksums; further files are listed without any. */
  davRehashBytesMax: 64 * MiB,
  /** A PROPFIND of infinite depth is refused for a larger tree. */
  davTreeNodesMax: 10_000,
  /** Requests of one kind are one operation in the log, until such a pause or such a length. */
  davRunPauseMs: 10 * second,
  davRunMsMax: 10 * minute,
  /** A save in several requests is recognized within this time, among so many of the client's latest changes. Idle clients are forgotten after it. */
  davSaveMsMax: minute,
  davSaveNotesMax: 16,
} as const;

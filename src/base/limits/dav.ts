// Bounds of WebDAV.

import { MiB, minute, second } from './measures.ts';

export const davLimits = {
  davXmlBytesMax: MiB,
  davXmlDepthMax: 32,
  davXmlElementsMax: 10_000,
  davPropertiesMax: 200,
  /** A PROPFIND of infinite depth is refused for a larger tree. */
  davTreeNodesMax: 10_000,
  /** Requests of one kind are one operation in the log, until such a pause or such a length. */
  davRunPauseMs: 10 * second,
  davRunMsMax: 10 * minute,
} as const;

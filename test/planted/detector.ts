// Who may notice a planted bug: the simulator (of trackers alone, or of the whole cluster), the exhaustive search of the core, etcd's scripts, the model of the interfaces or of open files, or a test file by its path. A detector only
// counts when it says which rule was broken, and when it finds nothing in the unaltered program.

import type { PlantedBug } from './planted-bug.ts';

export type DetectorName = 'simulator' | 'cluster simulator' | 'recovery simulator' | `explore ${string}` | 'scripts' | 'interfaces' | 'open-files' | `${'src' | 'test'}/${string}.test.ts`;

/** `says`: the first sentence about a broken rule. `tried`: seeds, states, directives or tests until then. */
export type Finding =
  | { readonly kind: 'noticed'; readonly says: string; readonly tried: number; readonly seconds: number; readonly seed?: number }
  | { readonly kind: 'missed'; readonly tried: number; readonly seconds: number }
  /** It ended without a word about any rule: a crash, a hang, a build that failed. */
  | { readonly kind: 'no-verdict'; readonly why: string };

export interface SearchBounds {
  readonly seedsMax: number;
  readonly secondsMax: number;
  readonly firstSeed: number;
}

/** Looks at the program with this bug; without one, at the program as it is. */
export type Detector = (bug: PlantedBug | undefined, bounds: SearchBounds) => Promise<Finding>;

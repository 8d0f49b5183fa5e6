// One planted bug before its detectors, in their order, until one notices it. What notices a bug must find nothing in the program as it
// is, on the same seed: a detector that always complains proves nothing.

import { messageOf } from '../../src/base/errors.ts';
import type { Detector, DetectorName, Finding, SearchBounds } from './detector.ts';
import type { PlantedBug } from './planted-bug.ts';
import { exploration } from './exploration.ts';
import { runLiveModel } from './live-model.ts';
import { scripts } from './scripts.ts';
import { simulator } from './simulator.ts';
import { testFile } from './test-file.ts';

export interface TrialResult {
  readonly bug: PlantedBug;
  /** In the order of its detectors; the last one noticed it, or none did. */
  readonly findings: readonly { readonly by: DetectorName; readonly finding: Finding }[];
}

type Noticed = Finding & { readonly kind: 'noticed' };

/** Who noticed the bug; undefined when nobody did. */
export function noticedBy({ findings }: TrialResult): { readonly by: DetectorName; readonly finding: Noticed } | undefined {
  const last = findings.at(-1);
  return last?.finding.kind === 'noticed' ? { by: last.by, finding: last.finding } : undefined;
}

/** Most bugs show on the first seeds, or never in the simulator: every detector looks briefly before one of them looks for long. */
const seedsOfBriefLook = 10;

export class Trials {
  readonly #bounds: SearchBounds;
  readonly #complained: (by: DetectorName, finding: Finding) => void;
  /** What detectors, on the seed where they have any, find in the unaltered program. */
  readonly #unaltered = new Map<string, Promise<Finding>>();

  /** `complained`: a detector finds something in the program as it is, and does not count there. */
  constructor(bounds: SearchBounds, complained: (by: DetectorName, finding: Finding) => void) {
    this.#bounds = bounds;
    this.#complained = complained;
  }

  async hold(bug: PlantedBug): Promise<TrialResult> {
    const brief = await this.#holdFor(bug, Math.min(seedsOfBriefLook, this.#bounds.seedsMax));
    return noticedBy(brief) !== undefined || this.#bounds.seedsMax <= seedsOfBriefLook ? brief : this.#holdFor(bug, this.#bounds.seedsMax);
  }

  async #holdFor(bug: PlantedBug, seedsMax: number): Promise<TrialResult> {
    const findings: { by: DetectorName; finding: Finding }[] = [];
    for (const by of bug.detectors) {
      const finding = await this.#look(bug, by, seedsMax);
      findings.push({ by, finding });
      if (finding.kind === 'noticed') break;
    }
    return { bug, findings };
  }

  /** Goes on behind a seed that fails without any bug, too. */
  async #look(bug: PlantedBug, by: DetectorName, seedsMax: number): Promise<Finding> {
    const detector = detectorOf(by);
    let [tried, seconds] = [0, 0];
    for (;;) {
      const bounds = { firstSeed: this.#bounds.firstSeed + tried, seedsMax: seedsMax - tried, secondsMax: this.#bounds.secondsMax - seconds };
      const finding = await detector(bug, bounds).catch((error: unknown): Finding => ({ kind: 'no-verdict', why: messageOf(error) }));
      if (finding.kind === 'no-verdict') return finding;
      [tried, seconds] = [tried + finding.tried, seconds + finding.seconds];
      if (finding.kind === 'missed' || await this.#isSilentWithout(by, finding)) return { ...finding, tried, seconds };
      if (finding.seed === undefined || tried >= seedsMax || seconds >= this.#bounds.secondsMax) return { kind: 'missed', tried, seconds };
    }
  }

  async #isSilentWithout(by: DetectorName, { seed }: Noticed): Promise<boolean> {
    const key = `${by} ${seed}`;
    const known = this.#unaltered.get(key);
    const looking = known ?? detectorOf(by)(undefined, { ...this.#bounds, ...(seed === undefined ? {} : { firstSeed: seed, seedsMax: 1 }) });
    this.#unaltered.set(key, looking);
    const finding = await looking;
    if (known === undefined && finding.kind !== 'missed') this.#complained(by, finding);
    return finding.kind === 'missed';
  }
}

function detectorOf(name: DetectorName): Detector {
  if (name === 'simulator') return simulator('trackers');
  if (name === 'recovery simulator') return simulator('recovery');
  if (name === 'cluster simulator') return simulator('cluster');
  if (name === 'scripts') return scripts;
  if (name === 'interfaces' || name === 'open-files') return (bug, bounds) => runLiveModel(name, bug, bounds);
  return name.startsWith('explore ') ? exploration(name.slice('explore '.length)) : testFile(name);
}

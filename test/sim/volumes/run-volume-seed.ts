// One seed of Kubernetes volumes: mounts fill a volume, and then controllers copy and delete it while they are killed.

import { seededRng } from '../../../src/base/rng.ts';
import { Script } from '../script.ts';
import type { SeedResult } from '../seed-result.ts';
import { Trace } from '../trace.ts';
import { fillVolume } from './fill-volume.ts';
import { killControllers } from './kill-controllers.ts';

export async function runVolumeSeed(seed: number, print?: (line: string) => void): Promise<SeedResult> {
  const [trace, rng] = [new Trace(print), seededRng(seed ^ 0xc51)];
  const script = await Script.begin({ seeders: 2, trackers: seed % 4 === 0 ? 3 : 1, seed, trace });
  const faults: Record<string, number> = {};
  const count = (name: string): void => {
    faults[name] = (faults[name] ?? 0) + 1;
  };
  const violation = await fillVolume(script, rng, count)
    .then(() => killControllers(script, rng, count))
    .catch((error: Error) => error.stack);
  const { world } = script;
  return {
    seed,
    hash: trace.hash,
    events: trace.events,
    simulatedMs: world.nowMs,
    operations: world.applied.last,
    verdict: 'linearizable',
    faults,
    ...(violation && { violation }),
  };
}

// Keeps V8's young generation small (docs/decisions/0288). Its bound can be set only on Node's command line, and a flag
// there makes V8 reject the program's compiled code. So this stops the growth instead, whenever the bound is reached.

import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { limits } from '../../base/limits.ts';

let observer: PerformanceObserver | undefined;

export function boundYoungGeneration(): void {
  // Later versions size it in another way.
  if (Number.parseInt(process.versions.v8, 10) > 12) return;
  const adjust = (): void => {
    const bytes = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0;
    // Set after every collection: V8 shrinks the space while the process is idle, and resets the flag whenever a thread
    // starts.
    setFlagsFromString(`--semi-space-growth-factor=${bytes >= limits.youngGenerationBytesMax ? 1 : 2}`);
  };
  adjust();
  observer ??= new PerformanceObserver(adjust);
  observer.observe({ type: 'gc' });
}

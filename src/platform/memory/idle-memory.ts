// Returns memory to the system once a process is idle: it empties pools and caches, collects garbage, and has glibc
// release its free pages. Under load only garbage is released, since new pages are expensive (docs/decisions/0288).

import { PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { sleep } from '../../async/sleep.ts';
import { reclaimMemory } from '../../async/reclaimable-memory.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { loadFfi } from '../bundled-file.ts';
import { collectGarbage } from './garbage.ts';
import { IdlePeriods, readCpuTimes } from './idle-periods.ts';

/** Runs until `signal` aborts. */
export async function releaseMemoryWhenIdle(clock: Clock, signal: AbortSignal): Promise<void> {
  const observer = releaseGarbageUnderLoad(clock);
  signal.addEventListener('abort', () => observer.disconnect(), { once: true });
  let baselineBytes = 0;
  const periods = new IdlePeriods(readCpuTimes());
  while (!signal.aborted) {
    await sleep(limits.idleCheckMs, clock, signal).catch(() => undefined);
    if (signal.aborted) return;
    if (periods.end(readCpuTimes()) === 'wait' || process.memoryUsage.rss() < baselineBytes + limits.idleGrowthBytes)
      continue;
    await reclaimMemory();
    await shrinkHeap(clock, signal);
    baselineBytes = returnFreePages();
  }
}

/** Runs after V8's own collections, so it never wakes an idle process. */
function releaseGarbageUnderLoad(clock: Clock): PerformanceObserver {
  let baselineBytes = process.memoryUsage.rss();
  let keptBufferBytes = 0;
  let checkedMs = clock.monotonicMs();
  const observer = new PerformanceObserver(() => {
    if (clock.monotonicMs() - checkedMs < limits.busyCheckMs) return;
    checkedMs = clock.monotonicMs();
    baselineBytes = Math.min(baselineBytes, process.memoryUsage.rss());
    if (process.memoryUsage.rss() < baselineBytes + limits.busyGrowthBytes) return;
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    keptBufferBytes = Math.min(keptBufferBytes, arrayBuffers);
    if (
      arrayBuffers >= Math.max(limits.busyBufferBytesMin, keptBufferBytes + limits.busyGrowthBytes) &&
      heapUsed <= limits.busyHeapBytesMax
    ) {
      collectGarbage('all');
      // V8 frees buffers on another thread, and the second collection waits for that.
      collectGarbage('young');
      keptBufferBytes = process.memoryUsage().arrayBuffers;
    }
    baselineBytes = returnFreePages();
  });
  observer.observe({ type: 'gc' });
  return observer;
}

let trim: ReturnType<typeof loadTrim>;

/** Returns the resident bytes afterwards. */
function returnFreePages(): number {
  trim ??= loadTrim();
  trim?.(0);
  return process.memoryUsage.rss();
}

/** Left alone, V8 would compact the heap 100 s after a collection, when the process may be busy again. */
async function shrinkHeap(clock: Clock, signal: AbortSignal): Promise<void> {
  setFlagsFromString('--optimize-for-size');
  // V8 frees buffers on another thread, and the second collection waits for that.
  collectGarbage('all');
  collectGarbage('all');
  await sleep(limits.heapShrinkMs, clock, signal).catch(() => undefined);
  setFlagsFromString('--no-optimize-for-size');
}

/** `malloc_trim(3)`. Where it cannot be loaded, the process only keeps more memory. */
function loadTrim(): ((padBytes: number) => unknown) | undefined {
  try {
    return loadFfi()?.load('libc.so.6').func('int malloc_trim(size_t)');
  } catch {
    return undefined;
  }
}

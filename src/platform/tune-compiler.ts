// Tunes V8's optimizing compiler for nodes and mounts (docs/decisions/0284). By default it waits for thousands of calls and then
// inlines deeply, so a burst of requests runs in slow code while the compiler competes with it for the processor.

import { setFlagsFromString } from 'node:v8';
import { testSwitches } from './test-switches.ts';

const limitInlining = '--max-inlined-bytecode-size-cumulative=150';

/** V8 optimizes a function after some ticks, and counts one each time the function has run its budget of bytecode. */
const flags = {
  // For a process that spends its time in JavaScript. It is permanent.
  early: [
    limitInlining,
    '--interrupt-budget=2500',
    '--ticks-before-optimization=3',
    '--bytecode-size-allowance-per-tick=150',
    '--max-bytecode-size-for-early-opt=81',
  ],
  // For a process that spends its time in hashes and system calls.
  late: [limitInlining, '--interrupt-budget=500000'],
  // Like `late`, for a process that may switch to `early`. A new budget applies only from a function's next tick, so
  // ticks are frequent.
  'late-for-now': [
    limitInlining,
    '--interrupt-budget=50000',
    '--ticks-before-optimization=20',
    '--bytecode-size-allowance-per-tick=12',
    '--max-bytecode-size-for-early-opt=0',
  ],
  // For a mount, whose requests all take the same short path. It may switch to `early` too.
  'hot-paths': [
    '--interrupt-budget=50000',
    '--ticks-before-optimization=1',
    '--bytecode-size-allowance-per-tick=25',
    '--max-bytecode-size-for-early-opt=0',
  ],
} as const;

export type Tuning = keyof typeof flags;

let isEarly = false;

export function tuneCompiler(requested: Tuning): void {
  const tuning = testSwitches.isShortLived ? 'late' : requested;
  // Later versions have a quick compiler between the two tiers, and lack some of these flags.
  if (isEarly || !process.versions.v8.startsWith('11.3.')) return;
  isEarly = tuning === 'early';
  for (const flag of flags[tuning]) setFlagsFromString(flag);
  // Code that is optimized late at least skips the interpreter.
  if (!isEarly) setFlagsFromString('--always-sparkplug');
}

// Tunes V8's optimizing compiler for nodes and mounts (docs/decisions/0284). By default it waits for thousands of calls and then
// inlines deeply, so a burst of requests runs in slow code while the compiler competes with it for the processor.

import { setFlagsFromString } from 'node:v8';

/**
 * V8 optimizes a function after some ticks, and counts one each time the function has run its budget of bytecode. A new
 * budget only applies from the function's next tick. So `late` has many small budgets, and `early` can take over soon.
 */
const flags = {
  early: [
    '--interrupt-budget=2500',
    '--ticks-before-optimization=3',
    '--bytecode-size-allowance-per-tick=150',
    '--max-bytecode-size-for-early-opt=81',
  ],
  late: [
    '--interrupt-budget=50000',
    '--ticks-before-optimization=20',
    '--bytecode-size-allowance-per-tick=12',
    '--max-bytecode-size-for-early-opt=0',
    // Code that is optimized late at least skips the interpreter.
    '--always-sparkplug',
  ],
} as const;

let isEarly = false;

/** `early` suits a process that spends its time in JavaScript, and not in hashes and system calls. It is permanent. */
export function tuneCompiler(optimizes: 'early' | 'late'): void {
  // Later versions have a quick compiler between the two tiers, and lack some of these flags.
  if (isEarly || !process.versions.v8.startsWith('11.3.')) return;
  isEarly = optimizes === 'early';
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=150');
  for (const flag of flags[optimizes]) setFlagsFromString(flag);
}

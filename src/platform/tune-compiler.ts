// Tunes V8's optimizing compiler for nodes and mounts (docs/decisions/0284). By default it waits for thousands of calls and then
// inlines deeply, so a burst of requests runs in slow code while the compiler competes with it for the processor.

import { setFlagsFromString } from 'node:v8';

let isEarly = false;

/** `early` suits a process that spends its time in JavaScript, and not in hashes and system calls. It is permanent. */
export function tuneCompiler(optimizes: 'early' | 'late'): void {
  // Later versions have a quick compiler between the two tiers, and lack the second flag.
  if (isEarly || !process.versions.v8.startsWith('11.3.')) return;
  isEarly = optimizes === 'early';
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=150');
  setFlagsFromString(`--interrupt-budget=${optimizes === 'early' ? 2500 : 500_000}`);
  // Code that is optimized late at least skips the interpreter.
  if (optimizes === 'late') setFlagsFromString('--always-sparkplug');
}

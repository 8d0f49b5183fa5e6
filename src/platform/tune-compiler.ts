// Tunes V8's optimizing compiler for nodes (docs/decisions/0284). By default it waits for thousands of calls and then
// inlines deeply, so a burst of requests runs in slow code while the compiler competes with it for the processor.

import { setFlagsFromString } from 'node:v8';

export function tuneCompiler(): void {
  // Later versions have a quick compiler between the two tiers, and lack the second flag.
  if (!process.versions.v8.startsWith('11.3.')) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=150');
  setFlagsFromString('--interrupt-budget=2500');
}

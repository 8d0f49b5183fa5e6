// V8's flags for test processes. A test runs much code a few times, so by default V8 spends more time interpreting and
// optimizing it than that saves. Together these save about a quarter of the processor time.

export const v8Flags = [
  '--always-sparkplug',
  '--no-flush-bytecode',
  '--initial-old-space-size=256',
  '--min-semi-space-size=16',
  '--single-threaded-gc',
  '--max-inlined-bytecode-size-cumulative=150',
  ...(process.versions.v8.startsWith('11.3.') ? ['--interrupt-budget=400000'] : []),
];

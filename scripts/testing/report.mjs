// The summary of a test run: the skipped tests grouped by reason, and the last line.
// A result is `{ passed, failed, skips }`, and each skip is `{ kind, reason, where }` (see test/support/skip.ts).

/** `N passed, N failed`, followed by `, N skipped` if anything was skipped. */
export function countsLine({ passed, failed, skips = [] }) {
  return `${passed} passed, ${failed} failed${skips.length === 0 ? '' : `, ${skips.length} skipped`}`;
}

/** One line for each reason, and below it one for each file or step. */
export function skipLines(skips) {
  return grouped(skips, ({ kind, reason }) => `SKIP (${kind}) ${reason}`).flatMap(([title, group]) => [
    title,
    ...grouped(group, ({ where }) => where).map(([where, { length }]) => `    ${where}: ${length} skipped`),
  ]);
}

/** For runs that installed the test programs: a test that still lacks a program has failed. */
export function failMissingPrograms({ passed, failed, skips }) {
  const missing = skips.filter(({ kind }) => kind === 'program');
  return {
    result: { passed, failed: failed + missing.length, skips: skips.filter((skip) => !missing.includes(skip)) },
    lines: missing.map(({ where, reason }) => `FAIL ${where}: ${reason}`),
  };
}

function grouped(items, keyOf) {
  return [...new Set(items.map(keyOf))].sort().map((key) => [key, items.filter((item) => keyOf(item) === key)]);
}

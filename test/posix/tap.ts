// Parses Test Anything Protocol output (testanything.org): a plan, and one line per check.

export interface TapResult {
  readonly passed: number;
  /** The message of each failed check, by number. Includes planned checks that did not run. */
  readonly failed: ReadonlyMap<number, string>;
}

/** Matches the two TAP directives, which mark a check as skipped or as expected to fail. */
const directive = /# [A-Z]{4}\b/;

export function parseTap(output: string): TapResult {
  const planned = Number(/^1\.\.(\d+)/m.exec(output)?.[1] ?? Number.NaN);
  const failed = new Map<number, string>();
  const seen = new Set<number>();
  for (const [, not, digits, message = ''] of output.matchAll(/^(not )?ok (\d+)(.*)$/gm)) {
    const number = Number(digits);
    seen.add(number);
    if (not !== undefined && !directive.test(message)) failed.set(number, message.replace(/^\s*-?\s*/, ''));
  }
  if (Number.isNaN(planned)) failed.set(0, 'no plan');
  for (let number = 1; number <= planned; number += 1) if (!seen.has(number)) failed.set(number, 'did not run');
  return { passed: [...seen].filter((number) => !failed.has(number)).length, failed };
}

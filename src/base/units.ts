// Sizes and durations as people write them: `64K`, `1.5GiB`, `10MB`, `250ms`, `5m`. How they are shown is the shell's matter, except where a
// text must be readable here again.

/** Powers of 1024 for `K`, `KiB`; powers of 1000 for `KB`: as GNU coreutils read them. */
const sizePrefixes = ['', 'k', 'm', 'g', 't', 'p'];

/** A whole number of bytes; undefined when the text is no size, or more than 2^53. */
export function parseBytes(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)\s*(?:([kmgtp]?)(i?b)?)$/i.exec(text.trim());
  if (match === null) return undefined;
  const [, digits = '', prefix = '', ending = ''] = match;
  if (prefix === '' && ending.length === 2) return undefined;
  const base = prefix !== '' && ending.toLowerCase() === 'b' ? 1000 : 1024;
  const bytes = Math.round(Number(digits) * base ** sizePrefixes.indexOf(prefix.toLowerCase()));
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

const durationUnits: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A month is 30 days, and a year 365. */
const durationWords: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|milliseconds?)$/i, 1],
  [/^(?:s|secs?|seconds?)$/i, 1000],
  // `M` could mean months.
  [/^m$/, 60_000],
  [/^(?:mins?|minutes?)$/i, 60_000],
  [/^(?:h|hrs?|hours?)$/i, 3_600_000],
  [/^(?:d|days?)$/i, 86_400_000],
  [/^(?:w|wks?|weeks?)$/i, 7 * 86_400_000],
  [/^(?:mo|months?)$/i, 30 * 86_400_000],
  [/^(?:y|yrs?|years?)$/i, 365 * 86_400_000],
];

/** Milliseconds of `90s`, `1w`, `2 days` or `1h30m`; a bare number is seconds. Undefined when the text is not a duration. */
export function parseMillis(text: string): number | undefined {
  const typed = text.trim().replace(/^\d+(?:\.\d+)?$/, '$&s').replace(/^an? /i, '1 ');
  let ms = 0;
  let end = 0;
  for (const [part, digits, word = ''] of typed.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]+)(?:,?\s+(?:and\s+)?(?=\d))?/giy)) {
    ms += Number(digits) * (durationWords.find(([form]) => form.test(word))?.[1] ?? Number.NaN);
    end += part.length;
  }
  return end > 0 && end === typed.length && Number.isSafeInteger(Math.round(ms)) ? Math.round(ms) : undefined;
}

/** The narrower grammar of durations in replicated settings. Trackers of every release must agree on it, so it must not grow. */
export function parseStoredMillis(text: string): number | undefined {
  return /^\d+(?:\.\d+)?\s*(?:ms|s|m|h|d)?$/.test(text.trim()) ? parseMillis(text) : undefined;
}

/** The shortest text that `parseMillis` takes for exactly this: `7d`, `90s`, `1500ms`. */
export function exactMillis(ms: number): string {
  const [unit, length] = Object.entries(durationUnits).findLast(([, each]) => ms !== 0 && ms % each === 0) ?? ['s', 1000];
  return `${ms / length}${unit}`;
}

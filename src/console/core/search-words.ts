// Converts the words of a search into name tests for the trackers.

import type { FindTest } from '../../model/find-test.ts';

const wordsMax = 8;

/** A name must match every word, and one of the extensions if any are given. */
export function nameTests(words: string, extensions: readonly string[]): readonly FindTest[] {
  const tests = words.split(/\s+/).filter(Boolean).slice(0, wordsMax).map(patternsOf);
  return [...tests, ...(extensions.length === 0 ? [] : [extensions.map((extension) => `*.${extension}`)])].map(
    (patterns) => ({
      kind: 'or',
      tests: patterns.map((pattern) => ({ kind: 'name', pattern, letters: 'any-case', accents: 'ignored' })),
    }),
  );
}

/** A word matches a part of the name; with `*` or `?` it is also a pattern for the whole name. Macs store `ü` as two characters. */
function patternsOf(word: string): readonly string[] {
  const patterns = [word, word.normalize('NFC'), word.normalize('NFD')].flatMap((form) => [
    `*${form.replace(/[*?[\\]/g, '\\$&')}*`,
    ...(/[*?]/.test(form) ? [form.replace(/[[\\]/g, '\\$&')] : []),
  ]);
  return [...new Set(patterns)];
}

import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../base/ids.ts';
import type { Outcome } from '../../../model/operation.ts';
import { rewordings, toDisplayedOutcomes, toDisplayedText } from './stored-texts.ts';

/** The other prose that format levels 1 to 4 store. */
const displayedAsStored = [
  ...['cannot be stored', 'sequence numbers', 'no operation', 'no such upload', 'too many pages'],
  ...['stamp is older than the horizon', 'no layout for the class', 'layout changed', 'unknown storage class'],
  ...['too large to be inline', 'only the last chunk of a file may be shorter than the others'],
  ...['it was removed since', 'it was changed since', 'it was moved since', 'it was removed again since'],
  ...['a lease does not cover $1', 'a bucket has object lock', 'object lock', 'files and directories'],
  ...['attributes out of range', 'retention out of range', 'empty or with NUL', 'not UTF-8'],
  ...['of an extended attribute', 'value of an extended attribute is not base64'],
  ...['from the secret', 'secret check: number $1', 'login: key $1 ($2)', '$1 joined at $2'],
  ...['restored from a backup, with $1', 'key add $1 ($2) for $3', 'key remove $1 of $2'],
];

test('the texts that released format levels store are unchanged in the source', () => {
  const directory = 'src/storage/meta/core';
  const source = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && path !== 'stored-texts.ts')
    .map((path) => readFileSync(`${directory}/${path}`, 'utf8'))
    .join('\n')
    .replace(/\$\{[^}]*\}(?: \$\{[^}]*\})*/g, '%')
    .replaceAll('\\`', '`');
  const missing = [...rewordings.map(([stored]) => stored), ...displayedAsStored]
    .map((text) => text.replace(/\$\d/g, '%'))
    .filter((text) => !source.includes(`'${text}'`) && !source.includes(`\`${text}\``));
  assert.equal(missing, []);
});

test('rewording preserves the values in a text', () => {
  const fill = (text: string): string => text.replace(/\$\d/g, (value) => `/a b\n$&${value}`);
  for (const [stored, displayed] of rewordings) assert.is(toDisplayedText(fill(stored)), fill(displayed));
  for (const text of displayedAsStored) assert.is(toDisplayedText(text), text);
});

test('only the reason and hint are reworded, and the stored outcome is not modified', () => {
  const failure = (text: string): Outcome => ({
    ok: false,
    code: 'bad-request',
    details: { path: 'chunk size', reason: text, hint: text },
  });
  const stored = [failure('chunk size')];
  assert.equal(toDisplayedOutcomes(stored), [failure('chunk size out of range')]);
  assert.equal(stored, [failure('chunk size')]);
});

test('successful outcomes are not copied', () => {
  const outcomes: Outcome[] = [{ ok: true, index: 1 as LogIndex }];
  assert.is(toDisplayedOutcomes(outcomes), outcomes);
});

test.run();

// Conditional requests, dates and ranges (RFC 9110, sections 5.6.7, 13 and 14).

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { matchesIfRange, evaluatePreconditions, lastModified } from './conditions.ts';
import { formatHttpDate, parseHttpDate } from './http-date.ts';
import { multipartOf } from './core/multipart.ts';
import { selectParts } from './core/ranges.ts';
import { checkUploadHeaders } from './upload-headers.ts';

const nowMs = Date.UTC(2026, 11, 22, 12);
/** Includes half a second, which an HTTP date cannot represent. */
const modifiedMs = Date.UTC(1994, 10, 6, 8, 49, 37, 500);
const file = { tag: '"a,b"', modifiedMs, changedMs: Date.UTC(2026, 11, 1) };
const date = 'Sun, 06 Nov 1994 08:49:37 GMT';

const headerGetter =
  (headers: Readonly<Record<string, string>>) =>
  (name: string): string | undefined =>
    headers[name];
const read = (headers: Readonly<Record<string, string>>): string =>
  evaluatePreconditions(headerGetter(headers), 'read', file, nowMs);
const write = (headers: Readonly<Record<string, string>>): string =>
  evaluatePreconditions(headerGetter(headers), 'write', file, nowMs);
/** Evaluates a write to a file that does not exist. */
const writeNew = (headers: Readonly<Record<string, string>>): string =>
  evaluatePreconditions(headerGetter(headers), 'write', undefined, nowMs);

test('If-Match accepts only a listed version, and uses strong comparison', () => {
  for (const list of ['"a,b"', '"x", "a,b"', ' * ']) assert.is(read({ 'if-match': list }), 'proceed', list);
  for (const list of ['"x"', 'W/"a,b"', '"a"', '']) assert.is(read({ 'if-match': list }), 'failed', list);
  assert.equal([write({ 'if-match': '*' }), writeNew({ 'if-match': '*' })], ['proceed', 'failed']);
});

test('a matching If-None-Match reports a read as unchanged and fails a write', () => {
  for (const list of ['"a,b"', 'W/"a,b"', '"x", "a,b"', '*']) {
    assert.equal([read({ 'if-none-match': list }), write({ 'if-none-match': list })], ['unchanged', 'failed'], list);
  }
  assert.equal([read({ 'if-none-match': '"b"' }), writeNew({ 'if-none-match': '*' })], ['proceed', 'proceed']);
});

test('date conditions apply only if there is no ETag condition', () => {
  const [before, after] = ['Sun, 06 Nov 1994 08:49:36 GMT', 'Tue, 22 Dec 2026 00:00:00 GMT'];
  assert.equal(
    [date, before, after, 'yesterday'].map((since) => read({ 'if-modified-since': since })),
    ['unchanged', 'proceed', 'unchanged', 'proceed'],
  );
  assert.equal(
    [date, before, after, 'yesterday'].map((since) => write({ 'if-unmodified-since': since })),
    ['proceed', 'failed', 'proceed', 'proceed'],
  );
  assert.is(read({ 'if-modified-since': date, 'if-none-match': '"b"' }), 'proceed');
  assert.is(read({ 'if-unmodified-since': before, 'if-match': '"a,b"' }), 'proceed');
  // The file has an old mtime but was uploaded recently, so a copy cached before the upload is stale.
  assert.is(read({ 'if-modified-since': 'Sun, 01 Nov 2026 00:00:00 GMT' }), 'proceed');
});

test('Last-Modified is never later than the time of the response', () => {
  assert.is(lastModified(file, nowMs), date);
  assert.is(lastModified({ modifiedMs: nowMs + 1e9 }, nowMs), 'Tue, 22 Dec 2026 12:00:00 GMT');
  assert.is(lastModified({}, nowMs), undefined);
});

test('the three HTTP date formats parse to the same time, and other formats are rejected', () => {
  for (const text of [date, 'Sunday, 06-Nov-94 08:49:37 GMT', 'Sun Nov  6 08:49:37 1994']) {
    assert.is(parseHttpDate(text, nowMs), Date.UTC(1994, 10, 6, 8, 49, 37), text);
  }
  assert.is(parseHttpDate('Friday, 01-Jan-76 00:00:00 GMT', nowMs), Date.UTC(2076, 0, 1));
  assert.is(parseHttpDate('Saturday, 01-Jan-77 00:00:00 GMT', nowMs), Date.UTC(1977, 0, 1));
  for (const text of ['', '0', date.replace('GMT', 'CET'), date.replace('Nov', 'Nie'), `${date}, ${date}`]) {
    assert.is(parseHttpDate(text, nowMs), undefined, text);
  }
  assert.is(formatHttpDate(-1), 'Wed, 31 Dec 1969 23:59:59 GMT');
  assert.is(formatHttpDate(Date.UTC(12_000, 0)), undefined);
});

test('If-Range matches only the current strong ETag', () => {
  assert.equal(
    [undefined, '"a,b"', '"x"', 'W/"a,b"', date].map((ifRange) => matchesIfRange(ifRange, file)),
    [true, true, false, false, false],
  );
});

test('a Range header selects one part, several parts or the whole file', () => {
  const parts = (range: string | undefined, bytes = 100): unknown => {
    const selection = selectParts(range, bytes, 3);
    return selection.kind === 'parts'
      ? selection.parts.map(({ start, end }) => `${start}-${end}`).join()
      : selection.kind;
  };
  const cases: Readonly<Record<string, string>> = {
    'bytes=10-19': '10-20',
    'BYTES=90-': '90-100',
    'bytes=-5': '95-100',
    'bytes=-500': '0-100',
    'bytes=0-999999999999999999999': '0-100',
    'bytes=0-0, 50-50 ,,-1': '0-1,50-51,99-100',
    'bytes=200-300,7-7': '7-8',
    'bytes=100-': 'unsatisfiable',
    'bytes=-0': 'unsatisfiable',
    'bytes=100-,200-': 'unsatisfiable',
    'bytes=5-4': 'whole',
    'bytes=': 'whole',
    'bytes=-': 'whole',
    'bytes=a-b': 'whole',
    'bytes=0-1,x': 'whole',
    'lines=1-2': 'whole',
    'bytes=0-,0-': 'whole',
    'bytes=1-1,2-2,3-3,4-4': 'whole',
  };
  for (const [range, expected] of Object.entries(cases)) assert.is(parts(range), expected, range);
  assert.is(parts(undefined), 'whole');
  for (const range of ['bytes=0-', 'bytes=-5', 'bytes=0-99', 'bytes=7-'])
    assert.is(parts(range, 0), 'whole', `${range} of an empty file`);
});

test('the length of a multipart response is known before its parts are read', () => {
  const { heads, end, length } = multipartOf(
    [
      { start: 0, end: 3 },
      { start: 5, end: 6 },
    ],
    { type: 'text/plain', bytes: 9, boundary: 'b' },
  );
  const [first = '', second = ''] = heads.map((head) => new TextDecoder().decode(head));
  const body = `${first}abc${second}f${new TextDecoder().decode(end)}`;
  assert.is(length, body.length);
  assert.is(
    body,
    '\r\n--b\r\ncontent-type: text/plain\r\ncontent-range: bytes 0-2/9\r\n\r\nabc\r\n--b\r\ncontent-type: text/plain\r\ncontent-range: bytes 5-5/9\r\n\r\nf\r\n--b--\r\n',
  );
});

test('partial and compressed uploads are rejected', () => {
  const verdict = (headers: Readonly<Record<string, string>>): string => {
    try {
      checkUploadHeaders(headerGetter(headers));
      return 'accepted';
    } catch (error) {
      return (error as { readonly code: string }).code;
    }
  };
  assert.is(verdict({ 'content-length': '9' }), 'accepted');
  assert.is(verdict({ 'content-range': 'bytes 0-8/9', 'content-length': '9' }), 'accepted');
  for (const range of ['bytes 3-8/9', 'bytes 0-7/9', 'bytes 0-8/*', 'bytes */9', 'x']) {
    assert.is(verdict({ 'content-range': range, 'content-length': '9' }), 'bad-request', range);
  }
  assert.is(verdict({ 'content-range': 'bytes 0-8/9' }), 'bad-request', 'no length to compare');
  for (const name of ['content-encoding', 'transfer-encoding']) {
    const verdicts = ['identity', 'gzip', 'gzip, chunked'].map((coding) => verdict({ [name]: coding }));
    assert.equal(verdicts, ['accepted', 'coding-unsupported', 'coding-unsupported'], name);
  }
  assert.is(verdict({ 'transfer-encoding': 'chunked' }), 'accepted');
});

test.run();

import { createHmac } from 'node:crypto';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import type { ClusterAge, ContentId, LogIndex, WallMillis } from '../../base/ids.ts';
import type { Share } from '../../model/share.ts';
import { readToken, type ShareTime, toToken } from './share-token.ts';
import '../../../test/support/properties.ts';

const key = { number: 2, secret: '5a'.repeat(32) };
const time = (age: number, wallMs: number): ShareTime => ({ age: age as ClusterAge, wallMs: wallMs as WallMillis });
const ends = time(1_000, 900_000);
const before = time(999, 899_999);
const file: Share = { kind: 'read', path: '/a b/ü' };

function codeOf(run: () => unknown): string {
  try {
    run();
    return 'ok';
  } catch (error) {
    return isOffshoreError(error) ? `${error.code}: ${error.message}` : String(error);
  }
}

test('a token says what it allows until it ends', () => {
  const shares: readonly Share[] = [
    file, { ...file, kind: 'read', contentId: '0f'.repeat(32) as ContentId }, { kind: 'write', path: '/x' }, { kind: 'write', path: '/x', replaces: 77 as LogIndex }, { kind: 'add', path: '/' },
  ];
  for (const share of shares) {
    const token = toToken(share, ends, key);
    assert.match(token, /^[A-Za-z0-9_-]+$/);
    assert.equal(readToken(token, before, key), share);
  }
});

test('either clock ends it: the one that stands still without a leader, or one on the wall that is wrong', () => {
  const token = toToken(file, ends, key);
  for (const late of [time(1_000, 0), time(0, 900_000)]) assert.is(codeOf(() => readToken(token, late, key)), 'link-over: This link has expired');
});

test('a token that was changed anywhere, or signed with another key, is refused', () => {
  const token = toToken(file, ends, key);
  const bytes = Buffer.from(token, 'base64url');
  fc.assert(fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
    const changed = Buffer.from(bytes);
    changed[at] = (changed[at] ?? 0) ^ flip;
    // The number of the key is looked at first: an older one is said to be over, which it is.
    assert.match(codeOf(() => readToken(changed.toString('base64url'), before, key)), /^link-refused|^link-over: This link was revoked/);
  }));
  for (const other of ['', 'x', token.slice(0, -1), `${token}A`, `${token}=`, 'A'.repeat(200), `${token}%`]) assert.match(codeOf(() => readToken(other, before, key)), 'link-refused', other);
  assert.match(codeOf(() => readToken(token, before, { ...key, secret: '5b'.repeat(32) })), 'link-refused');
  assert.match(codeOf(() => readToken(token, before, undefined)), 'link-refused');
});

test('a new key ends all links of the old one', () => {
  assert.is(codeOf(() => readToken(toToken(file, ends, key), before, { number: 3, secret: 'ab'.repeat(32) })), 'link-over: This link was revoked');
});

test('the signature is HMAC-SHA-256 over purpose and body', () => {
  const bytes = Buffer.from(toToken(file, ends, key), 'base64url');
  const expected = createHmac('sha256', Buffer.from(key.secret, 'hex')).update('offshore/share/1').update(bytes.subarray(0, -32)).digest('hex');
  assert.is(bytes.subarray(-32).toString('hex'), expected);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toBase64 } from '../../base/base64.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { WallMillis } from '../../base/ids.ts';
import {
  posixMetadataAfter,
  posixMetadataOf,
  storedPosixMetadata,
  toPreciseTime,
  withPosixMetadata,
} from './posix-metadata.ts';

const file = { kind: 'file', bytes: 0, mtimeMs: 1500 as WallMillis } as const;
const none = { special: undefined, accessed: undefined, modified: undefined };

test('POSIX metadata round-trips alongside user attributes', () => {
  const metadata = {
    special: { kind: 'block-device', number: 0x801 },
    accessed: { ms: -5, ns: 7 },
    modified: { ms: 1500, ns: 999_999 },
  } as const;
  const extended = withPosixMetadata([{ name: 'user.a', value: 'eA==' }], metadata);
  assert.is(extended.length, 2);
  assert.equal(posixMetadataOf({ ...file, extended }), metadata);
  assert.equal(withPosixMetadata(extended, {}), [{ name: 'user.a', value: 'eA==' }]);
});

test('a changed mtime invalidates the stored nanoseconds, and content turns a special file into a regular file', () => {
  const extended = withPosixMetadata([], { special: { kind: 'pipe' }, modified: { ms: 1500, ns: 5 } });
  assert.equal(posixMetadataOf({ ...file, mtimeMs: 1501 as WallMillis, bytes: 1, extended }), none);
});

test('unknown and malformed fields are ignored', () => {
  const of = (text: string): unknown =>
    posixMetadataOf({ ...file, extended: [{ name: 'offshore.posix', value: toBase64(encodeUtf8(text)) }] });
  for (const text of ['', 'x=1 p=', 'c', 'c=99999999999', 'a=1', 'a=1.5', 'm=x', 'toString', '\u0000']) {
    const found = of(text);
    assert.equal(found, text === 'x=1 p=' ? { ...none, special: { kind: 'pipe' } } : none, text);
  }
});

test('a timestamp that is not set is preserved, including atime when mtime changes', () => {
  const change = { mtime: { ms: 20, ns: 0 } };
  assert.equal(posixMetadataAfter(file, change, 99), { ...none, accessed: { ms: 1500, ns: 0 } });
  assert.equal(posixMetadataAfter(file, { atime: 'now' }, 99), { ...none, accessed: { ms: 99, ns: 0 } });
  assert.is(
    storedPosixMetadata(withPosixMetadata([], posixMetadataAfter(file, { atime: 'now', mtime: 'now' }, 99))).value,
    undefined,
  );
});

test('timestamps outside the supported range are clamped', () => {
  assert.equal(toPreciseTime(-2, 500_000_001), { ms: -1500, ns: 1 });
  assert.ok(toPreciseTime(2 ** 60, 0).ms <= 8.64e15);
});

test.run();

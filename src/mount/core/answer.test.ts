import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { answerHead, attributesAnswer, initAnswer, invalidateName, listed, lockAnswer, programKindOf, refusal, sightAnswer, specialFileOf } from './answer.ts';
import { withPosixMetadata } from './posix-metadata.ts';

const info: NodeInfo = {
  ino: 77 as Ino, kind: 'file', version: 5 as LogIndex, bytes: 5_000_000_000, mode: 0o640, uid: 1, gid: 2, links: 3, mtimeMs: 1500 as WallMillis, ctimeMs: -500 as WallMillis,
};
const view = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

test('an answer begins with its whole length and the request that it is for', () => {
  const head = view(answerHead(9, [new Uint8Array(10), new Uint8Array(5)]));
  assert.equal([head.getUint32(0, true), head.getInt32(4, true), head.getBigUint64(8, true)], [31, 0, 9n]);
  assert.is(view(refusal(9, 'ENOENT')).getInt32(4, true), -2);
});

test('attributes have the layout and the lengths of Linux', () => {
  const answer = view(attributesAnswer({ info, attributesMs: 2500 }));
  assert.is(answer.byteLength, 104);
  assert.equal([answer.getBigUint64(0, true), answer.getUint32(8, true)], [2n, 500_000_000]);
  assert.equal([answer.getBigUint64(16, true), answer.getBigUint64(24, true)], [77n, 5_000_000_000n]);
  assert.equal([answer.getBigInt64(48, true), answer.getUint32(68, true)], [1n, 500_000_000]);
  assert.equal([answer.getBigInt64(56, true), answer.getUint32(72, true)], [-1n, 500_000_000]);
  assert.equal([answer.getUint32(76, true), answer.getUint32(80, true), answer.getUint32(84, true), answer.getUint32(88, true)], [0o100640, 3, 1, 2]);
  assert.is(sightAnswer({ node: 4, info, nameMs: 0, attributesMs: 0 }).length, 128);
});

test('the answer to the first message takes only what the kernel offers, and is 64 bytes long', () => {
  const answer = view(initAnswer({ minor: 31, abilities: 1 << 3, readAheadBytes: 131_072 }, { writeBytesMax: 1 << 20, backgroundMax: 64, locks: 'here' }));
  assert.is(answer.byteLength, 64);
  assert.equal([answer.getUint32(0, true), answer.getUint32(4, true), answer.getUint32(12, true), answer.getUint32(20, true)], [7, 31, 1 << 3, 1 << 20]);
});

test('locks are asked for only when they are judged here', () => {
  const abilitiesOf = (locks: 'here' | 'cluster'): number => view(initAnswer({ minor: 31, abilities: 0xffffffff, readAheadBytes: 0 }, { writeBytesMax: 1 << 20, backgroundMax: 64, locks })).getUint32(12, true);
  assert.is(abilitiesOf('cluster') ^ abilitiesOf('here'), (1 << 1) | (1 << 10));
});

test('a lock that is in the way is told with all 64 bits, and none by its type', () => {
  const last = 2n ** 63n - 1n;
  const answer = view(lockAnswer({ family: 'record', handle: 1, owner: 5n, start: 3n, last, mode: 'exclusive', process: 42 }));
  assert.equal([answer.getBigUint64(0, true), answer.getBigUint64(8, true), answer.getUint32(16, true), answer.getUint32(20, true)], [3n, last, 1, 42]);
  assert.is(view(lockAnswer(undefined)).getUint32(16, true), 2);
});

test('names of a directory begin at multiples of eight bytes', () => {
  const entry = { name: 'größe', ino: 5, kind: 'symlink', next: 3 } as const;
  assert.is(listed(entry).length, 32);
  assert.equal([view(listed(entry)).getUint32(16, true), view(listed(entry)).getUint32(20, true)], [7, 10]);
  assert.is(listed(entry, 'unseen').length, 160);
  assert.is(view(listed(entry, 'unseen')).getBigUint64(0, true), 0n);
});

test('what is no file has its own type and number, also in lists', () => {
  const extended = withPosixMetadata([], { special: { kind: 'character-device', number: 0x103 } });
  const device = { ...info, bytes: 0, extended };
  const answer = view(attributesAnswer({ info: device, attributesMs: 0 }));
  assert.equal([answer.getUint32(76, true), answer.getUint32(92, true)], [0o020640, 0x103]);
  assert.is(programKindOf(device), 'character-device');
  assert.is(programKindOf({ ...device, bytes: 1 }), 'file');
  assert.equal(specialFileOf(0o020600, 0x103), { kind: 'character-device', number: 0x103 });
  assert.is(specialFileOf(0o100600, 0), undefined);
});

test('a directory changed when its names did, unless a program set a later time', () => {
  const directory = { ...info, kind: 'directory', mtimeMs: 9000 as WallMillis, ctimeMs: 7000 as WallMillis } as const;
  const changedAt = (of: NodeInfo): bigint => view(attributesAnswer({ info: of, attributesMs: 0 })).getBigUint64(56, true);
  assert.is(changedAt(directory), 9n);
  assert.is(changedAt({ ...directory, extended: withPosixMetadata([], { modified: { ms: 9000, ns: 0 } }) }), 7n);
});

test('a kernel that cannot let a name expire is not asked to', () => {
  const flags = (minor: number): number => view(invalidateName(6, 'ab', minor)).getUint32(28, true);
  assert.equal([flags(37), flags(38)], [0, 1]);
});

test('a notice has no request, and its name ends with a zero', () => {
  const notice = view(invalidateName(6, 'ab', 38));
  assert.equal([notice.byteLength, notice.getUint32(0, true), notice.getInt32(4, true), notice.getBigUint64(8, true)], [35, 35, 3, 0n]);
  assert.is(notice.getUint8(34), 0);
});

test.run();

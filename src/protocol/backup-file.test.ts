// A backup is read back whole or not at all.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../base/bytes.ts';
import { isOffshoreError } from '../base/errors.ts';
import { seededRng, randomInt } from '../base/rng.ts';
import { nodeSha256 } from '../../test/support/fake-tracker.ts';
import { BackupWriter, encodeBackupHeader, readBackup, type BackupHeader } from './backup-file.ts';

const header = {
  cluster: 'c'.repeat(64), founding: Uint8Array.of(1, 2), nextId: 4, index: 9, term: 2, config: Uint8Array.of(3), clusterAge: 5, wallMs: 1_700_000_000_000,
} as unknown as BackupHeader;
const pages = [Uint8Array.of(7, 7, 7), new Uint8Array(300).fill(5)];

function written(): Uint8Array {
  const writer = new BackupWriter({ sha256: nodeSha256 });
  return concatBytes([writer.begin(), ...writer.frame(encodeBackupHeader(header)), ...pages.flatMap((page) => writer.frame(page)), ...writer.end()]);
}

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.slice(at, at + size);
}

async function read(bytes: Uint8Array, size = 64): Promise<readonly unknown[] | string> {
  const parts: unknown[] = [];
  try {
    for await (const part of readBackup(inPieces(bytes, size), nodeSha256)) parts.push(part.kind === 'header' ? part.header : part.kind === 'page' ? part.bytes : part.kind);
  } catch (error) {
    return isOffshoreError(error) ? error.code : String(error);
  }
  return parts;
}

test('what was written is read back, however the bytes arrive', async () => {
  for (const size of [1, 7, 4096]) assert.equal(await read(written(), size), [header, ...pages, 'end']);
});

test('cut anywhere it is damaged, and so it is when something follows', async () => {
  const bytes = written();
  for (let length = 0; length < bytes.length; length += 1) assert.is(await read(bytes.subarray(0, length)), 'backup-damaged', `${length} bytes`);
  assert.is(await read(concatBytes([bytes, Uint8Array.of(0)])), 'backup-damaged');
});

test('any flipped bit is damage', async () => {
  const rng = seededRng(5);
  for (let round = 0; round < 300; round += 1) {
    const bytes = written();
    const at = randomInt(rng, 0, bytes.length - 1);
    bytes[at] = (bytes[at] ?? 0) ^ (1 << randomInt(rng, 0, 7));
    assert.is(await read(bytes), 'backup-damaged', `byte ${at}`);
  }
});

test('the source is closed when damage ends the reading early', async () => {
  let isClosed = false;
  async function* source(): AsyncGenerator<Uint8Array> {
    try {
      for (;;) yield new Uint8Array(64);
    } finally {
      isClosed = true;
    }
  }
  await readBackup(source(), nodeSha256).next().catch(() => undefined);
  assert.ok(isClosed);
});

test.run();

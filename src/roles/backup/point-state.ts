// Downloads the state of a point into a temporary file, for reading it or for writing a tracker's backup file.

import { readSync } from 'node:fs';
import { open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { concatBytes } from '../../base/bytes.ts';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { decodeShape } from '../../base/shape.ts';
import { blockRowsShape, type StateBlock } from '../../model/backup.ts';
import { drawSecret, sha256Of } from '../../platform/node-crypto.ts';
import { BackupWriter } from '../../protocol/backup-file.ts';
import { encodeSnapshotPage } from '../../raft/driver/snapshots/snapshot-page.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { keyFromHex, unwrap, wrap } from '../../storage/encryption/cipher.ts';
import type { BlockSource } from '../../storage/kv/kv-blocks.ts';
import type { KvEntry } from '../../storage/kv/kv.ts';
import { encryptBackupPage } from '../tracker/encryption/backup-pages.ts';

export interface PointState extends BlockSource {
  close(): Promise<void>;
}

/** The file has no name, and its key is only in memory, so nothing readable is left on the disk. */
export async function downloadState(blocks: AsyncIterable<StateBlock>): Promise<PointState> {
  const path = `${tmpdir()}/offshore-${drawSecret()}`;
  const file = await open(path, 'wx+', 0o600).catch(explainFileError);
  const key = keyFromHex(drawSecret());
  const [lastKeys, offsets, unwritten] = [[] as Uint8Array[], [0], [] as Uint8Array[]];
  const flush = (): Promise<void> => file.appendFile(concatBytes(unwritten.splice(0))).catch(explainFileError);
  try {
    await unlink(path);
    for await (const { lastKey, rows: plain } of blocks) {
      const rows = wrap(key, 'rows', plain);
      lastKeys.push(lastKey);
      offsets.push((offsets.at(-1) ?? 0) + rows.length);
      if (unwritten.push(rows) >= 64) await flush();
    }
    await flush();
  } catch (error) {
    await file.close();
    throw error;
  }
  const rowsOf = (position: number): Uint8Array => {
    const [start = 0, end = 0] = offsets.slice(position, position + 2);
    const rows = new Uint8Array(end - start);
    readSync(file.fd, rows, 0, rows.length, start);
    return unwrap(key, 'rows', rows) ?? explainFileError('it has changed since it was written');
  };
  return { lastKeys, rowsOf, close: () => file.close() };
}

/** The bytes of a file for `--restore`. With `secret`, its pages are encrypted. */
export async function* toBackupFile(
  header: Uint8Array,
  state: BlockSource,
  secret?: ClusterSecret,
): AsyncGenerator<Uint8Array, void, undefined> {
  const writer = new BackupWriter({ sha256: sha256Of });
  yield concatBytes([writer.begin(), ...writer.frame(header)]);
  let [entries, bytes] = [[] as KvEntry[], 0];
  for (const position of state.lastKeys.keys()) {
    const rows = state.rowsOf(position);
    entries.push(...decodeShape(blockRowsShape, rows));
    bytes += rows.length;
    if (bytes < limits.snapshotChunkBytes && position < state.lastKeys.length - 1) continue;
    const page = encodeSnapshotPage({ entries, place: 'more' });
    yield concatBytes(writer.frame(secret === undefined ? page : encryptBackupPage(page, secret)));
    [entries, bytes] = [[], 0];
  }
  yield concatBytes(writer.end());
}

function explainFileError(cause: unknown): never {
  const hint = 'Set TMPDIR to a directory with about 1 GB of free space for each million files.';
  throw new OffshoreError(
    'local-io',
    { hint },
    { cause, message: `The metadata cannot be stored in ${tmpdir()}: ${messageOf(cause)}` },
  );
}

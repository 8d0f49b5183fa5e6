// Small files without which a disk cannot be read. Each is stored twice, with a checksum, so that one bad sector loses
// nothing, and damage is never mistaken for a wrong key.

import { emptyBytes, equalBytes } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import { openRecord, sealRecord } from '../../base/sealed-record.ts';
import { blob, listOf, maybe, type Shape, struct, text } from '../../base/shape.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { FileIo } from '../file-io.ts';
import { type DiskKey, unwrap, wrap } from './cipher.ts';

export interface KeyFile<Value> {
  readonly name: string;
  readonly shape: Shape<Value>;
}

/** The contents of `disk.key`, encrypted with one wrapping key. */
export interface Wrapping {
  /** The fingerprint of the wrapping key. */
  readonly id: string;
  readonly wrapped: Uint8Array;
  /** A tracker's own share of the wrapping key, and the unlock file that the key also needs. */
  readonly ownShare?: string | undefined;
  readonly unlockFile?: { readonly id: string; readonly path: string } | undefined;
}

export const diskKeyFile: KeyFile<readonly Wrapping[]> = {
  name: 'disk.key',
  shape: listOf(
    struct<Wrapping>({
      id: text,
      wrapped: blob,
      ownShare: maybe(text),
      unlockFile: maybe(struct({ id: text, path: text })),
    }),
  ),
};

export function keyFilePaths({ name }: { readonly name: string }, directory: string): readonly string[] {
  return [`${directory}/${name}`, `${directory}/${name}.copy`];
}

/** Also repairs a copy that is damaged, missing or outdated. */
export async function readKeyFile<Value>(
  file: KeyFile<Value>,
  directory: string,
  io: FileIo,
): Promise<Value | undefined> {
  const copies = await Promise.all(keyFilePaths(file, directory).map((path) => io.readFile(path)));
  const value = decodeKeyFile(file, directory, copies);
  // A full disk must not stop the node.
  if (value !== undefined && !equalBytes(copies[0] ?? emptyBytes, copies[1] ?? emptyBytes))
    await writeKeyFile(file, { directory, value }, io).catch(() => undefined);
  return value;
}

/** Returns undefined if neither copy exists. Throws `disk-key-damaged`. */
export function decodeKeyFile<Value>(
  { name, shape }: KeyFile<Value>,
  directory: string,
  copies: readonly (Uint8Array | undefined)[],
): Value | undefined {
  if (copies.every((bytes) => bytes === undefined)) return undefined;
  for (const bytes of copies) {
    try {
      return openRecord(encodeUtf8(name), 1, bytes ?? emptyBytes, shape.read);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }
  throw new OffshoreError(
    'disk-key-damaged',
    { hint: 'Replace this node, with an empty directory.' },
    { message: `${directory}/${name} and its copy are damaged` },
  );
}

export async function writeKeyFile<Value>(
  file: KeyFile<Value>,
  { directory, value }: { readonly directory: string; readonly value: Value },
  io: FileIo,
): Promise<void> {
  const bytes = sealRecord(encodeUtf8(file.name), 1, (writer) => file.shape.write(writer, value));
  for (const path of keyFilePaths(file, directory)) await io.replaceFile(path, bytes);
}

export function toWrapping(key: DiskKey, contents: object): Wrapping {
  return { id: key.id, wrapped: wrap(key, diskKeyFile.name, encodeUtf8(JSON.stringify(contents))) };
}

/** Returns undefined if no key fits. The contents are authenticated, so they need no validation. */
export function openWrappings<Contents>(
  wrappings: readonly Wrapping[],
  keys: readonly DiskKey[],
): Contents | undefined {
  for (const { id, wrapped } of wrappings) {
    const key = keys.find((each) => each.id === id);
    const plain = key && unwrap(key, diskKeyFile.name, wrapped);
    if (plain !== undefined) return JSON.parse(Buffer.from(plain).toString()) as Contents;
  }
  return undefined;
}

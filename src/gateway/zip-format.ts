// The bytes of a zip (APPNOTE.TXT, 4.3 to 4.5), written in one pass. Sizes beyond 32 bits use zip64.
// A file's CRC follows its bytes, which streaming readers such as Java's accept only for deflated entries. So files are written as uncompressed deflate
// blocks (RFC 1951, 3.2.4), whose length is known in advance.

import type { NodeInfo } from '../model/node-info.ts';

export interface ZipEntry {
  readonly name: string;
  readonly node: Pick<NodeInfo, 'kind' | 'bytes' | 'mode' | 'mtimeMs'>;
  /** The offset of the entry's local header. */
  readonly offset: number;
  crc: number;
}

type Field = readonly [bytes: number, value: number];

const uint32Max = 0xffff_ffff;
const blockBytes = 0xffff;
const blockHeaderBytes = 5;
const [utf8Flag, descriptorFlag, deflated] = [0x0800, 0x0008, 8];
/** From the NTFS epoch (1601) to the Unix epoch. */
const ntfsEpochMs = 11_644_473_600_000;

/** The length of an entry, from its local header to the end of its data descriptor. */
export function entryBytes(entry: ZipEntry): number {
  return localHeader(entry).length + compressedBytes(entry) + dataDescriptor(entry).length;
}

export function localHeader(entry: ZipEntry): Buffer {
  const isZip64 = compressedBytes(entry) >= uint32Max;
  const name = Buffer.from(entry.name);
  const zip64Fields: readonly Field[] = isZip64
    ? [
        [2, 1],
        [2, 16],
        [8, 0],
        [8, 0],
      ]
    : [];
  const extra = Buffer.concat([fields(...zip64Fields), timestampFields(entry.node.mtimeMs)]);
  const size = isZip64 ? uint32Max : 0;
  const header = fields(
    [4, 0x04034b50],
    ...commonFields(entry),
    [4, 0],
    [4, size],
    [4, size],
    [2, name.length],
    [2, extra.length],
  );
  return Buffer.concat([header, name, extra]);
}

/** Inserts deflate block headers into a part of a file that begins at offset `start`. */
export function toDeflateBlocks(
  part: Uint8Array,
  { start, fileBytes }: { readonly start: number; readonly fileBytes: number },
): Buffer {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < part.length; ) {
    const [inBlock, remaining] = [(start + at) % blockBytes, fileBytes - start - at];
    const length = Math.min(blockBytes, remaining);
    if (inBlock === 0) pieces.push(fields([1, length === remaining ? 1 : 0], [2, length], [2, length ^ 0xffff]));
    pieces.push(part.subarray(at, at + blockBytes - inBlock));
    at += blockBytes - inBlock;
  }
  return Buffer.concat(pieces);
}

export function dataDescriptor(entry: ZipEntry): Buffer {
  const [{ bytes }, compressed] = [entry.node, compressedBytes(entry)];
  const width = compressed < uint32Max ? 4 : 8;
  return bytes === 0 ? fields() : fields([4, 0x08074b50], [4, entry.crc], [width, compressed], [width, bytes]);
}

export function centralHeader(entry: ZipEntry): Buffer {
  const { node, crc, offset } = entry;
  const [name, compressed] = [Buffer.from(entry.name), compressedBytes(entry)];
  const zip64Fields: Field[] =
    compressed < uint32Max
      ? []
      : [
          [8, node.bytes],
          [8, compressed],
        ];
  if (offset >= uint32Max) zip64Fields.push([8, offset]);
  const extra = Buffer.concat([
    zip64Fields.length === 0 ? fields() : fields([2, 1], [2, 8 * zip64Fields.length], ...zip64Fields),
    timestampFields(node.mtimeMs),
  ]);
  const mode = ((node.kind === 'directory' ? 0o040700 : 0o100600) | (node.mode & 0o777)) * 0x10000;
  const header = fields(
    [4, 0x02014b50],
    [2, 0x032d],
    ...commonFields(entry),
    [4, crc],
    [4, Math.min(compressed, uint32Max)],
    [4, compressed < uint32Max ? node.bytes : uint32Max],
    [2, name.length],
    [2, extra.length],
    [6, 0],
    [4, mode],
    [4, Math.min(offset, uint32Max)],
  );
  return Buffer.concat([header, name, extra]);
}

export function endOfCentralDirectory(count: number, centralDirectoryBytes: number, offset: number): Buffer {
  const endRecord = fields(
    [4, 0x06054b50],
    [4, 0],
    [2, Math.min(count, 0xffff)],
    [2, Math.min(count, 0xffff)],
    [4, centralDirectoryBytes],
    [4, Math.min(offset, uint32Max)],
    [2, 0],
  );
  if (count < 0xffff && offset < uint32Max) return endRecord;
  const zip64Records = fields(
    [4, 0x06064b50],
    [8, 44],
    [2, 45],
    [2, 45],
    [8, 0],
    [8, count],
    [8, count],
    [8, centralDirectoryBytes],
    [8, offset],
    [4, 0x07064b50],
    [4, 0],
    [8, offset + centralDirectoryBytes],
    [4, 1],
  );
  return Buffer.concat([zip64Records, endRecord]);
}

function compressedBytes({ node: { bytes } }: ZipEntry): number {
  return bytes + blockHeaderBytes * Math.ceil(bytes / blockBytes);
}

/** Version, flags, method and time. Directories and empty files use the method "stored", and need no descriptor. */
function commonFields({ node }: ZipEntry): readonly Field[] {
  const [flags, method] = node.bytes === 0 ? [utf8Flag, 0] : [utf8Flag | descriptorFlag, deflated];
  return [
    [2, 45],
    [2, flags],
    [2, method],
    [4, dosTime(node.mtimeMs)],
  ];
}

/**
 * The DOS time has no zone, so the UTC time goes into Info-ZIP's extra field. The NTFS field is added for times where
 * readers disagree about the sign of Info-ZIP's.
 */
function timestampFields(ms: number): Buffer {
  const seconds = Math.floor(ms / 1000);
  const unix =
    seconds >= -(2 ** 31) && seconds < 2 ** 32 ? fields([2, 0x5455], [2, 5], [1, 1], [4, seconds >>> 0]) : fields();
  if (seconds >= 0 && seconds < 2 ** 31) return unix;
  const ticks = Buffer.alloc(8);
  ticks.writeBigUInt64LE(BigInt(Math.min(Math.max(0, Math.floor(ms) + ntfsEpochMs), 9e14)) * 10_000n);
  return Buffer.concat([unix, fields([2, 0x000a], [2, 32], [4, 0], [2, 1], [2, 24]), ticks, ticks, ticks]);
}

/** Encodes little-endian integers of the given widths. */
function fields(...all: readonly Field[]): Buffer {
  const buffer = Buffer.alloc(all.reduce((sum, [bytes]) => sum + bytes, 0));
  let at = 0;
  for (const [bytes, value] of all) {
    for (let byteIndex = 0; byteIndex < bytes; byteIndex += 1)
      buffer[at + byteIndex] = Math.floor(value / 256 ** byteIndex) % 256;
    at += bytes;
  }
  return buffer;
}

function dosTime(ms: number): number {
  const at = new Date(Math.min(Math.max(ms, Date.UTC(1980, 0)), Date.UTC(2107, 0)));
  const date = (at.getUTCFullYear() - 1980) * 512 + (at.getUTCMonth() + 1) * 32 + at.getUTCDate();
  return date * 0x10000 + at.getUTCHours() * 2048 + at.getUTCMinutes() * 32 + (at.getUTCSeconds() >> 1);
}

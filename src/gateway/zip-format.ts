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

const most = 0xffff_ffff;
const blockBytes = 0xffff;
const blockHeadBytes = 5;
const [utf8Flag, descriptorFlag, deflated] = [0x0800, 0x0008, 8];
/** From the NTFS epoch (1601) to the Unix epoch. */
const ntfsEpochMs = 11_644_473_600_000;

/** The length of an entry, from its local header to the end of its data descriptor. */
export function entryBytes(entry: ZipEntry): number {
  return localHead(entry).length + packedBytes(entry) + descriptor(entry).length;
}

export function localHead(entry: ZipEntry): Buffer {
  const isWide = packedBytes(entry) >= most;
  const name = Buffer.from(entry.name);
  const wide: readonly Field[] = isWide
    ? [
        [2, 1],
        [2, 16],
        [8, 0],
        [8, 0],
      ]
    : [];
  const extra = Buffer.concat([fields(...wide), exactTime(entry.node.mtimeMs)]);
  const size = isWide ? most : 0;
  const head = fields(
    [4, 0x04034b50],
    ...commonFields(entry),
    [4, 0],
    [4, size],
    [4, size],
    [2, name.length],
    [2, extra.length],
  );
  return Buffer.concat([head, name, extra]);
}

/** Inserts deflate block headers into a part of a file that begins at offset `start`. */
export function inBlocks(
  part: Uint8Array,
  { start, fileBytes }: { readonly start: number; readonly fileBytes: number },
): Buffer {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < part.length; ) {
    const [inBlock, left] = [(start + at) % blockBytes, fileBytes - start - at];
    const length = Math.min(blockBytes, left);
    if (inBlock === 0) pieces.push(fields([1, length === left ? 1 : 0], [2, length], [2, length ^ 0xffff]));
    pieces.push(part.subarray(at, at + blockBytes - inBlock));
    at += blockBytes - inBlock;
  }
  return Buffer.concat(pieces);
}

export function descriptor(entry: ZipEntry): Buffer {
  const [{ bytes }, packed] = [entry.node, packedBytes(entry)];
  const width = packed < most ? 4 : 8;
  return bytes === 0 ? fields() : fields([4, 0x08074b50], [4, entry.crc], [width, packed], [width, bytes]);
}

export function centralHead(entry: ZipEntry): Buffer {
  const { node, crc, offset } = entry;
  const [name, packed] = [Buffer.from(entry.name), packedBytes(entry)];
  const wide: Field[] =
    packed < most
      ? []
      : [
          [8, node.bytes],
          [8, packed],
        ];
  if (offset >= most) wide.push([8, offset]);
  const extra = Buffer.concat([
    wide.length === 0 ? fields() : fields([2, 1], [2, 8 * wide.length], ...wide),
    exactTime(node.mtimeMs),
  ]);
  const mode = ((node.kind === 'directory' ? 0o040700 : 0o100600) | (node.mode & 0o777)) * 0x10000;
  const head = fields(
    [4, 0x02014b50],
    [2, 0x032d],
    ...commonFields(entry),
    [4, crc],
    [4, Math.min(packed, most)],
    [4, packed < most ? node.bytes : most],
    [2, name.length],
    [2, extra.length],
    [6, 0],
    [4, mode],
    [4, Math.min(offset, most)],
  );
  return Buffer.concat([head, name, extra]);
}

export function endOf(count: number, listBytes: number, offset: number): Buffer {
  const short = fields(
    [4, 0x06054b50],
    [4, 0],
    [2, Math.min(count, 0xffff)],
    [2, Math.min(count, 0xffff)],
    [4, listBytes],
    [4, Math.min(offset, most)],
    [2, 0],
  );
  if (count < 0xffff && offset < most) return short;
  const long = fields(
    [4, 0x06064b50],
    [8, 44],
    [2, 45],
    [2, 45],
    [8, 0],
    [8, count],
    [8, count],
    [8, listBytes],
    [8, offset],
    [4, 0x07064b50],
    [4, 0],
    [8, offset + listBytes],
    [4, 1],
  );
  return Buffer.concat([long, short]);
}

function packedBytes({ node: { bytes } }: ZipEntry): number {
  return bytes + blockHeadBytes * Math.ceil(bytes / blockBytes);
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
function exactTime(ms: number): Buffer {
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
    for (let place = 0; place < bytes; place += 1) buffer[at + place] = Math.floor(value / 256 ** place) % 256;
    at += bytes;
  }
  return buffer;
}

function dosTime(ms: number): number {
  const at = new Date(Math.min(Math.max(ms, Date.UTC(1980, 0)), Date.UTC(2107, 0)));
  const date = (at.getUTCFullYear() - 1980) * 512 + (at.getUTCMonth() + 1) * 32 + at.getUTCDate();
  return date * 0x10000 + at.getUTCHours() * 2048 + at.getUTCMinutes() * 32 + (at.getUTCSeconds() >> 1);
}

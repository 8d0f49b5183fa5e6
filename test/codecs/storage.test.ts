// Every format of stores: sealed values and chain rows of the guard, manifest pages, records of segments, rows of the chunk index.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DecodeError } from '../../src/base/codec.ts';
import { crc32c } from '../../src/base/crc32c.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { decodePage, encodePage, type ManifestEntry } from '../../src/model/manifest.ts';
import type { BodyEncoding } from '../../src/storage/chunks/core/body-encoding.ts';
import {
  type ChunkRow, decodeChunkRow, decodeNumber, decodeQuarantineRow, decodeSegmentRow, decodeSlice, encodeChunkRow, encodeNumber, encodeQuarantineRow,
  encodeSegmentRow, encodeSlice, type QuarantineRow, type SegmentRow,
} from '../../src/storage/chunks/core/index-codec.ts';
import type { SliceTally } from '../../src/storage/chunks/core/inventory.ts';
import type { Mark } from '../../src/storage/chunks/core/mark.ts';
import {
  blocksOf, decodeHeader, decodeMeta, encodeMeta, encodeRecordHead, headerBytes, type Location, type SegmentRecord,
} from '../../src/storage/chunks/core/record-format.ts';
import { type ChainRow, decodeChainRow, encodeChainRow } from '../../src/storage/kv/core/batch-chain.ts';
import { sealValue, unsealValue } from '../../src/storage/kv/core/seal.ts';
import { bytes, hex, list, number, plain, positive, u32 } from '../support/arbitraries.ts';
import { codecLaws, resealRecord } from '../support/codec-laws.ts';
import { runs } from '../support/properties.ts';

const key = Uint8Array.of(1, 2, 3);
codecLaws(test, { name: 'sealed value', values: bytes, encode: (value) => sealValue(key, value), decode: (sealed) => found(unsealValue(key, sealed)), reseal: resealRecord(key) });
codecLaws(test, { name: 'row of the batch chain', values: plain<ChainRow>({ n: number, batchCrc: u32, previousLink: u32 }), encode: encodeChainRow, decode: decodeChainRow });

const entry: fc.Arbitrary<ManifestEntry> = fc.oneof(
  plain<ManifestEntry & { readonly kind: 'hole' }>({ kind: fc.constant('hole'), bytes: positive }),
  plain<ManifestEntry & { readonly kind: 'chunk' }>({ kind: fc.constant('chunk'), bytes: fc.integer({ min: 1, max: limits.chunkBytesMax }), chunk: hex(32) }),
);
codecLaws(test, { name: 'manifest page', values: fc.array(entry, { minLength: 1, maxLength: 5 }), encode: encodePage, decode: decodePage });

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new DecodeError('refused');
  return value;
}

const location = plain<Location>({ slot: number, generation: number, offset: number });
const chunkKey = plain({ classCode: fc.nat(0xffff), chunk: hex(32), shard: fc.nat(255) });
const chunkBytes = fc.nat(limits.chunkBytesMax);

function crcsOf(length: number): fc.Arbitrary<Uint32Array> {
  return fc.array(u32, { minLength: blocksOf(length), maxLength: blocksOf(length) }).map((all) => Uint32Array.from(all));
}

function encodingOf(length: number): fc.Arbitrary<unknown> {
  const lengths = fc.array(fc.integer({ min: 1, max: 50_000 }), { minLength: blocksOf(length), maxLength: blocksOf(length) });
  return plain<BodyEncoding>({ lengths: fc.oneof(lengths, fc.constant([])), cipher: plain({ keyId: hex(6), salt: hex(16), crcTag: hex(16) }) }, 'cipher');
}

function putOf(length: number): fc.Arbitrary<SegmentRecord> {
  return plain<SegmentRecord & { readonly kind: 'put' }>({ kind: fc.constant('put'), key: chunkKey, stamp: number, wallMs: number, bytes: fc.constant(length), blockCrcs: crcsOf(length), encoding: encodingOf(length) }, 'encoding');
}

const placed = list(plain({ key: chunkKey, at: location }));
const bodiless: readonly fc.Arbitrary<SegmentRecord>[] = [
  plain<SegmentRecord & { readonly kind: 'begin' }>({ kind: fc.constant('begin'), segmentBytes: u32 }),
  plain<SegmentRecord & { readonly kind: 'stamp' }>({ kind: fc.constant('stamp'), stamps: list(plain({ key: chunkKey, stamp: number })) }),
  plain<SegmentRecord & { readonly kind: 'quarantine' }>({ kind: fc.constant('quarantine'), decidedAt: number, wallMs: number, chunks: placed }),
  plain<SegmentRecord & { readonly kind: 'drop' }>({ kind: fc.constant('drop'), chunks: placed }),
];
const record = fc.oneof(chunkBytes.chain(putOf), ...bodiless);
const tag = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8);
const at: Location = { slot: 3, generation: 77, offset: 4096 };

/** Header and metadata carry a checksum each, so altered bytes are refused before they are read; the metadata by itself comes next. */
codecLaws(test, {
  name: 'record of a segment', values: record, encode: (each) => encodeRecordHead(each, encodeMeta(each), at, tag), decode: decodeRecord, reseal: (input) => input,
});

const bodyBytes = 3 * limits.blockBytes;
(['put', 'begin', 'stamp', 'quarantine', 'drop'] as const).forEach((kind, i) => codecLaws(test, {
  name: `metadata of ${kind}`, values: bodiless[i - 1] ?? putOf(bodyBytes).filter((put) => !('encoding' in put)), encode: encodeMeta,
  decode: (meta) => found(decodeMeta({ kind, at, metaBytes: meta.length, bodyBytes, metaCrc: crc32c(meta) }, meta)),
}));

function decodeRecord(head: Uint8Array): SegmentRecord {
  const header = found(decodeHeader(head, { slot: at.slot, offset: at.offset, tag }));
  return found(decodeMeta(header, head.subarray(headerBytes)));
}

const isDeclared = (error: unknown): boolean => isOffshoreError(error, 'state-damaged');
const mark: fc.Arbitrary<Mark> = fc.oneof(fc.constantFrom<Mark>({ kind: 'fresh' }, { kind: 'live' }), number.map((index) => ({ kind: 'condemned', at: index }) as Mark));
const chunkRow = chunkBytes.chain((length) => plain<Omit<ChunkRow, 'checksummedMs'>>({
  at: location, headBytes: number, bytes: fc.constant(length), stamp: number, stampSlot: fc.option(fc.nat(), { nil: undefined }), mark, verifiedMs: number, blockCrcs: crcsOf(length), encoding: encodingOf(length),
}, 'encoding'));
const tally = plain<SliceTally>({ live: number, fresh: number, condemned: number, bytes: number, digest: fc.tuple(u32, u32, u32, u32) });
const quarantine = plain<QuarantineRow>({ key: chunkKey, at: location, headBytes: number, bytes: number, sinceMs: number, decidedAt: number });
const segment = plain<SegmentRow>({ generation: number, lastOffset: number, tail: number, heldBytes: number, quarantinedBytes: number });

codecLaws(test, { name: 'index row chunk', values: chunkRow, encode: encodeChunkRow, decode: decodeChunkRow, isDeclared });
codecLaws(test, { name: 'index row quarantine', values: quarantine, encode: encodeQuarantineRow, decode: decodeQuarantineRow, isDeclared });
codecLaws(test, { name: 'index row segment', values: segment, encode: encodeSegmentRow, decode: decodeSegmentRow, isDeclared });
codecLaws(test, { name: 'index row slice', values: tally, encode: encodeSlice, decode: decodeSlice, isDeclared });
codecLaws(test, { name: 'index number', values: number, encode: encodeNumber, decode: decodeNumber, isDeclared });

test('a sealed value is not read under the key of another', () => {
  fc.assert(fc.property(bytes, bytes, bytes, (own, other, value) => {
    const same = own.length === other.length && own.every((byte, i) => byte === other[i]);
    assert.is(unsealValue(other, sealValue(own, value)) !== undefined, same);
  }), runs(200));
});

test.run();

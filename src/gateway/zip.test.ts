import { randomBytes } from 'node:crypto';
import { crc32, inflateRawSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { zipOfFlatDirectory } from '../../test/support/flat-zip.ts';

interface Unpacked {
  readonly name: string;
  readonly bytes: Buffer;
  readonly extra: Map<number, Buffer>;
}

/** Reads the entries sequentially, as Java's ZipInputStream does, then checks the central directory against them. */
function unpack(zip: Buffer): readonly Unpacked[] {
  const all: Unpacked[] = [];
  let at = 0;
  const offsets: number[] = [];
  while (zip.readUInt32LE(at) === 0x04034b50) {
    offsets.push(at);
    const [hasDescriptor, method] = [(zip.readUInt16LE(at + 6) & 8) !== 0, zip.readUInt16LE(at + 8)];
    const nameEnd = at + 30 + zip.readUInt16LE(at + 26);
    const [name, start] = [zip.toString('utf8', at + 30, nameEnd), nameEnd + zip.readUInt16LE(at + 28)];
    const extra = new Map<number, Buffer>();
    for (let field = nameEnd; field < start; field += 4 + zip.readUInt16LE(field + 2))
      extra.set(zip.readUInt16LE(field), zip.subarray(field + 4, field + 4 + zip.readUInt16LE(field + 2)));
    assert.is(method, hasDescriptor ? 8 : 0, 'only a deflated entry may have a descriptor');
    at = start;
    let bytes: Buffer = Buffer.alloc(0);
    if (hasDescriptor) {
      const { buffer, engine } = inflateRawSync(zip.subarray(start), { info: true }) as unknown as {
        readonly buffer: Buffer;
        readonly engine: { readonly bytesWritten: number };
      };
      [bytes, at] = [buffer, start + engine.bytesWritten + 16];
      assert.equal(
        [16, 12, 8, 4].map((back) => zip.readUInt32LE(at - back)),
        [0x08074b50, crc32(bytes), engine.bytesWritten, bytes.length],
      );
    }
    all.push({ name, bytes, extra });
  }
  assert.is(zip.readUInt32LE(zip.length - 6), at, 'the end record points to the central directory');
  for (const [number, { bytes }] of all.entries()) {
    assert.equal(
      [0, 16, 24, 42].map((field) => zip.readUInt32LE(at + field)),
      [0x02014b50, crc32(bytes), bytes.length, offsets[number]],
    );
    at += 46 + zip.readUInt16LE(at + 28) + zip.readUInt16LE(at + 30);
  }
  return all;
}

test('a streaming reader unpacks files with sizes around a block boundary, and the declared length is exact', async () => {
  const files = [0, 1, 65_534, 65_535, 65_536, 131_070, 300_000].map((size) => ({
    name: `f${size}`,
    bytes: randomBytes(size),
  }));
  const { zip, length } = await zipOfFlatDirectory(files);
  assert.is(zip.length, length);
  assert.ok(unpack(zip).every(({ bytes }, at) => files[at]?.bytes.equals(bytes)));
  assert.is(unpack(zip).length, files.length);
});

test('the local header holds the time in UTC, even before 1970 and after 2038', async () => {
  const seconds = [1_700_000_000, -86_400, 4_000_000_000];
  const { zip } = await zipOfFlatDirectory(seconds.map((each) => ({ name: String(each), mtimeMs: 1000 * each })));
  const [inRange, ...outOfRange] = unpack(zip).map(({ extra }) => extra);
  assert.is(inRange?.get(0x5455)?.readInt32LE(1), 1_700_000_000);
  assert.equal(
    outOfRange.map((extra) => Number((extra.get(0x000a)?.readBigUInt64LE(8) ?? 0n) / 10_000_000n) - 11_644_473_600),
    seconds.slice(1),
  );
});

test('replacing a backslash in a name never causes a collision with another entry', async () => {
  const names = ['a\\b.txt', 'a_b.txt', 'c\\_d', 'c_\\d'];
  const { zip } = await zipOfFlatDirectory(names.map((name) => ({ name, bytes: Buffer.from(name) })));
  assert.equal(
    unpack(zip).map(({ name, bytes }) => [name, bytes.toString()]),
    [
      ['a_b (2).txt', 'a\\b.txt'],
      ['a_b.txt', 'a_b.txt'],
      ['c__d', 'c\\_d'],
      ['c__d (4)', 'c_\\d'],
    ],
  );
});

test.run();

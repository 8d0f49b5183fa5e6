import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { exif, png, progressiveJpeg, webp, withExif } from '../../../test/gallery/pictures.ts';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import '../../../test/support/properties.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits, MiB } from '../../base/limits.ts';
import { decodeInThread } from './decode-in-thread.ts';
import { parseExif } from './exif.ts';
import { withMemoryLimit } from './memory-limit.ts';
import { readHeader } from './picture-header.ts';
import { shrink } from './shrink.ts';

declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
    imports: object,
  ) => { exports: Record<string, { buffer?: unknown; grow(pages: number): number }> };
};

test('each Exif orientation is undone', () => {
  const data = Uint8ClampedArray.from([1, 2, 3, 4, 5, 6].flatMap((red) => [red, 0, 0, 255]));
  const shown = [1, 2, 3, 4, 5, 6, 7, 8].map((orientation) => {
    const result = shrink({ data, width: 3, height: 2 }, orientation);
    return `${result.width}:${result.data.filter((_, at) => at % 4 === 0).join('')}`;
  });
  assert.equal(shown, ['3:123456', '3:321654', '3:654321', '3:456123', '2:142536', '2:415263', '2:635241', '2:362514']);
});

test('transparent pixels become white', () => {
  assert.equal([...shrink({ data: new Uint8ClampedArray(4), width: 1, height: 1 }, 1).data], [255, 255, 255, 255]);
});

test('a header passes at the limits of pixels and scans, and is refused past them', () => {
  const files = (more: number) => [
    progressiveJpeg(100 + more, 1),
    progressiveJpeg(100, limits.pictureScansMax + more),
    png(100, 100 + more),
    webp(100, 100 + more),
  ];
  const verdicts = (more: number) => files(more).map((file) => readHeader(file, 10_000).verdict);
  assert.equal(verdicts(0), ['jpeg', 'jpeg', 'png', 'webp']);
  assert.equal(verdicts(1), ['refused', 'refused', 'refused', 'refused']);
});

test('markers in a preview, or in a video behind the picture, do not count', () => {
  const other = progressiveJpeg(200, 100);
  const file = Buffer.concat([withExif(progressiveJpeg(100, 1), exif(1, other)), other]);
  assert.is(readHeader(file, 10_000).verdict, 'jpeg');
});

test('damaged Exif data yields a valid orientation, and no preview or one with a JPEG signature', () => {
  fc.assert(
    fc.property(fc.nat(59), fc.nat(255), fc.nat(60), (at, byte, length) => {
      const tiff = exif(6, Buffer.from('ffd8ffd9', 'hex')).fill(byte, at, at + 1);
      const { orientation, preview } = parseExif(tiff.subarray(0, length));
      return orientation >= 1 && orientation <= 8 && (preview === undefined || preview[1] === 0xd8);
    }),
  );
});

test("a codec's memory cannot grow past the limit, whether or not it declares a maximum", () => {
  for (const codec of ['jpeg/codec/dec/mozjpeg_dec.wasm', 'png/codec/pkg/squoosh_png_bg.wasm']) {
    const module = new WebAssembly.Module(withMemoryLimit(readFileSync(`node_modules/@jsquash/${codec}`), 64 * MiB));
    const imports = new Proxy({}, { get: () => new Proxy({}, { get: () => () => 0 }) });
    const memory = Object.values(new WebAssembly.Instance(module, imports).exports).find((each) => each.buffer);
    memory?.grow(1024 - memory.grow(0));
    assert.throws(() => memory?.grow(1), /Maximum memory size exceeded/);
  }
});

test('a decoder that loops is stopped at the deadline, and one that crashes only fails its picture', () =>
  withTempFolder(async (folder) => {
    const clock = new ManualClock();
    const run = (source: string): Promise<unknown> => {
      writeFileSync(join(folder, 'thumbnailer.cjs'), source);
      const job = { picture: new Uint8Array(1), memoryBytesMax: MiB };
      return decodeInThread(job, { clock, folder }, new AbortController().signal).catch((error: unknown) => error);
    };
    assert.match(String(await run('throw new Error("crashed")')), 'crashed');
    const looping = run('for (;;);');
    await clock.advance(limits.pictureDecodeMsMax);
    assert.ok(isOffshoreError(await looping, 'timeout'));
  }));

test.run();

// Generates test pictures: photos with a marked corner in any orientation, and files that are costly to decode.

import { crc32, deflateSync } from 'node:zlib';
import decodeJpeg from '@jsquash/jpeg/decode';
import encodeJpeg from '@jsquash/jpeg/encode';
import { seededRng } from '../../src/base/rng.ts';

/** Where the stored picture's top left corner is displayed, for the orientations 1 to 8 (Exif 2.32, figure 12). */
const markedCorners = ['top left', 'top right', 'bottom right', 'bottom left'];
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const toHex = (value: number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0');

/** What `appearanceOf` must return for a `photo` that is wider than high. */
export function expectedAppearance(orientation: number): string {
  return `${orientation >= 5 ? 'portrait' : 'landscape'}, ${markedCorners[(orientation - 1) % 4]}`;
}

export async function appearanceOf(jpeg: Uint8Array): Promise<string> {
  const { data, width, height } = await decodeJpeg(new Uint8Array(jpeg).buffer);
  const marked = markedCorners.filter((corner) => {
    const x = Math.floor(width * (corner.endsWith('left') ? 0.05 : 0.95));
    const y = Math.floor(height * (corner.startsWith('top') ? 0.05 : 0.95));
    const [red = 0, green = 0] = data.subarray(4 * (y * width + x));
    return red > 200 && green < 60;
  });
  return `${height > width ? 'portrait' : 'landscape'}, ${marked.join(' and ')}`;
}

/**
 * Detail at every scale, as in a landscape, with sensor noise. The top left corner is red, and the sky is
 * up once `orientation` is undone.
 */
export async function photo(width: number, height: number, orientation = 1): Promise<Buffer> {
  const rng = seededRng(orientation);
  const lattice = Float32Array.from({ length: 65_536 }, () => rng() - 0.5);
  const point = (x: number, y: number): number => lattice[((y & 255) << 8) | (x & 255)] as number;
  const noise = (x: number, y: number): number => {
    const [u, v] = [x % 1, y % 1];
    const top = point(x, y) * (1 - u) + point(x + 1, y) * u;
    return top * (1 - v) + (point(x, y + 1) * (1 - u) + point(x + 1, y + 1) * u) * v;
  };
  const data = new Uint8ClampedArray(4 * width * height);
  for (let y = 0; y < height; y += 1)
    for (let x = 0; x < width; x += 1) {
      const relief = 90 * noise(x / 400, y / 400) + 80 * noise(x / 70, y / 70) + 70 * noise(x / 16, y / 16);
      const light = relief + 36 * noise(x / 3, y / 3) + 12 * point(x * 7, y * 13);
      const [along, down] = orientation >= 5 ? [y, x / width] : [x, y / height];
      const isSky = ((orientation - 1) % 4 >= 2 ? 1 - down : down) < 0.3 + 0.5 * noise(along / 500, 0) + relief / 1500;
      const isMark = x < width / 8 && y < height / 8;
      const at = 4 * (y * width + x);
      data[at] = isMark ? 255 : isSky ? 130 + light / 2 : 70 + 9 * orientation + light;
      data[at + 1] = isMark ? 0 : isSky ? 175 + light / 2 : 125 + light;
      data[at + 2] = isMark ? 0 : isSky ? 230 + light / 4 : 60 + light / 2;
    }
  const asCameras = {
    baseline: true,
    progressive: false,
    optimize_coding: false,
    auto_subsample: false,
    quant_table: 0,
  };
  return Buffer.from(await encodeJpeg({ data, width, height }, { ...asCameras, quality: 92 }));
}

/** TIFF data: IFD0 holds the orientation, and IFD1 the preview. */
export function exif(orientation: number, preview: Buffer = Buffer.alloc(0)): Buffer {
  const ifd0 = `0001 0112 0003 00000001 ${toHex(orientation, 2)}0000 0000001a`;
  const ifd1 = `0002 0201 0004 00000001 00000038 0202 0004 00000001 ${toHex(preview.length, 4)} 00000000`;
  return Buffer.concat([hex(`4d4d002a00000008 ${ifd0} ${ifd1}`), preview]);
}

/** `comment` makes the file unique. */
export function withExif(jpeg: Buffer, tiff: Buffer, comment = ''): Buffer {
  const app1 = segment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), tiff]));
  return Buffer.concat([jpeg.subarray(0, 2), app1, segment(0xfe, Buffer.from(comment)), jpeg.subarray(2)]);
}

/** Each scan after the first covers all pixels in a few bytes: runs of 16,384 empty blocks, in 15 zero bits each. */
export function progressiveJpeg(edge: number, scans: number): Buffer {
  const blocks = Math.ceil(edge / 8) ** 2;
  const table = (id: string, symbol: string) => segment(0xc4, hex(`${id} 01 ${'00'.repeat(15)} ${symbol}`));
  const refinement = [segment(0xda, hex('01 0100 01 3f 10')), Buffer.alloc(2 * Math.ceil(blocks / 16_384))];
  return Buffer.concat([
    hex('ffd8'),
    segment(0xdb, hex(`00 ${'01'.repeat(64)}`)),
    segment(0xc2, hex(`08 ${toHex(edge, 2)} ${toHex(edge, 2)} 01 011100`)),
    table('00', '00'),
    table('10', 'e0'),
    segment(0xda, hex('01 0100 00 00 00')),
    Buffer.alloc(Math.ceil(blocks / 8)),
    ...Array.from({ length: scans - 1 }, () => refinement).flat(),
    hex('ffd9'),
  ]);
}

/** Black, with one bit a pixel. `chunks` precede the pixels. */
export function png(width: number, height: number, chunks: Readonly<Record<string, Buffer>> = {}): Buffer {
  const IHDR = hex(`${toHex(width, 4)} ${toHex(height, 4)} 01 00 000000`);
  const IDAT = deflateSync(Buffer.alloc(Math.min(2 ** 27, height * (1 + Math.ceil(width / 8)))));
  const parts = Object.entries({ IHDR, ...chunks, IDAT, IEND: Buffer.alloc(0) }).flatMap(([type, data]) => {
    const body = Buffer.concat([Buffer.from(type), data]);
    return [hex(toHex(data.length, 4)), body, hex(toHex(crc32(body), 4))];
  });
  return Buffer.concat([hex('89504e470d0a1a0a'), ...parts]);
}

/** Lossless, and of one colour: it takes 32 bytes at any size. */
export function webp(width: number, height: number): Buffer {
  const file = hex('52494646 18000000 57454250 5650384c 0c000000 2f 00000000 88 88 08 00000000');
  file.writeUInt32LE((width - 1) | ((height - 1) << 14), 21);
  return file;
}

function segment(marker: number, body: Buffer): Buffer {
  return Buffer.concat([hex(`ff ${toHex(marker, 1)} ${toHex(body.length + 2, 2)}`), body]);
}

// Identifies a picture by its content, and reads what decides the cost of decoding it. It decodes nothing. A file that
// misleads it still meets the limits on time and memory.

import { limits } from '../../base/limits.ts';
import { isJpeg } from '../../model/thumbnail.ts';

export type Codec = 'jpeg' | 'png' | 'webp';

export interface PictureHeader {
  readonly verdict: Codec | 'unsupported' | 'refused';
  readonly exif?: Buffer | undefined;
}

/** Throws a RangeError if the file ends within its header. */
export function readHeader(file: Buffer, pixelsMax: number): PictureHeader {
  if (isJpeg(file)) return readJpeg(file, pixelsMax);
  const signature = file.toString('latin1', 0, 16);
  if (signature.startsWith('\x89PNG')) {
    const pixels = file.readUInt32BE(16) * file.readUInt32BE(20);
    return { verdict: pixels <= pixelsMax ? 'png' : 'refused', exif: pngExif(file) };
  }
  if (signature.startsWith('WEBP', 8)) {
    if (signature.endsWith('VP8X') && (file.readUInt8(20) & 2) !== 0) return { verdict: 'unsupported' }; // animated
    return { verdict: webpPixels(file, signature.slice(12)) <= pixelsMax ? 'webp' : 'refused' };
  }
  if (signature.startsWith('ftyp', 4)) return { verdict: 'unsupported', exif: heifExif(file) };
  return { verdict: /^(?:GIF8|BM)/.test(signature) ? 'unsupported' : 'refused' };
}

/** Follows the markers to the end of the first image (ITU-T T.81, B.1). Phones append videos and depth maps. */
function readJpeg(file: Buffer, pixelsMax: number): PictureHeader {
  let exif: Buffer | undefined;
  let verdict: PictureHeader['verdict'] = 'refused';
  let scans = 0;
  for (let at = file.indexOf(0xff, 2); at !== -1; at = file.indexOf(0xff, at + 1)) {
    const marker = file[at + 1] ?? 0;
    if (marker === 0xd9) return { verdict, exif };
    if (marker < 0xc0 || marker === 0xff || (marker >= 0xd0 && marker <= 0xd8)) continue;
    if (at + 4 > file.length) break;
    const body = file.subarray(at + 4, at + 2 + file.readUInt16BE(at + 2));
    if (marker === 0xe1 && body.toString('latin1', 0, 6) === 'Exif\0\0') exif ??= body.subarray(6);
    if (marker === 0xda) scans += 1;
    if (scans > limits.pictureScansMax) break;
    if (marker <= 0xc2) {
      if (body.readUInt16BE(1) * body.readUInt16BE(3) > pixelsMax) break;
      verdict = body[5] === 4 ? 'unsupported' : 'jpeg'; // four components are CMYK
    }
    at += 3 + body.length;
  }
  return { verdict: 'refused', exif };
}

function pngExif(file: Buffer): Buffer | undefined {
  for (let at = 8; at + 8 <= file.length; at += 12 + file.readUInt32BE(at))
    if (file.toString('latin1', at + 4, at + 8) === 'eXIf') return file.subarray(at + 8);
  return undefined;
}

/** RFC 9649, 2.5 to 2.7. */
function webpPixels(file: Buffer, chunk: string): number {
  if (chunk === 'VP8X') return (file.readUIntLE(24, 3) + 1) * (file.readUIntLE(27, 3) + 1);
  if (chunk === 'VP8 ') return (file.readUInt16LE(26) & 0x3fff) * (file.readUInt16LE(28) & 0x3fff);
  const sizes = file.readUInt32LE(21);
  return ((sizes & 0x3fff) + 1) * (((sizes >>> 14) & 0x3fff) + 1);
}

/** The Exif item begins with the offset of its TIFF header, which is 0 or follows `Exif\0\0`. It can be anywhere. */
function heifExif(file: Buffer): Buffer | undefined {
  for (const header of ['MM\0*\0\0\0\x08', 'II*\0\x08\0\0\0']) {
    const at = file.indexOf(`\0\0${header}`, 0, 'latin1');
    if (at !== -1) return file.subarray(at + 2);
  }
  return undefined;
}

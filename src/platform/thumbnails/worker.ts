// The entry point of a decoder thread, bundled as `thumbnailer.cjs`: one picture in, one JPEG without metadata out. The
// codecs are WebAssembly, and have no access to files, the network or the gateway's memory.

import { parentPort, workerData } from 'node:worker_threads';
import decodeJpeg, { init as initJpeg } from '@jsquash/jpeg/decode.js';
import encodeJpeg, { init as initEncoder } from '@jsquash/jpeg/encode.js';
import decodePng, { init as initPng } from '@jsquash/png/decode.js';
import decodeWebp, { init as initWebp } from '@jsquash/webp/decode.js';
import { limits } from '../../base/limits.ts';
import type { Decoded } from '../../model/thumbnail.ts';
import type { DecodeJob } from './decode-in-thread.ts';
import { parseExif } from './exif.ts';
import { withMemoryLimit } from './memory-limit.ts';
import { type Codec, type PictureHeader, readHeader } from './picture-header.ts';
import { type Pixels, shrink } from './shrink.ts';

/** In Base64, from `scripts/build/thumbnailer.mjs`. */
declare const OFFSHORE_CODECS: Readonly<Record<Codec | 'encoder', string>>;
/** Node's type definitions omit it. */
declare const WebAssembly: { readonly Module: new (bytes: Uint8Array) => object };

const { picture, memoryBytesMax } = workerData as DecodeJob;
/** A progressive JPEG takes up to 10 bytes a pixel. */
const pixelsMax = Math.min(limits.picturePixelsMax, memoryBytesMax / 10);

const decoders: Record<Codec, (file: ArrayBuffer) => Promise<Pixels>> = {
  jpeg: (file) => initJpeg({ module: compile('jpeg'), printErr } as never).then(() => decodeJpeg(file)),
  png: (file) => initPng({ module: compile('png') }).then(() => decodePng(file)),
  webp: (file) => initWebp(compile('webp')).then(() => decodeWebp(file)),
};

void generate(Buffer.from(picture.buffer))
  .catch((): Decoded => ({ kind: 'refused' }))
  .then((decoded) => parentPort?.postMessage(decoded));

async function generate(file: Buffer): Promise<Decoded> {
  const { verdict, exif } = readHeader(file, pixelsMax);
  const { orientation, preview } = parseExif(exif);
  const pixels =
    (await maybeDecode(file, verdict)) ??
    (preview && (await maybeDecode(preview, readHeader(preview, pixelsMax).verdict)));
  if (pixels === undefined) return { kind: verdict === 'unsupported' ? verdict : 'refused' };
  const thumbnail = shrink(pixels, orientation);
  await initEncoder({ module: compile('encoder'), printErr } as never);
  for (const quality of [70, 50, 30, 10]) {
    const jpeg = new Uint8Array(await encodeJpeg(thumbnail, { quality, progressive: false }));
    if (jpeg.length <= limits.thumbnailGeneratedBytesMax) return { kind: 'generated', jpeg };
  }
  return { kind: 'refused' };
}

async function maybeDecode(file: Buffer, verdict: PictureHeader['verdict']): Promise<Pixels | undefined> {
  if (verdict === 'unsupported' || verdict === 'refused') return undefined;
  // The codecs also accept a view, which saves a copy.
  return decoders[verdict](file as unknown as ArrayBuffer).catch(() => undefined);
}

function compile(codec: keyof typeof OFFSHORE_CODECS): object {
  return new WebAssembly.Module(withMemoryLimit(Buffer.from(OFFSHORE_CODECS[codec], 'base64'), memoryBytesMax));
}

/** libjpeg only warns about missing data, and fills the rest with grey. Its other messages must not reach the log. */
function printErr(message: string): void {
  if (/premature end/i.test(message)) throw new Error(message);
}

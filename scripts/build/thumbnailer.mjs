// Builds the gateway's decoder thread, with its WebAssembly codecs, into a bundle of its own. Only a gateway that
// generates a thumbnail reads it.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as esbuild from 'esbuild';
import { root } from '../source-files.mjs';

export const thumbnailerBundleName = 'thumbnailer.cjs';

const codecs = {
  jpeg: 'jpeg/codec/dec/mozjpeg_dec.wasm',
  encoder: 'jpeg/codec/enc/mozjpeg_enc.wasm',
  png: 'png/codec/pkg/squoosh_png_bg.wasm',
  webp: 'webp/codec/dec/webp_dec.wasm',
};

export async function thumbnailerBundle() {
  const read = (file) => readFileSync(join(root, 'node_modules/@jsquash', file), 'base64');
  const { outputFiles, metafile } = await esbuild.build({
    absWorkingDir: root,
    entryPoints: ['src/platform/thumbnails/worker.ts'],
    bundle: true,
    write: false,
    metafile: true,
    // The packages' variants for Node.js would look for the codecs on disk.
    platform: 'neutral',
    external: ['node:*'],
    target: 'node20',
    format: 'cjs',
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'warning',
    define: {
      OFFSHORE_CODECS: JSON.stringify(
        Object.fromEntries(Object.entries(codecs).map(([name, file]) => [name, read(file)])),
      ),
      'import.meta.url': '"file:///"',
    },
  });
  return { text: outputFiles[0].text, inputs: Object.keys(metafile.inputs) };
}

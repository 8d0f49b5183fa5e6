// Builds the web console and compresses each file with Brotli. The files are embedded in the program for the gateway.

import { basename } from 'node:path';
import { brotliCompressSync, constants, crc32 } from 'node:zlib';
import * as esbuild from 'esbuild';
import { root } from '../source-files.mjs';

/** Returns `files`, the base64-encoded Brotli data by URL path, and `inputs`, the source files. */
export async function buildConsole() {
  const { outputFiles, metafile } = await esbuild.build({
    absWorkingDir: root,
    entryPoints: ['main.tsx', 'style.css', 'icon.svg'].map((name) => `src/console/page/${name}`),
    outdir: 'assets',
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome120', 'firefox121', 'safari17'],
    minify: true,
    legalComments: 'none',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    loader: { '.svg': 'copy' },
    write: false,
    metafile: true,
    logLevel: 'warning',
  });
  const outputOf = (source) => Object.keys(metafile.outputs).find((path) => basename(path).startsWith(source));
  const preloads = metafile.outputs[outputOf('main-')].imports
    .filter(({ kind }) => kind === 'import-statement')
    .map(({ path }) => `<link rel="modulepreload" href="/${path}">`);
  // Its URLs are relative, so that it also works below a proxy's base path.
  const manifest = JSON.stringify({
    name: 'OFFSHORE',
    start_url: '../',
    scope: '../',
    display: 'standalone',
    background_color: '#ffffff',
    icons: [{ src: basename(outputOf('icon-')), sizes: 'any', type: 'image/svg+xml' }],
  });
  const manifestPath = `/assets/app-${crc32(manifest).toString(16)}.webmanifest`;
  const page = `<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1"><meta name="color-scheme" content="light dark">
<title>OFFSHORE</title><link rel="icon" href="/${outputOf('icon-')}"><link rel="manifest" href="${manifestPath}"><link rel="stylesheet" href="/${outputOf('style-')}">${preloads.join('')}<script type="module" src="/${outputOf('main-')}"></script></head>
<body><noscript>The console requires JavaScript.</noscript></body></html>`;
  const compress = (bytes) =>
    brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }).toString('base64');
  const files = Object.fromEntries([
    ['/page.html', compress(page)],
    [manifestPath, compress(manifest)],
    ...outputFiles.map(({ path, contents }) => [`/assets/${basename(path)}`, compress(contents)]),
  ]);
  return { files, inputs: Object.keys(metafile.inputs) };
}

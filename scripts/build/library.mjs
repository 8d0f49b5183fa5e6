// Builds the library: one CommonJS bundle, which `import` loads too, and its type declarations. It is separate from the
// executable, so neither pays for the other's code at start-up.

import * as esbuild from 'esbuild';
import { compiledWat } from '../compiled-wat.mjs';
import { read, root } from '../source-files.mjs';
import { quickSpreads } from './quick-spreads.mjs';

/** Returns the contents by file name. */
export async function libraryFiles() {
  const { outputFiles } = await esbuild.build({
    absWorkingDir: root,
    entryPoints: ['src/library/connect.ts'],
    inject: ['src/library/abort-controller.ts'],
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    legalComments: 'none',
    logLevel: 'warning',
    plugins: [compiledWat, quickSpreads],
  });
  return {
    'library.cjs': outputFiles[0].text,
    'library.d.cts': `/// <reference types="node" />\n${read('src/library/api.ts')}\nexport declare const connect: Connect;\n`,
  };
}

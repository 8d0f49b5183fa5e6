// Rewrites `{...a, b}` in the bundle to the equivalent `{...void 0, ...a, b}`. Node 20 clones an object that is
// spread first, and gives each clone a new hidden class as soon as a field is added. That takes ten times as long,
// and slows all code that reads it (docs/decisions/0097). After an empty first spread, the fields are copied.

import { readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { transform } from 'esbuild';
import { root } from '../source-files.mjs';

/** `code` must be minified. Throws if a string or pattern in it looks like a spread. */
export async function withQuickSpreads(code) {
  const quick = code.replaceAll('{...', '{...void 0,...');
  const [before, after] = await Promise.all([code, quick].map(simplified));
  if (before === after) return quick;
  throw new Error('The bundle contains "{..." outside an object spread, for example in a string; rewrite that code');
}

/** A plugin that does the same to the source, for bundles that are not minified. */
export const quickSpreads = {
  name: 'quick-spreads',
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      if (!path.startsWith(join(root, 'src') + sep) || path.endsWith('.test.ts')) return undefined;
      return { contents: (await readFile(path, 'utf8')).replace(/\{(?=\s+\.\.\.)/g, '{ ...void 0,'), loader: 'ts' };
    });
  },
};

/** esbuild removes empty spreads. Returns undefined if the code cannot be parsed. */
async function simplified(code) {
  const result = await transform(code, { minifySyntax: true, minifyWhitespace: true }).catch(() => undefined);
  return result?.code;
}

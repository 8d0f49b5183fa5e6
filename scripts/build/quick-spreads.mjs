// Rewrites `{...a, b}` in the bundle to `{...void 0, ...a, b}`, which means the same. Node 20 clones an object that is
// spread first, and gives each clone a shape of its own as soon as it gets another field: that takes ten times as long,
// and slows all code that reads it (docs/decisions/0097). Behind a first spread of nothing the fields are copied.

import { transform } from 'esbuild';

/** `code` has no white space. Throws when a text or a pattern in it only looks like a spread. */
export async function withQuickSpreads(code) {
  const quick = code.replaceAll('{...', '{...void 0,...');
  const [before, after] = await Promise.all([code, quick].map(simplified));
  if (before === after) return quick;
  throw new Error('The bundle has "{..." where it is no spread, such as in a text: write that in another way');
}

/** esbuild leaves out a spread of nothing. Undefined for code that it cannot read. */
async function simplified(code) {
  const result = await transform(code, { minifySyntax: true, minifyWhitespace: true }).catch(() => undefined);
  return result?.code;
}

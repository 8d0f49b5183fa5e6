// Whether dist/ is as new as what it is made from. Built-in modules only: this runs before anything is installed.

import { readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { compiledName } from './build/launcher.mjs';
import { filesBelow, root } from './source-files.mjs';

/** After an update of Node.js, the build lacks a code cache for it. */
export function isBuildCurrent() {
  return newerThanBuild() === undefined && readdirSync(resolve(root, 'dist')).some((name) => name.endsWith(compiledName('', process)));
}

/** The first file that is newer than the build, relative to the root; undefined when the build is current. */
export function newerThanBuild() {
  const builtMs = mtimeOf('dist/offshore');
  const inputs = [...filesBelow('src'), ...filesBelow('scripts/build'), 'scripts/compiled-wat.mjs', 'build.mjs', 'package.json', 'package-lock.json'];
  return inputs.find((path) => mtimeOf(path) > builtMs);
}

/** Milliseconds, or whole seconds where a builder copies no more; 0 for a file that is not there. */
export function mtimeOf(path) {
  return statSync(resolve(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

// The LevelDB addons in a bundle. `classic-level/binding.js` looks for its addon by folder, which a bundle does not have: it is replaced by a
// call of src/platform/bundled-file.ts. A build has the addons of every system that nodes run on, so that a package works on all of them.

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { root } from '../source-files.mjs';
import { copyAddon } from './copied-addon.mjs';

const require = createRequire(import.meta.url);

/** By system, as bundled-file.ts names the one that it runs on: the file below `prebuilds` of classic-level. */
const prebuilt = {
  'linux-x64': 'linux-x64/classic-level.node',
  'linux-x64-musl': 'linux-x64/classic-level.musl.node',
  'linux-arm64': 'linux-arm64/classic-level.armv8.node',
  'linux-arm64-musl': 'linux-arm64/classic-level.armv8.node',
  'linux-arm': 'linux-arm/classic-level.armv7.node',
  'darwin-x64': 'darwin-x64+arm64/classic-level.node',
  'darwin-arm64': 'darwin-x64+arm64/classic-level.node',
  // For the state of synced folders.
  'win32-x64': 'win32-x64/classic-level.node',
};

/** Copies the addons; returns the name there for each system. */
export function copyAddons(outDir) {
  const level = dirname(require.resolve('classic-level/package.json'));
  const sources = Object.entries(prebuilt).map(([system, file]) => [system, join(level, 'prebuilds', file)]);
  const here = `${process.platform}-${process.arch}`;
  // One that npm compiled, on a system that has none prebuilt.
  if (!(here in prebuilt)) sources.push([here, require('node-gyp-build').resolve(level)]);
  return Object.fromEntries(sources.map(([system, source]) => [system, copyAddon(outDir, { kind: 'leveldb', source })]));
}

/** A plugin of esbuild: LevelDB gets the addon that `copyAddons` named for the system it runs on. */
export function levelAddon(names) {
  return {
    name: 'level-addon',
    setup(build) {
      build.onLoad({ filter: /classic-level[\\/]binding\.js$/ }, () => ({
        loader: 'js',
        resolveDir: root,
        contents: `module.exports = require('./src/platform/bundled-file.ts').loadLevelAddon({ folder: __dirname, names: ${JSON.stringify(names)} });`,
      }));
    },
  };
}

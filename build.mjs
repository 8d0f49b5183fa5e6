// Builds dist/offshore: one CommonJS bundle of src/main.ts, its launcher, its addons beside it, and the licences of what is inside.
// Runs from any folder. Exports what the checks need: the graph of imports that esbuild saw.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as esbuild from 'esbuild';
import { compiledForm, compiledName, writeLauncher } from './scripts/build/launcher.mjs';
import { attributesPackage, copyAttributesAddon } from './scripts/build/attributes-addon.mjs';
import { buildConsole } from './scripts/build/console.mjs';
import { copyFfiAddon, ffiPackage } from './scripts/build/ffi-addon.mjs';
import { kubernetesBundle, kubernetesBundleName } from './scripts/build/kubernetes.mjs';
import { copyAddons, levelAddon } from './scripts/build/level-addon.mjs';
import { libraryFiles } from './scripts/build/library.mjs';
import { licenceText, partOf } from './scripts/build/licences.mjs';
import { withPlainWrappers } from './scripts/build/plain-wrappers.mjs';
import { withQuickSpreads } from './scripts/build/quick-spreads.mjs';
import { thumbnailerBundle, thumbnailerBundleName } from './scripts/build/thumbnailer.mjs';
import { compiledWat } from './scripts/compiled-wat.mjs';
import { root } from './scripts/source-files.mjs';

/** Builds into `outDir`, with further plugins of esbuild if any; returns the name of the bundle there, those of the addons by system, and esbuild's metafile. */
export async function build(outDir = join(root, 'dist'), plugins = []) {
  mkdirSync(outDir, { recursive: true });
  const addons = { level: copyAddons(outDir), attributes: copyAttributesAddon(outDir), ffi: copyFfiAddon(outDir) };
  const temporary = join(outDir, `offshore.${process.pid}.tmp.cjs`);
  const page = await buildConsole();
  const { metafile } = await esbuild.build({
    absWorkingDir: root,
    entryPoints: ['src/main.ts'],
    outfile: temporary,
    bundle: true,
    platform: 'node',
    target: 'node20',
    // CommonJS: clipanion's ESM bundle fails on require("tty").
    format: 'cjs',
    minifyWhitespace: true,
    minifySyntax: true,
    // The launcher reads it as one byte a character, which is also how V8 keeps it.
    charset: 'ascii',
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
    // Only strings: esbuild makes a module of an object, and has every other module import it.
    define: { OFFSHORE_VERSION: JSON.stringify(version()), OFFSHORE_REVISION: JSON.stringify(revision()), OFFSHORE_CONSOLE: JSON.stringify(JSON.stringify(page.files)), OFFSHORE_ATTRIBUTES_ADDONS: JSON.stringify(JSON.stringify(addons.attributes)), OFFSHORE_FFI_ADDONS: JSON.stringify(JSON.stringify(addons.ffi)) },
    plugins: [levelAddon(addons.level), compiledWat, ...plugins],
  });
  writeFileSync(temporary, await withQuickSpreads(withPlainWrappers(readFileSync(temporary, 'latin1'))), 'latin1');
  const others = [[addons.attributes, attributesPackage], [addons.ffi, ffiPackage]].flatMap(([names, folder]) => (Object.keys(names).length === 0 ? [] : [partOf(folder)]));
  const kubernetes = await kubernetesBundle();
  replace(join(outDir, kubernetesBundleName), kubernetes.text);
  const thumbnailer = await thumbnailerBundle();
  replace(join(outDir, thumbnailerBundleName), thumbnailer.text);
  const inputs = [...Object.keys(metafile.inputs), ...page.inputs, ...kubernetes.inputs, ...thumbnailer.inputs];
  const bundle = nameBundle(outDir, temporary);
  replace(join(outDir, compiledName(bundle, process)), compiledForm({ folder: outDir, bundle, node: process.execPath }));
  replace(join(outDir, 'LICENCES.txt'), licenceText(inputs, others));
  for (const [name, content] of Object.entries(await libraryFiles())) replace(join(outDir, name), content);
  writeLauncher(outDir, bundle);
  removeOld(outDir, [...Object.values(addons).flatMap(Object.values), bundle]);
  return { addons, bundle, metafile, inputs, others };
}

export function version() {
  return JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
}

function revision() {
  if (process.env['OFFSHORE_REVISION']) return process.env['OFFSHORE_REVISION'];
  try {
    return execFileSync('git', ['rev-parse', '--short=10', 'HEAD'], { cwd: root, stdio: ['ignore', 'pipe', 'ignore'] }).toString().trim();
  } catch {
    return 'unknown';
  }
}

/** Both bundle and compiled form carry the hash of the source in their names, so that one never meets the other's partner. */
function nameBundle(outDir, temporary) {
  const name = `offshore-${createHash('sha256').update(readFileSync(temporary)).digest('hex').slice(0, 12)}.cjs`;
  renameSync(temporary, join(outDir, name));
  return name;
}

/** Written beside and renamed over: somebody may read the old one now. */
function replace(path, content) {
  writeFileSync(`${path}.${process.pid}.tmp`, content);
  renameSync(`${path}.${process.pid}.tmp`, path);
}

/** What earlier builds left. Compiled forms of this bundle for other versions of Node.js stay: a folder may be used by several in turns. */
function removeOld(outDir, keep) {
  for (const old of readdirSync(outDir)) {
    if (!/^(?:attributes|ffi|leveldb|offshore)-[0-9a-f]{12}\./.test(old) || keep.some((name) => old.startsWith(name))) continue;
    rmSync(join(outDir, old));
  }
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) await build();

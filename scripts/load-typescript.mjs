// Lets a script use values that the program defines in TypeScript.

import { createRequire } from 'node:module';
import * as esbuild from 'esbuild';
import { root } from './source-files.mjs';

/** Compiles a module whose imports are relative to the project's root, and returns its exports. */
export async function loadTypeScript(contents) {
  const options = { bundle: true, write: false, format: 'cjs', platform: 'node', target: 'node20', logLevel: 'silent' };
  const { outputFiles } = await esbuild.build({ stdin: { contents, resolveDir: root }, ...options });
  const module = { exports: {} };
  new Function('module', 'exports', 'require', outputFiles[0].text)(
    module,
    module.exports,
    createRequire(import.meta.url),
  );
  return module.exports;
}

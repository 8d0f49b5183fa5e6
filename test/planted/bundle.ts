// Bundles a program of the tests, with a planted bug when there is one. The altered file exists in the bundle only.

import { randomUUID } from 'node:crypto';
import { rename } from 'node:fs/promises';
import { resolve } from 'node:path';
import * as esbuild from 'esbuild';
import { alteredText, type PlantedBug } from './planted-bug.ts';

export const outputFolder = '.build/planted';

/** Seconds on a clock say little on a busy machine: every program tells its own. */
const tellCpuTime = "process.on('exit', () => { const { user, system } = process.cpuUsage(); process.stderr.write(`\\ncpu-seconds ${(user + system) / 1e6}\\n`); });";

/** Answers the path of the bundle. Throws when the program does not contain the bug's file: it could notice nothing. */
export async function bundle(entry: string, bug: PlantedBug | undefined): Promise<string> {
  const outfile = `${outputFolder}/${process.pid}/${entry.replaceAll('/', '-').replace(/\.ts$/, '')}-${bug?.id ?? 'as-it-is'}.mjs`;
  const { tellingTests } = await import(resolve('scripts/telling-tests.mjs')) as { readonly tellingTests: esbuild.Plugin };
  const { compiledWat } = await import(resolve('scripts/compiled-wat.mjs')) as { readonly compiledWat: esbuild.Plugin };
  const { quickSpreads } = await import(resolve('scripts/build/quick-spreads.mjs')) as { readonly quickSpreads: esbuild.Plugin };
  // Another detector may be starting the same bundle, and must not see half of it.
  const written = `${outfile}.${randomUUID()}.mjs`;
  const { metafile } = await esbuild.build({
    entryPoints: [entry], outfile: written, bundle: true, metafile: true, format: 'esm', platform: 'node', target: 'node20', packages: 'external',
    banner: { js: tellCpuTime }, logLevel: 'silent', plugins: [tellingTests, compiledWat, ...(bug === undefined ? [] : [planting(bug)]), quickSpreads],
  });
  await rename(written, outfile);
  if (bug !== undefined && metafile.inputs[bug.file] === undefined) throw new Error(`${entry} does not import ${bug.file}, so it cannot detect ${bug.id}`);
  return outfile;
}

export function planting(bug: PlantedBug): esbuild.Plugin {
  const path = new RegExp(`^${resolve(bug.file).replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`);
  return {
    name: 'planted-bug',
    setup: (build) => {
      build.onLoad({ filter: path }, () => ({ contents: alteredText(bug), loader: 'ts' }));
    },
  };
}

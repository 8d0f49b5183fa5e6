// Bundles the test files with esbuild, and translates positions in the bundles back to the sources.
// Tests run without --enable-source-maps, which would parse every map in every process. Only failures are translated.

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, join, relative } from 'node:path';
import * as esbuild from 'esbuild';
import { quickSpreads } from '../build/quick-spreads.mjs';
import { compiledWat } from '../compiled-wat.mjs';
import { root } from '../source-files.mjs';
import { tellingTests } from '../telling-tests.mjs';

/** Each run has its own directory, so that two can run at once. */
export const outDir = join(root, `.build/tests-${process.pid}`);

const options = {
  absWorkingDir: root,
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  packages: 'external',
  outdir: outDir,
  outbase: root,
  outExtension: { '.js': '.mjs' },
  sourcemap: 'external',
  sourcesContent: false,
  logLevel: 'silent',
  plugins: [tellingTests, compiledWat, quickSpreads],
};

export function bundleOf(path) {
  return join(outDir, path.replace(/\.ts$/, '.mjs'));
}

/** If the files cannot be bundled together, each is bundled alone, so that a broken file does not hide the others. */
export async function bundleTests(files) {
  process.once('exit', () => rmSync(outDir, { recursive: true, force: true }));
  const together = await esbuild.build({ ...options, entryPoints: files }).catch(() => undefined);
  if (together !== undefined) return { built: files, broken: [] };
  const built = [];
  const broken = [];
  for (const path of files) {
    try {
      await esbuild.build({ ...options, entryPoints: [path] });
      built.push(path);
    } catch (error) {
      const messages = (error.errors ?? []).map(({ location, text }) => `${location?.file ?? ''}: ${text}`);
      broken.push({ path, error: messages.join('; ') || String(error) });
    }
  }
  return { built, broken };
}

export function withSourcePositions(output) {
  return output.replace(/file:\/\/(\/\S+\.mjs):(\d+):(\d+)/g, (position, encoded, line, column) => {
    const file = decodeURIComponent(encoded);
    if (!existsSync(`${file}.map`)) return position;
    const map = new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8')));
    const { originalSource, originalLine, originalColumn } = map.findEntry(line - 1, column - 1);
    if (originalSource === undefined) return position;
    return `${relative(root, join(dirname(file), originalSource))}:${originalLine + 1}:${originalColumn + 1}`;
  });
}

// Uses the model test in `test/interfaces` or `test/open-files` as a detector. These tests need a live cluster, so the
// bug is planted in a separate build of the executable.

import { join, resolve } from 'node:path';
import type { Plugin } from 'esbuild';
import { bundle, outputFolder, planting } from './bundle.ts';
import type { Finding, SearchBounds } from './detector.ts';
import type { PlantedBug } from './planted-bug.ts';
import { runProgram } from './run-program.ts';

export async function runLiveModel(
  folder: 'interfaces' | 'open-files',
  bug: PlantedBug | undefined,
  { firstSeed, seedsMax, secondsMax }: SearchBounds,
): Promise<Finding> {
  const { build } = (await import(resolve('build.mjs'))) as {
    build(folder: string, plugins: Plugin[]): Promise<unknown>;
  };
  // Tests resolve `dist/offshore` relative to their working directory.
  const cwd = resolve(outputFolder, String(process.pid), bug?.id ?? `unmodified-${folder}-${firstSeed}`);
  await build(join(cwd, 'dist'), bug === undefined ? [] : [planting(bug)]);
  const model = resolve(await bundle(`test/${folder}/main.ts`, undefined));
  const args = ['--first', String(firstSeed), '--seeds', String(seedsMax), '--stop'];
  const { output, seconds } = await runProgram(model, args, { secondsMax, cwd });
  const [, tried] = /^(\d+) seeds: /m.exec(output) ?? [];
  const [, seed, says] = /^seed (\d+): (.*)/m.exec(output) ?? [];
  if (tried === undefined) return { kind: 'no-verdict', why: `the model did not finish: ${output.slice(-500)}` };
  if (says === undefined) return { kind: 'missed', tried: Number(tried), seconds };
  return { kind: 'noticed', says, seed: Number(seed), tried: Number(tried), seconds };
}

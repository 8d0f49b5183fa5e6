// Loads the separate bundle of `src/kubernetes/run.ts`, from beside the program or from inside the single executable.

import { compileFunction } from 'node:vm';
import { readBundled } from '../platform/bundled-file.ts';
import { program } from './program.ts';

type Run = (argv: readonly string[], version: string) => Promise<number>;

export function runKubernetesBundle(argv: readonly string[]): Promise<number> {
  const filename = 'kubernetes.cjs';
  const source = Buffer.from(readBundled({ folder: __dirname, name: filename })).toString();
  const loaded = { exports: {} as { run: Run } };
  compileFunction(source, ['module', 'require', '__dirname'], { filename })(loaded, require, __dirname);
  return loaded.exports.run(argv, program.version);
}

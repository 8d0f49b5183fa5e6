// Builds `offshore csi` and `offshore kubernetes` into a bundle of their own. The launcher reads the whole main bundle
// at every start, so gRPC in there would slow down every command.

import * as esbuild from 'esbuild';
import { compiledWat } from '../compiled-wat.mjs';
import { root } from '../source-files.mjs';

export const kubernetesBundleName = 'kubernetes.cjs';

export async function kubernetesBundle() {
  const { outputFiles, metafile } = await esbuild.build({
    absWorkingDir: root,
    entryPoints: ['src/kubernetes/run.ts'],
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'warning',
    plugins: [compiledWat],
  });
  return { text: outputFiles[0].text, inputs: Object.keys(metafile.inputs) };
}

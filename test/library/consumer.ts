// A project that has installed the packed package, and runs programs against a test cluster.

import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export async function installLibrary(cluster: LiveCluster) {
  const cwd = cluster.path('project');
  const env = { ...process.env, OFFSHORE_TRACKER: cluster.trackerUrls.join(',') };
  const run = (program: string, ...args: readonly string[]) => promisify(execFile)(program, args, { cwd, env });
  const write = (name: string, text: string) => writeFileSync(`${cwd}/${name}`, text);
  mkdirSync(cwd);
  write('package.json', '{}');
  const packed = await run('npm', 'pack', resolve('.'), '--ignore-scripts', '--silent');
  await run('npm', 'install', '--offline', '--no-audit', `./${packed.stdout.trim()}`);
  const strict = ['--strict', '--module', 'nodenext', '--target', 'es2022', '--ignoreConfig'];
  return {
    write,
    node: (...args: readonly string[]) => run(process.execPath, ...args),
    compile: (...names: readonly string[]) =>
      run(resolve('node_modules/.bin/tsc'), ...strict, '--typeRoots', resolve('node_modules/@types'), ...names).catch(
        (error) => Promise.reject(new Error(error.stdout)),
      ),
  };
}

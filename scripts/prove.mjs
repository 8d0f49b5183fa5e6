// `node scripts/prove.mjs NAME …`: the longer proofs of docs/testing.md, each an npm script of its name. Bundles its program into .build/ and runs it.
// Exit 0: it holds; 1: it does not; 2: wrong use.

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as esbuild from 'esbuild';
import { build } from '../build.mjs';
import { plainMembers } from './build/plain-members.mjs';
import { compiledWat } from './compiled-wat.mjs';
import { root } from './source-files.mjs';

/** `folder`: below test. `with`: programs that run beside the first one. `on`: it tries the executable itself, which must be new. */
const proofs = {
  conformance: { folder: 'raft-script' },
  linearize: { folder: 'linearize' },
  sim: { folder: 'sim' },
  explore: { folder: 'explore' },
  chaos: { folder: 'chaos', with: ['network-process', 'judge-process'], on: 'executable' },
  repair: { folder: 'repair', on: 'executable' },
  'large-state': { folder: 'large-state', on: 'executable' },
  soak: { folder: 'soak', on: 'executable' },
  collection: { folder: 'collection', on: 'executable' },
  'small-commits': { folder: 'small-commits', on: 'executable' },
  fuzz: { folder: 'fuzz' },
  tour: { folder: 'tour', on: 'executable' },
  'large-directory': { folder: 'large-directory', on: 'executable' },
  startup: { folder: 'startup', on: 'executable' },
  resume: { folder: 'resume', with: ['count-traffic'], on: 'executable' },
  planner: { folder: 'planner' },
  undo: { folder: 'undo' },
  programs: { folder: 'programs', on: 'executable' },
  'mount-files': { folder: 'mount-files', on: 'executable' },
  'shared-mounts': { folder: 'shared-mounts', with: ['network-process'], on: 'executable' },
  'mount-kills': { folder: 'mount-kills', on: 'executable' },
  'database-kills': { folder: 'database-kills', on: 'executable' },
  'many-mounts': { folder: 'many-mounts', on: 'executable' },
  rebalance: { folder: 'rebalance', on: 'executable' },
  fixture: { folder: 'compat', on: 'executable' },
  upgrade: { folder: 'upgrade', on: 'executable' },
  posix: { folder: 'posix', on: 'executable' },
  permissions: { folder: 'permissions', on: 'executable' },
  interfaces: { folder: 'interfaces', on: 'executable' },
  'other-machines': { folder: 'other-machines', on: 'executable' },
  's3-tests': { folder: 's3/suite', on: 'executable' },
  'minio-tests': { folder: 's3/minio', on: 'executable' },
  's3-clients': { folder: 's3/clients', on: 'executable' },
  's3-proofs': { folder: 's3/proofs', with: ['contender'], on: 'executable' },
  console: { folder: 'console', on: 'executable' },
  'dav-clients': { folder: 'dav/clients', on: 'executable' },
  'three-pcs': { folder: 'three-pcs' },
  'planted-bugs': { folder: 'planted' },
  bench: { folder: '../bench', on: 'executable' },
};

const [name = '', ...args] = process.argv.slice(2);
const proof = proofs[name];
if (proof === undefined) {
  console.error(`prove: there is no proof ${name}; there are ${Object.keys(proofs).join(', ')}`);
  process.exit(2);
}

/** A folder of its own for each run: two may go on at once. */
const outdir = join(root, `.build/${name}-${process.pid}`);
process.once('exit', () => rmSync(outdir, { recursive: true, force: true }));

// A caller that built the program already says so: the build would replace it under other tests.
if (proof.on === 'executable' && process.env['OFFSHORE_BUILT'] === undefined) await build();
await esbuild.build({
  absWorkingDir: root, entryPoints: ['main', ...(proof.with ?? [])].map((program) => `test/${proof.folder}/${program}.ts`), outdir, outExtension: { '.js': '.mjs' },
  bundle: true, format: 'esm', platform: 'node', target: 'node20', packages: 'external', sourcemap: 'inline', logLevel: 'warning', plugins: [compiledWat, plainMembers],
});

const run = spawn(process.execPath, ['--enable-source-maps', join(outdir, 'main.mjs'), ...args], { stdio: 'inherit', env: { ...process.env, XDG_CONFIG_HOME: join(outdir, 'config') } });
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => run.kill(signal));
run.once('exit', (code) => process.exit(code ?? 1));

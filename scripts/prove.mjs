// `npm run prove -- NAME [OPTION…]`: bundles one of the long proofs of docs/testing.md into .build/ and runs it. Without NAME it lists them.
// Exit 0: the proof holds; 1: it does not; 2: usage error.

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as esbuild from 'esbuild';
import { build } from '../build.mjs';
import { quickSpreads } from './build/quick-spreads.mjs';
import { compiledWat } from './compiled-wat.mjs';
import { root } from './source-files.mjs';

/**
 * `folder`: below test. `with`: programs that run beside the first one. `on`: it runs the executable, which is built first.
 * `args`: passed before the user's. `script`: a shell script to run instead of a bundle.
 */
const proofs = {
  conformance: { folder: 'raft-script', about: "the Raft core against etcd's data-driven tests" },
  linearize: { folder: 'linearize', about: 'the linearizability checker against recorded histories' },
  sim: { folder: 'sim', about: 'simulated clusters under faults' },
  explore: { folder: 'explore', about: 'every reachable state of small Raft groups' },
  chaos: { folder: 'chaos', with: ['network-process', 'judge-process'], on: 'executable', about: 'real trackers under faults, with linearizable histories' },
  repair: { folder: 'repair', on: 'executable', about: 'repair after the loss of a seeder' },
  'large-state': { folder: 'large-state', on: 'executable', about: 'replacing a tracker that holds millions of files' },
  soak: { folder: 'soak', on: 'executable', about: 'hours of mixed load and faults' },
  survival: { folder: 'soak', args: ['--survival'], on: 'executable', about: 'no acknowledged write is lost while any node is killed' },
  collection: { folder: 'collection', on: 'executable', about: 'garbage collection during uploads of the same contents' },
  'small-commits': { folder: 'small-commits', on: 'executable', about: 'space used by many small SQLite commits' },
  'node-versions': { script: 'scripts/node-versions.mjs', about: 'all tests on Node.js 20, 22, 24 and the newest release' },
  fuzz: { folder: 'fuzz', about: 'malformed command lines and file names' },
  tour: { folder: 'tour', on: 'executable', about: 'the examples in the documentation' },
  'large-directory': { folder: 'large-directory', on: 'executable', about: 'a million names in one directory' },
  startup: { folder: 'startup', on: 'executable', about: 'start-up time of small commands' },
  resume: { folder: 'resume', with: ['count-traffic'], on: 'executable', about: 'transfers that are killed and resumed' },
  'slow-links': { folder: 'slow-links', on: 'executable', about: 'transfers over slow and distant links, and past slow seeders' },
  'many-seeders': { folder: 'sim/many-seeders', about: 'the work of a leader while ten of 200 simulated seeders are lost' },
  planner: { folder: 'planner', about: 'placement on a thousand seeders' },
  undo: { folder: 'undo', about: 'removing and restoring a large tree' },
  programs: { folder: 'programs', on: 'executable', about: 'git, npm, databases and other programs on a mount' },
  'mount-files': { folder: 'mount-files', on: 'executable', about: 'random file operations on a mount' },
  'shared-mounts': { folder: 'shared-mounts', with: ['network-process'], on: 'executable', about: 'several mounts in one directory' },
  'mount-kills': { folder: 'mount-kills', on: 'executable', about: 'synced data after a mount is killed' },
  'open-files': { folder: 'open-files', on: 'executable', about: 'files that stay open on two mounts while their names change' },
  'wrong-answers': { folder: 'wrong-answers', on: 'executable', about: 'backups and imports when the other server answers one request wrongly' },
  'database-kills': { folder: 'database-kills', on: 'executable', about: 'SQLite and PostgreSQL after their mount is killed' },
  'many-mounts': { folder: 'many-mounts', on: 'executable', about: 'fifty mounts of one cluster' },
  rebalance: { folder: 'rebalance', on: 'executable', about: 'growing from three seeders to six' },
  fixture: { folder: 'compat', on: 'executable', about: "writes this version's disks for later versions to read" },
  upgrade: { folder: 'upgrade', on: 'executable', about: 'a rolling upgrade from an older executable, and back' },
  windows: { folder: 'windows', on: 'executable', about: 'the shell and the library with Node.js for Windows, under Wine' },
  posix: { folder: 'posix', on: 'executable', about: 'pjdfstest on a mount' },
  permissions: { folder: 'permissions', on: 'executable', about: 'permissions compared with a local disk' },
  interfaces: { folder: 'interfaces', on: 'executable', about: 'all interfaces compared with one model' },
  'other-machines': { folder: 'other-machines', on: 'executable', about: 'a seeder and a user join from other machines' },
  's3-tests': { folder: 's3/suite', on: 'executable', about: 'the ceph/s3-tests suite' },
  'minio-tests': { folder: 's3/minio', on: 'executable', about: 'the functional tests of minio-go' },
  's3-clients': { folder: 's3/clients', on: 'executable', about: 'aws-cli, rclone, restic and other S3 clients' },
  's3-proofs': { folder: 's3/proofs', with: ['contender'], on: 'executable', about: 'S3 locks under failover, large buckets and uploads' },
  console: { folder: 'console', on: 'executable', about: 'screenshots and speed of the web console' },
  'sync-sim': { folder: 'sync/sim', about: 'three simulated laptops that sync a folder under faults, and the planted bug of each rule' },
  standby: { folder: 'standby', on: 'executable', about: 'a standby behind 20 Mbit/s: its downloads, kills at each step, and its promotion' },
  folders: { folder: 'folders/proof', on: 'executable', about: 'synced folders on two laptops: editors, kills, restores, and speed beside Syncthing' },
  gallery: { folder: 'gallery', on: 'executable', about: "the size of a guest's gallery, and the cost of damaged and enormous pictures" },
  'dav-clients': { folder: 'dav/clients', on: 'executable', about: 'curl, rclone and other WebDAV clients' },
  encryption: { folder: 'encryption', on: 'executable', about: 'small reads and older releases on an encrypted cluster' },
  backup: { folder: 'backup', on: 'executable', about: 'off-site backups to real S3 servers, and the restore of everything' },
  'moving-in': { folder: 's3/moving-in', on: 'executable', about: 'imports from real S3 servers, and bucket notifications under faults' },
  library: { folder: 'library', on: 'executable', about: 'large streams through the installed library while the leader is killed' },
  'csi-sanity': { folder: 'kubernetes/sanity', on: 'executable', about: 'the CSI driver under the suite of kubernetes-csi/csi-test' },
  kubernetes: { script: 'test/kubernetes/chart/run', about: 'the Helm chart and docs/kubernetes.md, on a real kubelet' },
  alarms: { folder: 'alarms', on: 'executable', about: 'one message for each failure, by webhook and mail' },
  outside: { folder: 'outside/real', on: 'executable', about: 'logins through real OpenID providers, and alarms through Postfix' },
  'bad-days': { folder: 'bad-days', on: 'executable', about: 'whether the printed advice leads out of failures of machines, disks, networks and clocks' },
  survivor: { folder: 'bad-days/survivor', on: 'executable', about: 'a recovery under load, a new router, and idle machines' },
  laptops: { folder: 'laptops', on: 'executable', about: 'shell, library and mount from another network, through nginx and Caddy' },
  domain: { folder: 'domain', on: 'executable', about: 'a trusted name on three machines, with Pebble and mock DNS providers' },
  'first-day': { folder: 'laptops/first-day', on: 'executable', about: 'by the manual, from nothing to a phone and a laptop outside the home' },
  'three-pcs': { folder: 'three-pcs', about: 'the commands of docs/three-pcs.md' },
  recipes: { folder: 'recipes', on: 'executable', about: 'the commands of docs/operations.md, security.md and repair.md' },
  'planted-bugs': { folder: 'planted', about: 'whether the tests detect deliberate bugs' },
  'bare-machine': { script: 'scripts/test-bare-machine', about: 'the single executable on a system without Node.js' },
  bench: { folder: '../bench', on: 'executable', about: 'benchmarks' },
};

const [name = '', ...args] = process.argv.slice(2);
if (['', '--help', '-h'].includes(name)) {
  const list = Object.keys(proofs).sort().map((each) => `  ${each.padEnd(18)}${proofs[each].about}`);
  console.log(['Usage: npm run prove -- NAME [OPTION…]', '', ...list, '', 'docs/testing.md describes each proof.'].join('\n'));
  process.exit(0);
}
if (!Object.hasOwn(proofs, name)) {
  console.error(`prove: unknown proof "${name}"; \`npm run prove\` lists them`);
  process.exit(2);
}

const proof = proofs[name];
const run = proof.script === undefined ? await startBundle() : spawn(join(root, proof.script), args, { stdio: 'inherit' });
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => run.kill(signal));
run.once('exit', (code) => process.exit(code ?? 1));

async function startBundle() {
  // Each run has its own directory, so that two can run at once.
  const outdir = join(root, `.build/${name}-${process.pid}`);
  process.once('exit', () => rmSync(outdir, { recursive: true, force: true }));

  // A caller that built the program already says so: the build would replace it under other tests.
  if (proof.on === 'executable' && process.env['OFFSHORE_BUILT'] === undefined) await build();
  await esbuild.build({
    absWorkingDir: root, entryPoints: ['main', ...(proof.with ?? [])].map((program) => `test/${proof.folder}/${program}.ts`), outdir, outExtension: { '.js': '.mjs' },
    bundle: true, format: 'esm', platform: 'node', target: 'node20', packages: 'external', sourcemap: 'linked', sourcesContent: false, logLevel: 'warning', plugins: [compiledWat, quickSpreads],
  });
  // The short runs of ./scripts/test pass V8 flags.
  const argv = [...process.execArgv, '--enable-source-maps', join(outdir, 'main.mjs'), ...(proof.args ?? []), ...args];
  return spawn(process.execPath, argv, { stdio: 'inherit', env: { ...process.env, XDG_CONFIG_HOME: join(outdir, 'config') } });
}

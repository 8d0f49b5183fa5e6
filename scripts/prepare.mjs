// Makes a checkout ready to run: installs packages when the lockfile changed, builds when a source or Node.js has changed.
// Says nothing when there is nothing to do. Uses built-in modules only, because it runs before anything is installed.
// npm runs it too, with --for-npm: after `npm ci` in a clone, before `npm pack`, and in the copy that `npm install git+URL` makes.

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { installFfiAddons } from './build/ffi-addon.mjs';
import { maybeUnlinkCopy } from './build/global-copy.mjs';
import { isBuildCurrent, mtimeOf } from './build-inputs.mjs';
import { installLocked, markInstalled, stampOf } from './locked-packages.mjs';
import { root } from './source-files.mjs';

const oldestNode = [20, 15];
const isForNpm = process.argv.includes('--for-npm');
checkNode();
if (hasJustInstalled()) markInstalled(root);
else maybeInstall();
// An earlier build lacks the new addons.
if (isForNpm && process.env.npm_command === 'pack' && installFfiAddons())
  rmSync(join(root, 'dist/offshore'), { force: true });
maybeBuild();
if (isForNpm) maybeUnlinkCopy();

function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > oldestNode[0] || (major === oldestNode[0] && minor >= oldestNode[1])) return;
  fail(`Node.js ${oldestNode.join('.')} or later is required; found ${process.versions.node}`);
}

/** npm did it, unless it was told to leave out what builds, or is at `npm install --global git+URL`, which forgets the packages of its copy. */
function hasJustInstalled() {
  return isForNpm && process.env.npm_command !== 'pack' && mtimeOf('node_modules/esbuild/package.json') > 0;
}

function maybeInstall() {
  try {
    installLocked(root, 'installing packages');
  } catch (error) {
    fail(error.message);
  }
}

function maybeBuild() {
  if (isBuildCurrent() && mtimeOf(stampOf(root)) <= mtimeOf('dist/offshore')) return;
  process.stderr.write('building\n');
  run(process.execPath, [join(root, 'build.mjs')]);
}

/** Its output goes to standard error: standard output belongs to the command that is prepared for. */
function run(file, args) {
  const { status, error } = spawnSync(file, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (status !== 0) fail(`${file} ${args.join(' ')} failed${error === undefined ? '' : `: ${error.message}`}`);
}

function fail(message) {
  process.stderr.write(`offshore: ${message}\n`);
  process.exit(1);
}

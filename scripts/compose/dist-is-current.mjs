// Exits 0 when dist/ can go into an image as it is: built after the last change of a source, and it runs and its addon loads here.
// Otherwise says why on standard error and exits 1. The Dockerfile asks, so that a build from outside serves where npm has no network.

import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { mtimeOf, newerThanBuild } from '../build-inputs.mjs';
import { root } from '../source-files.mjs';

const dist = join(root, 'dist');

const why = notBuilt() ?? stale() ?? foreign();
if (why !== undefined) {
  process.stderr.write(`cannot reuse dist/: ${why}\n`);
  process.exitCode = 1;
}

function notBuilt() {
  return mtimeOf('dist/offshore') === 0 ? 'there is no build' : undefined;
}

function stale() {
  const newer = newerThanBuild();
  return newer === undefined ? undefined : `${newer} is newer`;
}

/** Made for another system, or incomplete. */
function foreign() {
  const { status, stderr } = spawnSync(process.execPath, [join(dist, 'offshore'), 'version'], { encoding: 'utf8' });
  if (status !== 0) return `it does not run: ${stderr.trim()}`;
  // There may be one for each of several systems.
  const addons = readdirSync(dist).filter((name) => name.endsWith('.node'));
  const kinds = new Set(['leveldb', ...addons.map((name) => name.split('-')[0])]);
  const missing = [...kinds].find((kind) => !addons.some((name) => name.startsWith(kind) && loads(join(dist, name))));
  return missing === undefined ? undefined : `its addon for ${missing} is for another system`;
}

function loads(addon) {
  try {
    process.dlopen({ exports: {} }, addon);
    return true;
  } catch {
    return false;
  }
}

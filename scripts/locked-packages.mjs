// Installs a folder's packages when its lockfile is not the one that they came from. Built-in modules only: it runs before anything is installed.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Newer than what is built from the packages when they changed. */
export function stampOf(folder) {
  return join(folder, 'node_modules/.offshore-lockfile');
}

/** Output goes to standard error: standard output belongs to the command that this is done for. */
export function installLocked(folder, announcement) {
  if (readOr(stampOf(folder), '') === lockfileHash(folder)) return;
  process.stderr.write(`${announcement}\n`);
  // No install scripts: programs and addons come inside the packages. An npm that runs this, and NODE_ENV, may say otherwise of the rest.
  const options = ['--ignore-scripts', '--include=dev', '--no-global', '--location=project', '--no-audit', '--no-fund', '--loglevel=error'];
  const { status, error } = spawnSync('npm', ['ci', ...options], { cwd: folder, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error(`npm could not install the packages of ${folder}${error === undefined ? '' : ` (${error.message})`}; try again when the registry is reachable`);
  markInstalled(folder);
}

/** For who has just installed them from the lockfile. */
export function markInstalled(folder) {
  const stamp = stampOf(folder);
  if (readOr(stamp, '') === lockfileHash(folder)) return;
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, lockfileHash(folder));
}

function lockfileHash(folder) {
  return createHash('sha256').update(readFileSync(join(folder, 'package-lock.json'))).digest('hex');
}

function readOr(path, otherwise) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return otherwise;
  }
}

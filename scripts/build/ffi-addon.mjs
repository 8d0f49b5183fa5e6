// The addon through which the program calls `malloc_trim`, OpenSSL's SHA-256, and the system calls of a mount.
// npm installs its package only for this platform, so `npm pack` downloads the others.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../source-files.mjs';
import { copyAddon } from './copied-addon.mjs';

export const ffiPackage = 'node_modules/koffi';

const packedArchitectures = ['x64', 'arm64'];
const packageOf = (arch) => `@koromix/koffi-linux-${arch}`;
const addonOf = (arch) => join(root, 'node_modules', packageOf(arch), `linux_${arch}/koffi.node`);

/** The addons' names in `outDir`, for Linux with glibc on each architecture whose package is there. */
export function copyFfiAddon(outDir) {
  const present = [...new Set([...packedArchitectures, process.arch])].filter((arch) => existsSync(addonOf(arch)));
  return Object.fromEntries(
    present.map((arch) => [`linux-${arch}`, copyAddon(outDir, { kind: 'ffi', source: addonOf(arch) })]),
  );
}

/** Downloads the missing packages, verified against the lockfile. Returns whether there were any. */
export function installFfiAddons() {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const missing = packedArchitectures.filter((arch) => !existsSync(addonOf(arch)));
  for (const name of missing.map(packageOf)) {
    const { version, integrity } = packages[`node_modules/${name}`];
    const cwd = join(root, 'node_modules', name);
    mkdirSync(cwd, { recursive: true });
    const pack = ['pack', `${name}@${version}`, '--json', '--no-dry-run', `--pack-destination=${cwd}`];
    const [packed] = Object.values(JSON.parse(execFileSync('npm', pack, { cwd, encoding: 'utf8' })));
    if (packed.integrity !== integrity) throw new Error(`${name} does not match the lockfile`);
    execFileSync('tar', ['-xzf', packed.filename, '--strip-components=1'], { cwd });
    rmSync(join(cwd, packed.filename));
  }
  return missing.length > 0;
}

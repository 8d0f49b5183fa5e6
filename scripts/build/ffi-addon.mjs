// The addon through which the program calls `malloc_trim`, OpenSSL's SHA-256, and read(2) and write(2) on /dev/fuse.
// npm installs its package for this platform.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../source-files.mjs';
import { copyAddon } from './copied-addon.mjs';

export const ffiPackage = 'node_modules/koffi';

/** The addon's name in `outDir` for this system, if it is Linux with glibc. */
export function copyFfiAddon(outDir) {
  const { platform, arch } = process;
  const source = join(root, `node_modules/@koromix/koffi-linux-${arch}/linux_${arch}/koffi.node`);
  const hasGlibc = platform === 'linux' && process.report.getReport().header.glibcVersionRuntime !== undefined;
  return hasGlibc && existsSync(source) ? { [`linux-${arch}`]: copyAddon(outDir, { kind: 'ffi', source }) } : {};
}

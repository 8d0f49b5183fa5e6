// The addon that reads and writes extended attributes of local files. npm installs its package for this platform.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../source-files.mjs';
import { copyAddon } from './copied-addon.mjs';

export const attributesPackage = 'node_modules/@napi-rs/xattr';

/**
 * Returns the addon's name in `outDir`, keyed by platform as in src/platform/bundled-file.ts. Only the build platform is
 * included. On other platforms, transfers skip extended attributes with a warning.
 */
export function copyAttributesAddon(outDir) {
  const { platform, arch } = process;
  const library =
    platform !== 'linux' ? '' : process.report.getReport().header.glibcVersionRuntime === undefined ? '-musl' : '-gnu';
  const system = `${platform}-${arch}${library}`;
  const source = join(root, `${attributesPackage}-${system}/xattr.${system}.node`);
  return existsSync(source) ? { [system.replace('-gnu', '')]: copyAddon(outDir, { kind: 'attributes', source }) } : {};
}

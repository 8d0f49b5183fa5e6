// Works around a bug in npm 10, 11 and 12. `npm install --global git+URL` builds in a temporary clone, which it first
// symlinks into the global directory. The package would be unpacked into the clone, and deleted with it.

import { lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../source-files.mjs';

/** Replaces npm's symlink to this clone with a directory. Anything else, such as a link from `npm link`, is kept. */
export function maybeUnlinkCopy() {
  const { npm_config_global_prefix: prefix, npm_package_name: name, _PACOTE_NO_PREPARE_: isLinking } = process.env;
  // npm runs `prepare` twice: while it makes the link, which must stay until then, and before it packs.
  if (prefix === undefined || name === undefined || isLinking !== undefined || !/[\\/]_cacache[\\/]tmp[\\/]/.test(root))
    return;
  const installPath = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', name);
  if (
    lstatSync(installPath, { throwIfNoEntry: false })?.isSymbolicLink() !== true ||
    realpathSync(installPath) !== realpathSync(root)
  )
    return;
  unlinkSync(installPath);
  mkdirSync(installPath);
}

// Loads the native addon for extended attributes from node_modules, for tests that run outside the built executable.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { DiskAttributes } from '../../src/shell/shell-io.ts';

/** If this fails, node_modules is older than the lockfile. Run `npm ci`. */
const addon = createRequire(join(process.cwd(), 'package.json'))('@napi-rs/xattr') as DiskAttributes;

export async function diskAttributes(): Promise<DiskAttributes> {
  return addon;
}

// Adds a code cache for the running Node.js to dist/, which another version may have built. Uses only built-in modules.

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compiledForm, compiledName } from '../build/launcher.mjs';
import { root } from '../source-files.mjs';

const dist = join(root, 'dist');
for (const bundle of readdirSync(dist).filter((name) => /^offshore-.+\.cjs$/.test(name))) {
  const file = join(dist, compiledName(bundle, process));
  if (!existsSync(file)) writeFileSync(file, compiledForm({ folder: dist, bundle, node: process.execPath }));
}

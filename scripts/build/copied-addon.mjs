// Copies native addons next to the bundle. Names include a content hash, so an old bundle never loads a newer addon.

import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';

/** Copies the addon at `source`; returns the name that it has in `outDir`. */
export function copyAddon(outDir, { kind, source }) {
  const hash = createHash('sha256').update(readFileSync(source)).digest('hex').slice(0, 12);
  const name = `${kind}-${hash}.node`;
  // Replace the file atomically: a running cluster has the old file mapped, and writing into it would crash it.
  const temporary = join(outDir, `${name}.${process.pid}.tmp`);
  copyFileSync(source, temporary);
  renameSync(temporary, join(outDir, name));
  return name;
}

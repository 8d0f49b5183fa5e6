// A local tree for third-party clients to upload and download. It contains names that need escaping, an empty file, a
// large file and many small files.

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { MiB } from '../../src/base/limits.ts';

const sizes = { empty: 0, 'a b/ä+&%?.txt': 10, 'a b.txt': 5000, 'deep/er/file': 300_000, large: 40 * MiB + 17 };

export function writeSampleTree(root: string, smallFiles: number): void {
  for (const [name, bytes] of [
    ...Object.entries(sizes),
    ...Array.from({ length: smallFiles }, (_, at) => [`many/${at}`, 20] as const),
  ]) {
    mkdirSync(dirname(`${root}/${name}`), { recursive: true });
    writeFileSync(`${root}/${name}`, randomBytes(bytes));
  }
}

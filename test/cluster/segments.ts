// Searches the raw data files of a cluster's three seeders for given content.

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LiveCluster } from './live-cluster.ts';

/** Counts the seeders that have a 64-byte sample of `body` anywhere in their data directory. */
export async function seedersHolding(body: Buffer, cluster: LiveCluster): Promise<number> {
  const middle = body.subarray(1000, 1064);
  let holders = 0;
  for (const seeder of ['seeder-1', 'seeder-2', 'seeder-3']) {
    const all = await readdir(join(cluster.dir, seeder), { recursive: true, withFileTypes: true });
    const paths = all.filter((each) => each.isFile()).map((each) => join(each.parentPath, each.name));
    const found = await Promise.all(paths.map(async (path) => (await bytesOf(path)).includes(middle)));
    if (found.includes(true)) holders += 1;
  }
  return holders;
}

/** A running seeder may remove a file between the listing and the read. */
function bytesOf(path: string): Promise<Buffer> {
  return readFile(path).catch((error) => (error.code === 'ENOENT' ? Buffer.alloc(0) : Promise.reject(error)));
}

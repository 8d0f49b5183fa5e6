// A file that came down in a round of the benchmark: compared, then removed to make room for the next one.

import { rm } from 'node:fs/promises';
import { hashFile } from '../../test/cluster/live-cluster.ts';

/** Throws when it is not what went up. */
export async function checkFetched(path: string, hash: string | undefined): Promise<void> {
  if (await hashFile(path) !== hash) throw new Error('the downloaded file does not match the upload');
  await rm(path);
}

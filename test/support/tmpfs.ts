// Small file systems that really fill up. Needs root and the right to mount.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { skip } from './skip.ts';
import { makeTempFolder, removeTempFolder } from './temp-folder.ts';

const run = promisify(execFile);

/** Runs `use` on a mounted tmpfs of that size and always unmounts it. Skips the test if it cannot be mounted. */
export async function withTmpfs(sizeBytes: number, use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await makeTempFolder();
  try {
    if (!(await mounted(folder, sizeBytes))) skip('privilege', 'mounting a tmpfs is not permitted');
    try {
      await use(folder);
    } finally {
      await run('umount', ['--lazy', folder]);
    }
  } finally {
    await removeTempFolder(folder);
  }
}

async function mounted(folder: string, sizeBytes: number): Promise<boolean> {
  try {
    await run('mount', ['-t', 'tmpfs', '-o', `size=${sizeBytes}`, 'tmpfs', folder]);
    return true;
  } catch {
    return false;
  }
}

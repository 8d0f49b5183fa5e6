// Finds third-party programs on the PATH.

import { spawnSync } from 'node:child_process';

export function pathOfProgram(name: string): string | undefined {
  return spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim() || undefined;
}

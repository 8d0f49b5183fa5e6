// Whether a program of another project is on this machine.

import { spawnSync } from 'node:child_process';

export function pathOfProgram(name: string): string | undefined {
  return spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim() || undefined;
}

// Reads /proc/PID/stat (proc(5)). A process's name may contain any character, so fields are counted from its end.

import { readFileSync } from 'node:fs';

/** The fields after the name, starting with the state. Throws if the process does not exist. */
export function readProcessStat(pid: number | 'self'): readonly string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

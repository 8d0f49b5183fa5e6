// Raises the scheduling priority of a mount. Programs wait for it in every system call, so it should not queue behind
// other work on a busy machine (docs/decisions/0085).

import { writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { readProcessStat } from '../process-stat.ts';

const niceness = -5;

/** Keeps a niceness that the administrator has set. Does nothing without CAP_SYS_NICE. */
export function maybeRaisePriority(): void {
  if (getPriority() !== 0) return;
  try {
    // On Linux this affects only the calling thread, so V8's compiler threads stay in the background.
    setPriority(niceness);
    // With autogroups, niceness counts only within a session (sched(7)). A terminal's session is not ours to change.
    if (isSessionLeader()) writeFileSync('/proc/self/autogroup', String(niceness));
  } catch {
    // The mount works at any priority.
  }
}

function isSessionLeader(): boolean {
  const [_state, _parent, _group, session] = readProcessStat('self');
  return Number(session) === process.pid;
}

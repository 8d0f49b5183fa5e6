// A short id for a user on this machine. It is a hash, so that the cluster's log does not reveal the machine id.

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

/** 10 hex digits, stable until the system is reinstalled. */
export function machineTag(uid: number): string {
  return createHash('sha256').update(`offshore/machine/1\0${machineId()}\0${uid}`).digest('hex').slice(0, 10);
}

/** Container images often have an empty machine id, so the host name is the fallback. */
function machineId(): string {
  try {
    const id = readFileSync('/etc/machine-id', 'latin1').trim();
    if (id !== '' && id !== 'uninitialized') return id;
  } catch {
    // Not a system with systemd.
  }
  return hostname();
}

// What the tracker of a standby may do. Each cycle replaces it, so it refuses changes, which would be lost, and runs no
// duty that rewrites or drops data or reaches outside the machine.

import { OffshoreError } from '../../base/errors.ts';
import type { Command } from '../../storage/meta/core/command.ts';

export const standbyDuties: readonly string[] = ['liveness', 'wake-seeders', 'rebalance', 'settle', 'doubt'];

/** Those of its own nodes, of reading, and of the cycle. */
const allowed: readonly string[] = [
  ...['register-session', 'close-session', 'register-seeder', 'seeder-state', 'set-layout', 'split', 'settle'],
  ...['condemn', 'collect-now', 'backup finish-restore', 'access join', 'access note-use', 'access deed'],
];

export function mustSuitStandby(command: Command): void {
  if (allowed.includes('change' in command ? `${command.kind} ${command.change.kind}` : command.kind)) return;
  const hint = 'To make it the cluster: offshore standby promote DIRECTORY';
  throw new OffshoreError('permission-denied', { hint }, { message: 'A standby is read-only' });
}

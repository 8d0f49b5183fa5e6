// Requests that only a leader with a current state answers.

import { OffshoreError } from '../../base/errors.ts';
import type { Leadership } from '../../raft/driver/raft-status.ts';
import type { TrackerRaft } from './tracker-raft.ts';

/** Anyone else points to the leader. */
export function mustLead(raft: Pick<TrackerRaft, 'leadership' | 'status' | 'isLeader'>): Leadership {
  const leadership = raft.leadership();
  if (leadership !== undefined) return leadership;
  const leader = raft.status().leader;
  throw leader === undefined || raft.isLeader() ? new OffshoreError('no-leader') : new OffshoreError('not-leader', { leader: leader.url, name: leader.name });
}

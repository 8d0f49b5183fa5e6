// Limits on users, keys, invitations and nodes (docs/security.md).

import { day, hour, minute, second } from './measures.ts';

export const accessLimits = {
  /** More are refused with `too-many`. */
  usersAndGroupsMax: 4096,
  groupsPerUserMax: 64,
  keysPerUserMax: 256,
  scopesPerKeyMax: 16,
  /**
   * A key that is limited to a directory follows the undo of up to this many consecutive restores of the directory,
   * even if it was renamed in between.
   */
  keyRestoresMax: 16,
  /** Keys that are limited to directories cannot use the second half. */
  linksPerUserMax: 100_000,
  /**
   * Revoked browser keys that are remembered per user. Beyond this the oldest two are merged, which also revokes links
   * that other browsers created in that period.
   */
  revocationsPerUserMax: 64,
  /** Node invitations. User invitations do not count: each user has at most one. */
  invitationsMax: 1024,
  nodesMax: 4608,
  /**
   * The oldest are evicted: a node that was removed earlier is refused as unknown, and a client that missed more secret
   * rotations must log in again.
   */
  removedNodesMax: 256,
  endorsementsMax: 16,
  /** Audit records kept for root and the cluster, and for each other user. The oldest is evicted. */
  auditRecordsMax: 100_000,
  auditRecordsPerUserMax: 2000,
  auditTextMax: 1024,
  /** Identical audit records within this time are written once. */
  auditDeduplicationMs: 1 * minute,
  nodeInvitationMsDefault: 1 * hour,
  userInvitationMsDefault: 1 * day,
  invitationMsMax: 30 * day,
  keyMsMax: 36_500 * day,
  /** The lifetime of a ticket, and the age at which its client renews it. */
  ticketMs: 15 * minute,
  ticketRenewMs: 10 * minute,
  /** Verified tickets that a node caches. Further tickets are verified on every request. */
  verifiedTicketsMax: 1024,
  /**
   * How often seeders and gateways fetch the list of nodes from the leader. They also fetch it as soon as it appears
   * stale, with the second value as the minimum interval.
   */
  passRenewMs: 30 * second,
  passRenewMsMin: 250,
  /** How long closing or opening a cluster waits for the seeders to learn of the change. */
  trustWaitMsMax: 5 * second,
  /**
   * How long a seeder extrapolates cluster age after its last contact with the leader. After that, tickets stop ageing.
   */
  ageExtrapolatedMsMax: 2 * minute,
  /** The minimum interval between writes of a key's or link's last use, and the length of the queue of such writes. */
  lastUseIntervalMs: 1 * hour,
  queuedUsesMax: 1024,
  /**
   * Uses of one user's keys that a tracker queues per `useWindowMs`, and as many for the user's links. The rest are
   * recorded at a later use.
   */
  usesPerUserMax: 32,
  useWindowMs: 10 * second,
  /** The leader's list of the ids that own files is updated from the log for this long, and then read again. */
  fileOwnersCacheMs: 10 * minute,
  /** How often the leader sweeps for expired links. */
  linkSweepMs: 1 * hour,
  /**
   * A user with write permission may set a file's time to the current time, within this tolerance of the leader's
   * clock.
   */
  touchSkewMsMax: 5 * minute,
  /** Refusals that a node logs per second. The rest are only counted in its metrics. */
  refusalsLoggedMax: 10,
  /** Addresses of clients without a key that a tracker remembers, and for how long. */
  keylessClientsMax: 4096,
  keylessClientMs: 1 * hour,
  /** A tracker's delay between attempts to get its row or a secret. */
  trackerKeyRetryMs: 250,
} as const;

// Bounds of users, keys, invitations and nodes (docs/security.md).

import { day, hour, minute, second } from './measures.ts';

export const accessLimits = {
  /** More are refused with `too-many`. */
  usersAndGroupsMax: 4096,
  groupsPerUserMax: 64,
  keysPerUserMax: 256,
  scopesPerKeyMax: 16,
  /** A key that is limited to a directory follows the undo of so many restores of it in a row, also if it was renamed in between. */
  keyRestoresMax: 16,
  /** Keys that are limited to directories cannot use the second half. */
  linksPerUserMax: 100_000,
  /** Revoked browser keys that are remembered for one user. Beyond it the oldest two are merged, which also ends other browsers' links of that time. */
  revocationsPerUserMax: 64,
  /** Invitations of nodes. Those of users do not count: each user has at most one. */
  invitationsMax: 1024,
  nodesMax: 4608,
  /** The oldest are forgotten: a node that was removed longer ago is refused as a stranger, and a client that missed more secrets logs in again. */
  removedNodesMax: 256,
  endorsementsMax: 16,
  /** Audit records that are kept of root and the cluster, and of each other user; the oldest is evicted. */
  deedsMax: 100_000,
  deedsPerUserMax: 2000,
  deedTextMax: 1024,
  /** The same audit record within this time is written once. */
  deedRepeatMs: 1 * minute,
  nodeInvitationMsDefault: 1 * hour,
  userInvitationMsDefault: 1 * day,
  invitationMsMax: 30 * day,
  keyMsMax: 36_500 * day,
  /** A ticket lasts so long, and its client renews it earlier. */
  ticketMs: 15 * minute,
  ticketRenewMs: 10 * minute,
  /** Tickets whose proof a node remembers; further ones are verified with each request. */
  verifiedTicketsMax: 1024,
  /** Seeders and gateways ask the leader for the list of nodes so often; after a surprise at once, but with this rest between two questions. */
  passRenewMs: 30 * second,
  passRestMs: 250,
  /** Closing or opening a cluster waits so long for its seeders to learn of it. */
  trustWaitMsMax: 5 * second,
  /** A seeder counts cluster age on by itself for so long after it heard the leader; then tickets stop ageing. */
  ageGuessedMsMax: 2 * minute,
  /** The last use of a key or link is written so often at most, and so many wait to be written. */
  useNotedMs: 1 * hour,
  usesWaitingMax: 1024,
  /** A tracker queues so many uses of one user's keys, and as many of their links, in `useWindowMs`. The others are written at a later use. */
  usesPerUserMax: 32,
  useWindowMs: 10 * second,
  /** The leader's list of the ids that own files is updated from the log for this long, and then read again. */
  fileOwnersKeptMs: 10 * minute,
  /** The leader looks for links that have ended so often. */
  linkSweepMs: 1 * hour,
  /** A user who may write a file may set its time to now: this far from the leader's clock. */
  touchSkewMsMax: 5 * minute,
  /** Refusals that a node logs in a second; it counts the rest in its metrics. */
  refusalsLoggedMax: 10,
  /** Addresses of clients without a key that a tracker remembers, and for how long. */
  keylessClientsMax: 4096,
  keylessClientMs: 1 * hour,
  /** A tracker rests so long between two tries to get its row or a secret. */
  keeperRestMs: 250,
} as const;

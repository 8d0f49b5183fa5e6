// Limits on users, keys, invitations and nodes (docs/security.md).

import { day, hour, minute, second } from './measures.ts';

export const accessLimits = {
  /** More are refused with `too-many`. */
  usersAndGroupsMax: 4096,
  groupsPerUserMax: 64,
  keysPerUserMax: 256,
  scopesPerKeyMax: 16,
  /** More are refused with `too-many`. Each user but root has a share of a grantee's directories. */
  grantsPerDirectoryMax: 64,
  directoriesPerGranteeMax: 4096,
  directoriesPerGranteeAndUserMax: 256,
  /** A mount is not notified of changed grants, so it caches the permissions that they give only this long. */
  grantCacheMs: 1 * second,
  /** Inode numbers that one command examines while the files of users are counted. */
  countedInosMax: 2048,
  /** `serve` refuses more directories: each needs one of the ports between S3's and the gateway's. */
  disksPerMachineMax: 64,
  /** Further machines that join run no tracker. */
  machineTrackersMax: 3,
  /** How long a tracker waits for a gateway to respond, and how long it caches the result. */
  gatewayProbeMs: 2 * second,
  /** How long `service add` waits for the service before it reports a failure. */
  serviceStartMs: 1 * minute,
  passwordLengthMin: 8,
  passwordLengthMax: 256,
  /** Password checks run one at a time, because each takes 32 MiB and a thread. Further ones fail with `overloaded`. */
  passwordWaitersMax: 64,
  /** Each user and each address has one place in that queue. More of their checks than these fail with `overloaded`. */
  passwordWaitersPerCallerMax: 512,
  /** Correct passwords that the leader remembers, with their addresses. The user who has the most loses the oldest. */
  knownPasswordsMax: 10_000,
  /** The recovery codes of a second factor. Each works once. */
  recoveryCodes: 10,
  /** Wrong passwords in a row for one user or link, and from one address. After that, one attempt per interval. */
  guessesPerAccountMax: 5,
  guessIntervalPerAccountMs: 5 * minute,
  guessesPerAddressMax: 20,
  guessIntervalPerAddressMs: 1 * minute,
  /** The least recently used are evicted. Filling the list takes hours of password checks. */
  throttledNamesMax: 100_000,
  /** The time to log in at an OpenID provider, and the completed logins that a leader remembers to refuse replays. */
  openIdLoginMs: 10 * minute,
  openIdLoginsMax: 4096,
  /** Concurrent requests to the provider, and as many waiting. Further logins fail with `overloaded`. */
  openIdRequestsMax: 16,
  /** A request to a provider or a webhook fails if no byte moves for this long. */
  outboundIdleMs: 15 * second,
  /** The longest that it may take with all its attempts. */
  outboundMsMax: 1 * minute,
  outboundAttemptsMax: 3,
  /** The same for a mail. Servers delay their responses on purpose, to deter spammers. */
  mailIdleMs: 1 * minute,
  mailMsMax: 5 * minute,
  /** A server's Retry-After is honoured up to this time. */
  retryAfterMsMax: 5 * minute,
  /** The sets of given certificate authorities that are kept parsed. */
  outboundTrustsMax: 16,
  /** How far the clock of an OpenID provider may differ. The nonce already ties its token to one login. */
  openIdClockMsMax: 5 * minute,
  /** A larger response of a provider or a webhook fails the request. */
  outboundResponseBytesMax: 1_048_576,
  /** How long a change of the cluster's health must last before an alarm is sent. */
  alarmDelayMsDefault: 3 * minute,
  alarmDelayMsMax: 1 * day,
  /** The longest interval between a gateway's health checks, and between its reads of the alarm settings. */
  alarmCheckMsMax: 30 * second,
  /** How long a gateway waits for a node during a check. */
  alarmRequestMs: 5 * second,
  /** How long a gateway has the right to send an alarm, before another one may try. */
  alarmClaimMs: 1 * minute,
  alarmPingMs: 1 * minute,
  alarmRecipientsMax: 20,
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

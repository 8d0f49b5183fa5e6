// Limits of the HTTP server for external clients, and on unauthenticated connections.

import { GiB, KiB, MiB, minute, second } from './measures.ts';

export const httpLimits = {
  // Pools with fair shares (src/async/fair-pool.ts): one address gets half, one key or link two thirds, one user three quarters.
  /** Requests in progress, for each interface. Beyond its share a caller gets 503 (`overloaded`, `SlowDown`). */
  s3RequestsMax: 4000,
  davRequestsMax: 2000,
  consoleRequestsMax: 2000,
  linkRequestsMax: 2000,
  /** Console pages that follow changes. Each reconnects after `consoleFollowMsMax`, and so authenticates again. */
  consoleFollowersMax: 2000,
  /**
   * The number of clients that the console pages of an open cluster are spread over. Each page keeps a connection to a
   * tracker busy.
   */
  consoleFollowerClients: 64,
  /** Memory for large request bodies and zip listings in one process. Beyond its share a body waits, and a zip is refused. */
  httpMemoryBytesMax: 1 * GiB,
  /** Downloads that read `httpChunksAhead` whole chunks ahead. The others read `httpStepBytes` at a time. */
  httpFastReadsMax: 48,

  httpChunksAhead: 3,
  /** The memory that a transfer may hold without a share of a pool. */
  httpStepBytes: 256 * KiB,
  /** A client that takes longer to receive one chunk loses its read-ahead. */
  httpSlowChunkMs: 2 * second,
  /** Connections of a gateway or an S3 role; see `connectionsMax`. */
  httpConnectionsMax: 12_288,
  /** Requests that wait behind another one on the same connection; one more closes the connection. */
  httpPipelinedMax: 32,
  /** Ranges per request. A request for more gets the whole file. */
  gatewayRangesMax: 16,
  /** Unknown keys that a gateway verifies concurrently. Further keys wait. */
  gatewayLoginsMax: 32,
  /** Of those, and likewise of logins and of the passwords of links, from one address. Further ones wait. */
  gatewayLoginsPerAddressMax: 8,
  /** Tokens of links from one address that a gateway verifies concurrently. Further ones wait. */
  linkOpensPerAddressMax: 32,
  /** How long requests wait for the first copy of the cluster's settings. */
  gatewaySettingsMsMax: 15 * second,
  /** Keys whose user a gateway caches. */
  gatewayKeysMax: 4096,
  s3CacheBytes: 256 * MiB,
  /** A chunk is cached when it is read again within this many other chunks. */
  s3CacheSeenMax: 16_384,
  /** Key lookups that an S3 role caches. Beyond this the cache is cleared. */
  s3LookupCacheBytes: 16 * MiB,
  /** How long the role caches a signing key before it queries a tracker again, and how many it caches. */
  s3TicketMs: minute,
  s3TicketsMax: 4096,
  /** The body size of requests that need no authentication. */
  unauthenticatedBodyBytesMax: 4 * KiB,
  handshakeMsMax: 10 * second,
  /** Unauthenticated connections; a new one evicts the oldest of the address that has the most. */
  unauthenticatedConnectionsMax: 2048,
  /**
   * Idle clients that a gateway or an S3 role keeps, one per key or link. The oldest client of the user with the most
   * is evicted.
   */
  idleClientsMax: 256,
  /** How often a gateway checks whether its certificate files have changed. */
  certificateCheckMs: 10 * second,
  /**
   * Connections of a tracker or seeder. When fewer than `connectionsHeadroom` are left, each new connection evicts the one
   * that has been idle longest.
   */
  connectionsMax: 4096,
  connectionsHeadroom: 64,
  /** Connections not yet accepted; the kernel refuses more. */
  listenBacklog: 1024,
  /** A connection that has not sent a whole request head by then is closed. */
  headersTimeoutMs: 10 * second,
  /**
   * A request whose body has not arrived by then is aborted: 8 MiB at 9 KiB/s. Gateways and S3 roles have no such
   * limit.
   */
  bodyTimeoutMs: 15 * minute,
  /** A connection that is idle for this long during a request is closed. */
  socketIdleMsMax: 2 * minute,
  /** Request bodies being read or worked on in one server; more is refused with `overloaded`. */
  requestBodyBytesInFlightMax: 192 * MiB,
  /** How long a user whose request body was refused counts as waiting. */
  userWaitingMs: 5 * second,
} as const;

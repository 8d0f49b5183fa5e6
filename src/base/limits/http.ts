// Bounds of the HTTP frame for outside clients, and of connections that have not authenticated.

import { KiB, MiB, minute, second } from './measures.ts';

export const httpLimits = {
  /** Requests that one gateway works on at once; more are refused with `overloaded`. */
  gatewayRequestsMax: 64,
  /** Chunks of one download that a gateway holds at once: with all of its requests under way that is 512 MiB. */
  gatewayChunksInFlight: 2,
  /** Parts of a file that one request by a link may ask for; for more it gets the whole file. */
  gatewayRangesMax: 16,
  /** Requests of users that wait for a place at a gateway; one more is `overloaded`. */
  gatewayWaitersMax: 512,
  consoleBodiesBytesMax: 256 * MiB,
  /** Pages that follow the news; one more is `overloaded`. Each asks again after `consoleFollowMsMax`, and so shows its key again. */
  consoleFollowersMax: 2000,
  /** Requests at once; one more gets `SlowDown`. */
  s3RequestsMax: 1000,
  /** A body of up to this size is read whole before it is stored. */
  s3SmallBodyBytesMax: 256 * KiB,
  /** Bytes of XML bodies under way; beyond it requests get `SlowDown`. */
  s3XmlBudgetBytes: 64 * MiB,
  /** Downloads that read whole chunks ahead. Further ones read `s3SmallBodyBytesMax` at a time. */
  s3FastReadsMax: 40,
  s3ChunksAhead: 3,
  s3CacheBytes: 256 * MiB,
  /** How long the role checks signatures with a signing key before it asks a tracker again, and how many it keeps. */
  s3TicketMs: minute,
  s3TicketsMax: 4096,
  /** Of requests that strangers may send. */
  guestBodyBytesMax: 4 * KiB,
  handshakeMsMax: 10 * second,
  /** Connections that have proved nothing, in all and of one address; a new one pushes out the oldest. The second bound spares those younger than the grace. */
  unprovenConnectionsMax: 256,
  strangersPerAddressMax: 16,
  strangerGraceMs: 3 * second,
  /** Clients that a gateway keeps, one for each link; the one that was used longest ago is closed. */
  linkClientsMax: 256,
  /** A gateway looks so often whether the files of its certificate have changed. */
  certificateLookMs: 10 * second,
  connectionsMax: 4096,
  /** Connections not yet accepted; the kernel refuses more. */
  listenBacklog: 1024,
  /** A connection that has not sent a whole request head by then is closed. */
  headersTimeoutMs: 10 * second,
  /** A request whose body is not there by then is cut off: 8 MiB at 70 KiB/s. */
  bodyTimeoutMs: 2 * minute,
  /** A connection on which nothing moves while a request is under way is cut off. */
  socketIdleMsMax: 2 * minute,
  /** Request bodies being read or worked on in one server; more is refused with `overloaded`. */
  requestBodyBytesInFlightMax: 192 * MiB,
  /** A user whose request body was refused counts as waiting for so long. */
  userWaitsMs: 5 * second,
} as const;

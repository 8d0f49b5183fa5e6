// Limits of tunnels through a gateway, of a client's choice of route, and of logging in through the browser.

import { KiB, minute, second } from './measures.ts';

export const tunnelLimits = {
  /** Per gateway. One more evicts the least busy tunnel. */
  tunnelsMax: 2048,
  /** An address that has more loses its own tunnels first. All clients of a proxy may share one, so it is no cap. */
  tunnelsPerAddressShare: 256,
  /** The traffic that counts as being busy for one millisecond. A trickle of bytes does not protect a tunnel. */
  tunnelBusyBytesPerMs: 16,
  /** How often a gateway checks that its open tunnels are still allowed. */
  tunnelReviewMs: 5 * second,
  /** A tunnel reads into the small buffer until it has filled it once. The large one is also the largest frame. */
  tunnelFirstBufferBytes: 16 * KiB,
  tunnelBufferBytes: 256 * KiB,
  /** A client tries the tunnel too if a direct connection is not authenticated within this time. */
  directHeadStartMs: 250,
  /** How long a node that responded directly is assumed to stay in reach. */
  directMemoryMs: 1 * minute,
  /** A client that uses the tunnel tries the direct route this often. */
  directRetryMs: 15 * second,
  /** A node's direct route is tested when a request has not moved for this long. */
  routeDoubtMs: 3 * second,
  /** The minimum interval between tests of one node's routes. */
  routeCheckMsMin: 1 * second,
  /** How long a failed request waits for the tunnel if its node is probably just down. */
  downNodeWaitMs: 500,
  /** How long `login URL` waits for the approval. */
  browserLoginMs: 10 * minute,
} as const;

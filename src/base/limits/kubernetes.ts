// The limits of the CSI driver, and of the commands that set up a cluster on Kubernetes.

import { day, GiB, hour, minute, second } from './measures.ts';

export const kubernetesLimits = {
  /** For a request without a size. Kubernetes always sends one. */
  volumeBytesDefault: GiB,
  volumeRetentionMsDefault: day,
  /** Concurrent changes of volumes, snapshots or bind mounts. Further ones are refused with ABORTED, and retried. */
  csiChangesMax: 64,
  /** How often the node plugin looks for bind mounts whose mounter has exited. */
  rebindPollMs: 2 * second,
  /** How often the Job and the init containers check what they are waiting for. */
  setupPollMs: second,
  /** For one request to a peer or to the Kubernetes API. */
  setupRequestMs: 10 * second,
  /** The Job then fails, and its next attempt continues. */
  joinWaitMsMax: 30 * minute,
  /** Long, because a pod that has copied its invitation never gets another. */
  podInvitationMs: 24 * hour,
} as const;

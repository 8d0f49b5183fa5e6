// Port: the client of a gateway or an S3 role, whose concurrent requests share their calls (src/client/DESIGN.md).

import type { Operation, Outcome } from '../../model/operation.ts';
import type { BatchRequest } from '../../protocol/batch-api.ts';
import type { ManifestAnswer } from '../../protocol/namespace-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { RemoteFile, RemoteFiles } from '../remote-files.ts';
import type { SharedBodies } from './shared-bodies.ts';

export interface ServingFiles extends RemoteFiles {
  /** For the role's own routes. It tracks the current leader. */
  readonly trackerClient: TrackerClient;
  readonly bodies: Pick<SharedBodies, 'takes' | 'store'>;
  /** The version whose first manifest page a tracker has sent. The path has no symbolic links. */
  fileOf(path: string, manifest: Omit<ManifestAnswer, 'index'>): RemoteFile;
  /** One operation whose precondition the leader sets, if these directories have not changed. Requires format level 5. */
  runPlain(
    operation: Operation,
    options: Required<Pick<BatchRequest, 'directories'>> & {
      readonly operationId: string;
      readonly signal: AbortSignal;
    },
  ): Promise<Outcome | undefined>;
}

// What is at a path, for whom nothing is an answer too.

import { isOffshoreError } from '../base/errors.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { RemoteFiles } from './remote-files.ts';
import type { Follow } from '../model/operation.ts';

export async function statIfThere(files: Pick<RemoteFiles, 'stat'>, path: string, follow: Follow, signal: AbortSignal): Promise<NodeInfo | undefined> {
  try {
    return await files.stat(path, follow, signal);
  } catch (error) {
    if (isOffshoreError(error, 'not-found')) return undefined;
    throw error;
  }
}

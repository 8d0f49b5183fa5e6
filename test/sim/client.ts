// A process of the simulated world with the production client library in it.

import { concatBytes } from '../../src/base/bytes.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { type Rng, seededRng } from '../../src/base/rng.ts';
import type { OffshoreClientOptions } from '../../src/client/client-options.ts';
import { createOffshoreClient, createServingClient } from '../../src/client/offshore-client.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { sha256Of } from '../../src/platform/node-crypto.ts';
import { immediateHasher } from '../support/immediate-hasher.ts';
import { watchAnswers } from './checkers/answer-watch.ts';
import type { SimProcess } from './process.ts';
import type { World } from './world.ts';

/** `shared`: the client of a gateway or an S3 role, whose concurrent requests share their calls. */
export type Calls = 'own' | 'shared';

export interface SimClient {
  readonly process: SimProcess;
  readonly files: RemoteFiles;
}

/** It knows the trackers of now, and learns of others as any client does. */
export function openClient(name: string, { calls, ...options }: Omit<OffshoreClientOptions, 'trackers'> & { readonly calls?: Calls }, world: World): SimClient {
  const process = world.spawn(name);
  const files = (calls === 'shared' ? createServingClient : createOffshoreClient)({ ...options, trackers: world.trackers.map((each) => each.url) }, {
    send: watchAnswers(world.requests.sendFrom(process), { applied: () => world.applied.last, check: (look) => world.check(look), heard: (path, answer, last) => world.told.heard(path, answer, last) }),
    clock: process, rng: seededRng(world.rng() * 2 ** 32), hasher: immediateHasher, sha256: sha256Of,
  });
  return { process, files };
}

/** Of a request whose caller hangs up a moment later, if `isCancelled`. */
export function requestSignal({ process }: SimClient, isCancelled: boolean, rng: Rng): AbortSignal {
  const controller = new AbortController();
  if (isCancelled) process.run('hang-up', rng() * 20, () => controller.abort());
  return controller.signal;
}

/** Undefined when nothing is there. */
export async function readWhole(files: RemoteFiles, path: string, signal = new AbortController().signal): Promise<Uint8Array | undefined> {
  try {
    const file = await files.open(path, signal);
    const parts: Uint8Array[] = [];
    for await (const part of file.read({ start: 0, end: Infinity }, { signal })) parts.push(part);
    return concatBytes(parts);
  } catch (error) {
    if (isOffshoreError(error, 'not-found')) return undefined;
    throw error;
  }
}

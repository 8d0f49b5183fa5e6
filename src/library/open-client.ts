// Finds the trackers and the key as the shell does, and builds a client. The process
// belongs to the caller: nothing here may handle a signal, set a V8 flag or keep the process alive while idle.

import { subtle } from 'node:crypto';
import { toHex } from '../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { Rng } from '../base/rng.ts';
import { createServingClient } from '../client/offshore-client.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { ChunkHasher } from '../erasure/chunk-hasher.ts';
import { type Credential, keyString } from '../model/access-strings.ts';
import { hashInline, nameInline } from '../platform/hash-pool.ts';
import { httpSend } from '../platform/http-send.ts';
import { nodeClock as clock } from '../platform/node-clock.ts';
import { sha256Of } from '../platform/node-crypto.ts';
import { nodeRng } from '../platform/node-rng.ts';
import { userEnvironment } from '../platform/user-environment.ts';
import { findKey, gatewayFromEnvironment, isGateway, keyFromEnvironment } from '../roles/shell/find-key.ts';
import { sendWithKey } from '../roles/shell/machine-logins.ts';
import { findTrackers, parseTrackers } from '../shell/cluster/trackers.ts';
import { Configuration } from '../shell/configuration.ts';
import type { ConnectOptions } from './api.ts';
import { invalidArgument } from './arguments.ts';

/** It uses Node's own threads, because the executable's pool of workers changes a V8 flag. */
const hasher: ChunkHasher = {
  name: async (bytes) =>
    bytes.length <= limits.hashInlineBytesMax
      ? nameInline(bytes)
      : (toHex(new Uint8Array(await subtle.digest('SHA-256', bytes))) as ChunkId),
  hash: async (bytes) => hashInline(bytes),
};

export interface OpenClient {
  readonly files: RemoteFiles;
  readonly rng: Rng;
  close(): Promise<void>;
}

export async function openClient(options: ConnectOptions, signal: AbortSignal): Promise<OpenClient> {
  const credential = options.key === undefined ? undefined : parseKey(options.key);
  const trackers = await trackersOf(options, credential);
  const [plain, rng] = [httpSend({}, { clock }), nodeRng()];
  const env =
    options.gateway === undefined
      ? userEnvironment()
      : { ...userEnvironment(), OFFSHORE_GATEWAY: mustBeGateway(options.gateway) };
  const key =
    credential === undefined
      ? await findKey(trackers, env, { send: plain, clock })
      : { credential, gateway: gatewayFromEnvironment(env) };
  const send = key === undefined ? plain : sendWithKey(key, { trackers }, { plain, clock, rng });
  const files = createServingClient(
    { trackers, hasKey: key !== undefined, timeoutMs: options.timeout ?? limits.requestTimeoutMs },
    { send, clock, rng, hasher, sha256: sha256Of },
  );
  const close = async (): Promise<void> => {
    await files.close();
    send.close();
    plain.close();
  };
  try {
    // A wrong key or an unreachable cluster must fail here, not in some later call.
    await files.history.indexOf({ kind: 'now' }, signal);
    return { files, rng, close };
  } catch (error) {
    await close();
    if (!isOffshoreError(error, 'unreachable') && !isOffshoreError(error, 'timeout')) throw error;
    const hint =
      error.details['hint'] ??
      "Check that the cluster is running. To use another one, set the option 'trackers' or OFFSHORE_TRACKER.";
    throw new OffshoreError(
      'no-tracker',
      { hint },
      { cause: error, message: `No tracker is responding at ${trackers.join(', ')}` },
    );
  }
}

function parseKey(text: string): Credential {
  const credential = keyString.parse(text);
  if (credential === undefined) throw invalidArgument("The option 'key' must be a key that `offshore key add` printed");
  return credential;
}

function mustBeGateway(text: string): string {
  if (isGateway(text)) return text;
  throw invalidArgument("The option 'gateway' must be a URL such as https://files.example.org, or 'none'");
}

async function trackersOf(
  { trackers, profile }: ConnectOptions,
  credential: Credential | undefined,
): Promise<readonly string[]> {
  if (trackers !== undefined) return parseTrackers([trackers].flat().join(','));
  if (credential !== undefined) return credential.trackers;
  const env = userEnvironment();
  const { problem, options } = await Configuration.load(env, profile);
  if (problem !== undefined) throw invalidArgument(`Cannot use the configuration file: ${problem}`);
  const saved = keyFromEnvironment(env)?.trackers.join(',') ?? options.get('tracker');
  return findTrackers({ flag: undefined, profile: saved }, { env, cwd: process.cwd() });
}

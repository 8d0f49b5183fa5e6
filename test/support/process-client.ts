// The client library on real sockets, for tests that want many operations from one process.

import { createHash } from 'node:crypto';
import type { OffshoreClientOptions } from '../../src/client/client-options.ts';
import { createOffshoreClient } from '../../src/client/offshore-client.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { Credential } from '../../src/model/access-strings.ts';
import { type HttpSend, httpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { nodeRng } from '../../src/platform/node-rng.ts';
import type { Send } from '../../src/protocol/send.ts';
import { type FoundKey, userKeyStore } from '../../src/roles/shell/find-key.ts';
import { sendWithKey } from '../../src/roles/shell/machine-logins.ts';
import { immediateHasher } from './immediate-hasher.ts';

export interface ProcessClient {
  readonly files: RemoteFiles;
  close(): Promise<void>;
}

/** Without a credential, the key that the shell of this process's user takes for these trackers; none for an open cluster. */
function keyFor(trackers: readonly string[], credential: Credential | undefined): FoundKey | undefined {
  return credential === undefined ? userKeyStore(process.env).forTrackers(trackers) : { credential };
}

export function processSend(trackers: readonly string[], key = keyFor(trackers, undefined)): HttpSend {
  const plain = httpSend({}, { clock: nodeClock });
  if (key === undefined) return plain;
  const keyed = sendWithKey(key, { trackers }, { plain, clock: nodeClock, rng: nodeRng() });
  const send: Send = (message, signal) => keyed(message, signal);
  return Object.assign(send, { close: () => [keyed, plain].forEach((each) => each.close()) });
}

/** The body that a node of the cluster answers with; rejects when its status is not 200. */
export async function textAt(trackers: readonly string[], to: string, path: string, signal = AbortSignal.timeout(60_000)): Promise<string> {
  const send = processSend(trackers);
  const answer = await send({ to, method: 'GET', path, headers: {}, body: [] }, signal).finally(() => send.close());
  const text = Buffer.concat(answer.body).toString();
  if (answer.status !== 200) throw new Error(`${to}${path} answers ${answer.status}: ${text}`);
  return text;
}

/** `through` may stand between the client and its sockets. */
export function processClient(
  trackers: readonly string[], { credential, ...options }: Pick<OffshoreClientOptions, 'timeoutMs' | 'retries' | 'chunkBytes'> & { readonly credential?: Credential | undefined } = {}, through: (send: Send) => Send = (send) => send,
): ProcessClient {
  const key = keyFor(trackers, credential);
  const send = processSend(trackers, key);
  const files = createOffshoreClient({ ...options, trackers, hasKey: key !== undefined }, {
    send: through(send), clock: nodeClock, rng: nodeRng(), hasher: immediateHasher,
    sha256: (parts) => {
      const hash = createHash('sha256');
      for (const part of parts) hash.update(part);
      return hash.digest();
    },
  });
  return { files, close: async () => {
    await files.close();
    send.close();
  } };
}

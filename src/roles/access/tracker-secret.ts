// Reads the secret of a tracker on this machine, for `login --data`, `serve` and local clusters. On an encrypted tracker
// that takes what the tracker itself needs: its unlock file, a second tracker's directory, or the running cluster.

import { existsSync, readFileSync } from 'node:fs';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { readPrivate } from '../../platform/private-files.ts';
import { tlsContext } from '../../platform/tls/settings.ts';
import { secretsAnswer } from '../../protocol/access-api.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { decodeKeyFile, diskKeyFile, type KeyFile, keyFilePaths } from '../../storage/encryption/key-file.ts';
import { heldSharesFile } from '../tracker/encryption/held-shares.ts';
import { diskKeysOf, openWithShares, toUnlockFile } from '../tracker/encryption/key-shares.ts';
import { Dialer } from './dialer.ts';
import { readTrustFile } from './node-identity.ts';
import { PeerList } from './peer-list.ts';
import { SecretStore } from './secret-store.ts';

/** Without the network. `others`: the data directories of other trackers. */
export function readLocalSecret(data: string, others: readonly string[] = []): ClusterSecret | undefined {
  const secrets = new SecretStore(data);
  if (!secrets.hasEncryptedFiles) return secrets.newest;
  const read = <Value>(file: KeyFile<Value>, directory: string): Value | undefined =>
    decodeKeyFile(file, directory, keyFilePaths(file, directory).map(readIfPossible));
  try {
    const wrappings = read(diskKeyFile, data) ?? [];
    const path = wrappings.findLast(({ unlockFile }) => unlockFile !== undefined)?.unlockFile?.path ?? '';
    const bytes = readIfPossible(path);
    const shares = others.flatMap((directory) => read(heldSharesFile, directory) ?? []).map(({ share }) => share);
    const keys = openWithShares(wrappings, shares, bytes && toUnlockFile(path, bytes));
    return keys && secrets.unlock(diskKeysOf(keys)).newest;
  } catch (error) {
    // The tracker reports a wrong or damaged key when it starts.
    if (!isOffshoreError(error)) throw error;
    return undefined;
  }
}

/** If necessary, requests it from any running tracker, with this tracker's node key. */
export async function readTrackerSecret(data: string): Promise<ClusterSecret | undefined> {
  const local = readLocalSecret(data);
  if (local !== undefined || !isEncryptedNode(data)) return local;
  const [stored, key] = [readTrustFile(`${data}/trust.json`), readPrivate(`${data}/node.key`)];
  if (stored === undefined || key === undefined) return undefined;
  const { trust, certificate } = stored;
  const trackers = trust.nodes
    .filter(({ role, state, url }) => role === 'tracker' && state !== 'removed' && url !== '')
    .map(({ url }) => url);
  const deps = { clock: nodeClock, rng: nodeRng() };
  const [plain, list] = [httpSend({}, deps), new PeerList(trust)];
  const dialer = new Dialer(
    { sender: 'tracker', trackers },
    { ...deps, plain, list, context: () => tlsContext({ key, cert: certificate.pem }), passes: () => undefined },
  );
  try {
    const client = new TrackerClient(
      { trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send: dialer.send, identity: new ClusterIdentity() },
    );
    const { secrets } = await client.read('secrets', {}, secretsAnswer, new AbortController().signal);
    const parsed = secrets.flatMap(({ number, secret }) => ClusterSecret.parse(number, secret) ?? []);
    return parsed.find(({ authority }) => authority.key === trust.authority.key) ?? parsed.at(-1);
  } finally {
    dialer.close();
    plain.close();
  }
}

export function isEncryptedNode(data: string): boolean {
  return keyFilePaths(diskKeyFile, data).some((path) => existsSync(path));
}

function readIfPossible(path: string): Uint8Array | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}

// The shell's keys on this machine, and connections authenticated with them. Only commands that use or manage a key
// load this module.

import { dirname } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { Authority, Trust } from '../../model/access.ts';
import { keyString } from '../../model/access-strings.ts';
import type { HttpSend } from '../../platform/http-send.ts';
import { localNetworkAddresses } from '../../platform/local-address.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import { addKeyAnswer, type LoginRequest, meAnswer, passAnswer } from '../../protocol/access-api.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { Headers, Send } from '../../protocol/send.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { generateAccessKey, hashOfSecret, keyIdOf, toBearer } from '../../security/key-pair.ts';
import { Peers } from '../../security/peers.ts';
import type { Logins } from '../../shell/cluster/logins.ts';
import { clientSend } from '../access/client-send.ts';
import { findTrackers } from '../access/find-trackers.ts';
import { KnownGateway, readGateway, saveGateway, withReported } from '../access/known-gateway.ts';
import { orUndefined } from '../access/node-files.ts';
import { initialTrust, PeerList } from '../access/peer-list.ts';
import { probeNode } from '../access/probe-node.ts';
import { SavedKeys, type SavedKey } from '../access/saved-keys.ts';
import { type FoundKey, gatewayFromEnvironment, userKeyStore } from './find-key.ts';

export interface LoginDeps {
  readonly plain: Send;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** `as`: the uid on whose behalf root's key acts, or `s3` for an import. */
export function sendWithKey(
  { credential, path, gateway: given }: FoundKey,
  { trackers, as }: { readonly trackers: readonly string[]; readonly as?: number | 's3' | undefined },
  deps: LoginDeps,
): HttpSend {
  const list = new PeerList(initialTrust(credential.authority, 'closed'));
  if (path !== undefined) list.onChange(() => saveAuthority(path, list.trust.authority));
  const headers = {
    [headerNames.key]: toBearer(credential),
    ...(as === undefined ? {} : { [headerNames.as]: String(as) }),
  };
  const search = isOnNetwork(trackers) ? () => searchTrackers({ credential, path }, list.trust, trackers) : undefined;
  const gateway = new KnownGateway({ given, keyPath: path });
  // The tunnel reaches trackers that have moved, so no search would find the direct route to them.
  if (search !== undefined)
    list.onChange(() => gateway.route === 'tunnel' && saveMove(path, trackers, listedTrackers(list.trust)));
  return clientSend({ trackers, credential: headers }, { ...deps, list, search, gateway });
}

/** A name is followed by DNS, and a cluster on this machine does not move. */
function isOnNetwork(trackers: readonly string[]): boolean {
  return trackers.some((url) => /^http:\/\/(?!127\.)[\d.]+:/.test(url));
}

/** Where the key's trackers are now. If they have left `trackers`, that is saved with the key. */
async function searchTrackers(
  { credential, path }: Pick<FoundKey, 'credential'> & { readonly path?: string | undefined },
  trust: Trust,
  trackers: readonly string[],
): Promise<readonly string[]> {
  const known = await findTrackers({ trust, urls: [...listedTrackers(trust), ...credential.trackers, ...trackers] });
  const found = known.length > 0 ? known : await findTrackers({ trust, urls: [], askFrom: localNetworkAddresses() });
  const to = found.map(({ url }) => url);
  saveMove(path, trackers, to);
  return to;
}

function listedTrackers({ nodes }: Trust): readonly string[] {
  return nodes.flatMap(({ role, state, url }) => (role === 'tracker' && state !== 'removed' ? url : []));
}

function saveMove(path: string | undefined, from: readonly string[], to: readonly string[]): void {
  if (path !== undefined && to.length > 0 && !to.some((url) => from.includes(url)))
    orUndefined(() => new SavedKeys(dirname(path)).saveMove(path, { from, to }));
}

/** The saved key whose authority has endorsed the one that these trackers have now. */
export async function findEndorsedKey(
  keys: readonly SavedKey[],
  trackers: readonly string[],
): Promise<SavedKey | undefined> {
  const nodes = await Promise.all(trackers.map((url) => probeNode(url)));
  return keys.find(({ credential }) => {
    const peers = new Peers(initialTrust(credential.authority, 'closed'));
    return nodes.some((node) => node && peers.authenticate(node.certificate).standing === 'vouched');
  });
}

export function machineLogins(
  env: Readonly<Record<string, string | undefined>>,
  deps: LoginDeps,
): Omit<Logins, 'machine'> {
  const withClient = async <Result>(
    to: { readonly trackers: readonly string[]; readonly authority: Authority; readonly credential: Headers },
    typed: string | undefined,
    use: (client: TrackerClient, gateway: KnownGateway) => Promise<Result>,
  ): Promise<Result> => {
    const gateway = new KnownGateway({ given: typed ?? gatewayFromEnvironment(env) });
    const send = clientSend(to, { ...deps, gateway, list: new PeerList(initialTrust(to.authority, 'closed')) });
    const client = new TrackerClient(
      { trackers: to.trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send, identity: new ClusterIdentity() },
    );
    return use(client, gateway).finally(() => send.close());
  };
  return {
    generateKey: async (accessKey) => {
      const pair = generateAccessKey();
      return { ...pair, id: keyIdOf(accessKey ?? pair.id), hash: hashOfSecret(pair.secret) };
    },
    generateSecret: async () => ClusterSecret.generate(1).reveal(),
    deriveFromSecret: async (text, number) => {
      const secret = ClusterSecret.parse(number, text);
      return secret && { authority: secret.authority, firstKey: secret.firstKey() };
    },
    readFirstKey: async (data) => {
      const secret = await (await import('../access/tracker-secret.ts')).readTrackerSecret(data);
      return secret && { ...secret.firstKey(), authority: secret.authority };
    },
    unlock: async (request, signal) => (await import('./unlock-tracker.ts')).unlockTracker(request, deps.clock, signal),
    locate: async (trackers) => {
      const key = isOnNetwork(trackers) ? userKeyStore(env).forTrackers(trackers) : undefined;
      return key === undefined ? [] : searchTrackers(key, initialTrust(key.credential.authority, 'closed'), trackers);
    },
    accept: async (
      { name: user, trackers: invitedTrackers, authority: invitedAuthority, token },
      name,
      signal,
      typed,
    ) => {
      const { id, secret } = generateAccessKey();
      const request: LoginRequest = { user, token, key: { id, hash: hashOfSecret(secret) }, name };
      const to = { trackers: invitedTrackers.map(({ url }) => url), authority: invitedAuthority, credential: {} };
      const { authority, trackers } = await withClient(to, typed, (client) =>
        client.ask('login', request, addKeyAnswer, signal),
      );
      return { id, secret, authority, trackers };
    },
    logIn: (credential, signal, typed) =>
      withClient(
        { ...credential, credential: { [headerNames.key]: toBearer(credential) } },
        typed,
        async (client, gateway) => {
          const user = (await client.read('me', {}, meAnswer, signal)).user?.name ?? '';
          const pass = await client.ask('pass', { known: 0 }, passAnswer, signal).catch(ignoreOffshoreError);
          const file = userKeyStore(env).save(credential);
          const known =
            typed === undefined ? readGateway(file) : ({ url: typed, source: 'typed', route: gateway.route } as const);
          const saved = withReported(known, pass?.gateway);
          if ((saved ?? known) !== undefined) saveGateway(file, saved);
          return { user, file };
        },
      ),
    askBrowser: async (request, signal) =>
      (await import('./browser-login.ts')).beginBrowserLogin(request, { env, clock: deps.clock }, signal),
    save: async (credential) => userKeyStore(env).save(credential),
    remove: async (trackers) => {
      const stored = userKeyStore(env)
        .all()
        .filter(({ credential }) => credential.trackers.some((url) => trackers.includes(url)));
      for (const { path } of stored) for (const each of [path, `${path}.gateway`]) removePrivate(each);
      return stored.length > 0;
    },
  };
}

/**
 * Records the new authority, so that a tracker with an older secret is never trusted again. A write error does not fail
 * the command.
 */
function saveAuthority(path: string, authority: Authority): void {
  try {
    const stored = keyString.parse(readPrivate(path) ?? '');
    if (stored !== undefined && stored.authority.number < authority.number)
      writePrivate(path, `${keyString.format({ ...stored, authority })}\n`);
  } catch {
    return;
  }
}

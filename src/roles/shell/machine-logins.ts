// The shell's keys on this machine, and connections authenticated with them. Only commands that use or manage a key
// load this module.

import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { Authority } from '../../model/access.ts';
import { keyString } from '../../model/access-strings.ts';
import type { HttpSend } from '../../platform/http-send.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import { addKeyAnswer, type LoginRequest, meAnswer } from '../../protocol/access-api.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { Headers, Send } from '../../protocol/send.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { drawKeyPair, hashOfSecret, toBearer } from '../../security/key-pair.ts';
import type { Logins } from '../../shell/cluster/logins.ts';
import { clientSend } from '../access/client-send.ts';
import { firstTrust, PeerList } from '../access/peer-list.ts';
import { SecretFolder } from '../access/secret-folder.ts';
import { type FoundKey, ownKeys } from './find-key.ts';

export interface LoginDeps {
  readonly plain: Send;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** `as`: the uid on whose behalf root's key acts. */
export function sendWithKey(
  { credential, path }: FoundKey,
  { trackers, as }: { readonly trackers: readonly string[]; readonly as?: number | undefined },
  deps: LoginDeps,
): HttpSend {
  const list = new PeerList(firstTrust(credential.authority, 'closed'));
  if (path !== undefined) list.onChange(() => noteAuthority(path, list.trust.authority));
  const headers = {
    [headerNames.key]: toBearer(credential),
    ...(as === undefined ? {} : { [headerNames.as]: String(as) }),
  };
  return clientSend({ trackers, credential: headers }, { ...deps, list });
}

export function machineLogins(
  env: Readonly<Record<string, string | undefined>>,
  deps: LoginDeps,
): Omit<Logins, 'machine'> {
  const ask = async <Result>(
    to: { readonly trackers: readonly string[]; readonly authority: Authority; readonly credential: Headers },
    use: (client: TrackerClient) => Promise<Result>,
  ): Promise<Result> => {
    const send = clientSend(to, { ...deps, list: new PeerList(firstTrust(to.authority, 'closed')) });
    const client = new TrackerClient(
      { trackers: to.trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send, identity: new ClusterIdentity() },
    );
    return use(client).finally(() => send.close());
  };
  return {
    drawKey: async () => {
      const pair = drawKeyPair();
      return { ...pair, hash: hashOfSecret(pair.secret) };
    },
    drawSecret: async () => ClusterSecret.draw(1).reveal(),
    openSecret: async (text, number) => {
      const secret = ClusterSecret.parse(number, text);
      return secret && { authority: secret.authority, firstKey: secret.firstKey() };
    },
    firstKeyIn: async (data) => {
      const secret = new SecretFolder(data).newest;
      return secret && { ...secret.firstKey(), authority: secret.authority };
    },
    accept: async ({ name: user, trackers: named, authority: known, token }, name, signal) => {
      const { id, secret } = drawKeyPair();
      const request: LoginRequest = { user, token, key: { id, hash: hashOfSecret(secret) }, name };
      const to = { trackers: named.map(({ url }) => url), authority: known, credential: {} };
      const { authority, trackers } = await ask(to, (client) => client.ask('login', request, addKeyAnswer, signal));
      return { id, secret, authority, trackers };
    },
    check: (credential, signal) =>
      ask(
        { ...credential, credential: { [headerNames.key]: toBearer(credential) } },
        async (client) => (await client.read('me', {}, meAnswer, signal)).user?.name ?? '',
      ),
    keep: async (credential) => ownKeys(env).keep(credential),
    forget: async (trackers) => {
      const kept = ownKeys(env)
        .all()
        .filter(({ credential }) => credential.trackers.some((url) => trackers.includes(url)));
      for (const { path } of kept) removePrivate(path);
      return kept.length > 0;
    },
  };
}

/**
 * Records the new authority, so that a tracker with an older secret is never trusted again. A write error does not fail
 * the command.
 */
function noteAuthority(path: string, authority: Authority): void {
  try {
    const kept = keyString.parse(readPrivate(path) ?? '');
    if (kept !== undefined && kept.authority.number < authority.number)
      writePrivate(path, `${keyString.format({ ...kept, authority })}\n`);
  } catch {
    return;
  }
}

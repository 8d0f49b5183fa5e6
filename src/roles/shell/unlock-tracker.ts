// The request of `offshore unlock`. It does not authenticate the tracker, whose certificate may be older or newer than
// the saved secret. That is safe, because the key that it sends opens only the disk of the node key in the handshake.

import { mustExist } from '../../base/assert.ts';
import { emptyBytes, toHex } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { mustSucceed } from '../../rpc/send-within.ts';
import { httpSend } from '../../platform/http-send.ts';
import { tlsDial } from '../../platform/tls/dial.ts';
import { tlsContext } from '../../platform/tls/settings.ts';
import { recoveryKeyHeader, type UnlockAnswer, unlockAnswer } from '../../protocol/encryption-api.ts';
import { pathTo } from '../../protocol/routes.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { sendWithin } from '../../rpc/send-within.ts';
import { keyFingerprint } from '../../security/certificate.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import type { PeerCertificate } from '../../security/peers.ts';
import { recoveryKeyOf } from '../access/lasting-keys.ts';

export async function unlockTracker(
  { url, secret: text }: { readonly url: string; readonly secret: string },
  clock: Clock,
  signal: AbortSignal,
): Promise<UnlockAnswer> {
  const secret = mustExist(ClusterSecret.parse(0, text), 'the command has validated the secret');
  const admit = (peer: PeerCertificate | undefined) => ({
    [recoveryKeyHeader]: toHex(recoveryKeyOf(secret, keyFingerprint(peer?.point ?? emptyBytes)).bytes),
  });
  const send = httpSend({}, { clock, secured: { dial: tlsDial(() => tlsContext(undefined)), admit } });
  try {
    const response = await sendWithin(
      { to: url, method: 'POST', path: pathTo('unlock'), headers: {}, body: [] },
      limits.requestTimeoutMs,
      { send, clock },
      signal,
    );
    return mustParse(mustSucceed(response, url), unlockAnswer, url);
  } finally {
    send.close();
  }
}

// Asks a node who it is, without credentials. Only its certificate is evidence; the caller decides what that proves.

import { concatBytes } from '../../base/bytes.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { tlsDial } from '../../platform/tls/dial.ts';
import { tlsContext } from '../../platform/tls/settings.ts';
import { decodeJson } from '../../protocol/json-body.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Headers } from '../../protocol/send.ts';
import { sendWithin } from '../../rpc/send-within.ts';
import { keyFingerprint } from '../../security/certificate.ts';
import type { PeerCertificate } from '../../security/peers.ts';

export interface ProbedNode {
  readonly certificate: PeerCertificate;
  /** The node's key, as the list of nodes names it. */
  readonly key: string;
  /** The JSON of its response. */
  readonly body: unknown;
}

/** Undefined if nothing there completes a TLS handshake and responds in time. */
export async function probeNode(
  url: string,
  route: 'version' | 'lineage' = 'version',
): Promise<ProbedNode | undefined> {
  let certificate: PeerCertificate | undefined;
  const admit = (peer: PeerCertificate | undefined): Headers => {
    certificate = peer;
    return {};
  };
  const send = httpSend({}, { clock: nodeClock, secured: { dial: tlsDial(() => tlsContext(undefined)), admit } });
  const message = { to: url, method: 'GET', path: pathTo(route), headers: {}, body: [] } as const;
  const response = await sendWithin(
    message,
    limits.discoveryProbeMs,
    { send, clock: nodeClock },
    new AbortController().signal,
  )
    .catch(ignoreOffshoreError)
    .finally(() => send.close());
  if (response === undefined || certificate === undefined) return undefined;
  return { certificate, key: keyFingerprint(certificate.point), body: decodeJson(concatBytes(response.body)) };
}

// Sends requests with arbitrary credentials to a node of the test's own cluster, without the validation that the client
// library performs.

import { generateKeyPairSync, createPrivateKey, createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type Agent, type IncomingHttpHeaders, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import type { NodeRole } from '../../src/model/access.ts';
import type { KeyPair } from '../../src/model/access-strings.ts';
import type { OwnCertificate } from '../../src/platform/tls/settings.ts';
import type { PassAnswer } from '../../src/protocol/access-api.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import { toPem } from '../../src/base/certificate-file.ts';
import { curve, issueCertificate, serverName } from '../../src/security/certificate.ts';
import { toBearer } from '../../src/security/key-pair.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export interface RawCredentials {
  readonly protocol?: 'http';
  readonly certificate?: OwnCertificate;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface RawRequest {
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

export interface RawResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Set only after a protocol upgrade. */
  readonly socket?: Socket;
}

export function sendRequest(
  url: string,
  credentials: RawCredentials,
  raw: RawRequest,
  tlsAgent: Agent | false = false,
): Promise<RawResponse> {
  const { method, path, headers, body } = raw;
  const { hostname: host, port } = new URL(url);
  const options = {
    host,
    port,
    method,
    path,
    agent: false,
    signal: AbortSignal.timeout(60_000),
    headers: { ...credentials.headers, ...headers },
  };
  const tls = {
    ...credentials.certificate,
    agent: tlsAgent,
    ca: [],
    servername: serverName,
    rejectUnauthorized: false,
    ecdhCurve: 'X25519',
  };
  return new Promise((resolve, reject) => {
    const request = credentials.protocol === 'http' ? httpRequest(options) : httpsRequest({ ...options, ...tls });
    request.on('error', (error: NodeJS.ErrnoException) => {
      // The node may have closed an idle connection just before it was reused.
      if (request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE'))
        resolve(sendRequest(url, credentials, raw));
      else reject(error);
    });
    request.on('upgrade', (response, socket) => resolve({ status: 101, headers: response.headers, text: '', socket }));
    request.on('response', (response) => {
      let text = '';
      response.on('data', (part) => (text += part));
      response.on('close', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }));
    });
    request.end(body);
  });
}

export function post(url: string, credentials: RawCredentials, path: string, body: unknown): Promise<RawResponse> {
  const headers = { [headerNames.contentType]: 'application/json' };
  return sendRequest(url, credentials, { method: 'POST', path, headers, body: JSON.stringify(body) });
}

export function withKey(key: KeyPair): RawCredentials {
  return { headers: { [headerNames.key]: toBearer(key) } };
}

/** Reads a node's real certificate and private key from its data directory. */
export function certificateOf(cluster: LiveCluster, node: string): OwnCertificate {
  const { certificate } = JSON.parse(readFileSync(`${cluster.dir}/${node}/trust.json`, 'utf8'));
  return { key: readFileSync(`${cluster.dir}/${node}/node.key`, 'utf8'), cert: certificate.pem };
}

/** Creates a certificate that claims `role` and `name`. It is signed by `keys.signer`, or else self-signed. */
export function forgeCertificate(
  role: NodeRole,
  name: string,
  keys: { own?: string; signer?: OwnCertificate } = {},
): OwnCertificate {
  const privateKey =
    keys.own === undefined ? generateKeyPairSync('ec', { namedCurve: curve }).privateKey : createPrivateKey(keys.own);
  const issuer =
    keys.signer === undefined
      ? { subject: { role, name }, privateKey }
      : { subject: { role: 'seeder', name: 'seeder-1' } as const, privateKey: createPrivateKey(keys.signer.key) };
  const cert = toPem(issueCertificate({ role, name }, createPublicKey(privateKey), issuer)) + (keys.signer?.cert ?? '');
  return { key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })), cert };
}

/** Requests the caller's tickets from the leader, and returns them by node name. */
export async function ticketsOf(
  leader: string,
  credentials: RawCredentials,
): Promise<ReadonlyMap<string, RawCredentials>> {
  const { status, text } = await post(leader, credentials, pathTo('pass'), { known: 0 });
  if (status !== 200) throw new Error(`no ticket (${status}): ${text}`);
  const { trust, ticket, proofs } = JSON.parse(text) as PassAnswer;
  return new Map(
    proofs.map(({ node, proof }) => [
      trust?.nodes.find(({ key }) => key === node)?.name ?? node,
      { headers: { [headerNames.ticket]: `${ticket}.${proof}` } },
    ]),
  );
}

// Requests to a node of a test's own cluster with any credential at all, past the checks that the client makes.

import { generateKeyPairSync, createPrivateKey, createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type IncomingHttpHeaders, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import type { NodeRole } from '../../src/model/access.ts';
import type { KeyPair } from '../../src/model/access-strings.ts';
import type { OwnCertificate } from '../../src/platform/tls/settings.ts';
import type { PassAnswer } from '../../src/protocol/access-api.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import { curve, issueCertificate, serverName, toPem } from '../../src/security/certificate.ts';
import { toBearer } from '../../src/security/key-pair.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export interface Shown {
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

export interface RawAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** After an upgrade. */
  readonly socket?: Socket;
}

export function ask(url: string, shown: Shown, { method, path, headers, body }: RawRequest): Promise<RawAnswer> {
  const { hostname: host, port } = new URL(url);
  const options = {
    host,
    port,
    method,
    path,
    agent: false,
    signal: AbortSignal.timeout(60_000),
    headers: { ...shown.headers, ...headers },
  };
  const tls = { ...shown.certificate, ca: [], servername: serverName, rejectUnauthorized: false, ecdhCurve: 'X25519' };
  return new Promise((resolve, reject) => {
    const request = shown.protocol === 'http' ? httpRequest(options) : httpsRequest({ ...options, ...tls });
    request.on('error', reject);
    request.on('upgrade', (answer, socket) => resolve({ status: 101, headers: answer.headers, text: '', socket }));
    request.on('response', (answer) => {
      let text = '';
      answer.on('data', (part) => (text += part));
      answer.on('close', () => resolve({ status: answer.statusCode ?? 0, headers: answer.headers, text }));
    });
    request.end(body);
  });
}

export function post(url: string, shown: Shown, path: string, body: unknown): Promise<RawAnswer> {
  const headers = { [headerNames.contentType]: 'application/json' };
  return ask(url, shown, { method: 'POST', path, headers, body: JSON.stringify(body) });
}

export function withKey(key: KeyPair): Shown {
  return { headers: { [headerNames.key]: toBearer(key) } };
}

/** What the node itself shows. */
export function certificateOf(cluster: LiveCluster, node: string): OwnCertificate {
  const { certificate } = JSON.parse(readFileSync(`${cluster.dir}/${node}/trust.json`, 'utf8'));
  return { key: readFileSync(`${cluster.dir}/${node}/node.key`, 'utf8'), cert: certificate.pem };
}

/** A certificate that says this role and name, signed by `signer` (PEM), or by its own key. */
export function homeMade(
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

/** The tickets that the leader gives this caller, by the names of the nodes. */
export async function ticketsOf(leader: string, shown: Shown): Promise<ReadonlyMap<string, Shown>> {
  const { status, text } = await post(leader, shown, pathTo('pass'), { known: 0 });
  if (status !== 200) throw new Error(`no ticket (${status}): ${text}`);
  const { trust, ticket, proofs } = JSON.parse(text) as PassAnswer;
  return new Map(
    proofs.map(({ node, proof }) => [
      trust?.nodes.find(({ key }) => key === node)?.name ?? node,
      { headers: { [headerNames.ticket]: `${ticket}.${proof}` } },
    ]),
  );
}

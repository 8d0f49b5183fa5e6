// An ACME client (RFC 8555) that orders a certificate for one name, with the DNS-01 challenge. It places one order,
// and leaves retries and their limits to its caller.

import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto';
import * as v from 'valibot';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { boundedFetch } from '../../../platform/outbound/bounded-fetch.ts';
import { certificateRequest, curve } from '../../../security/certificate.ts';

export interface OrderOptions {
  readonly directory: string;
  readonly name: string;
  /** From `generatePrivateKey`. */
  readonly accountKey: string;
}

export interface OrderDeps {
  /** Resolves when the authority can see this TXT record. */
  readonly publish: (value: string) => Promise<void>;
  /** Waits before the next query. It throws to abandon the order. */
  readonly pause: () => Promise<void>;
}

const problem = v.object({ type: v.string(), detail: v.optional(v.string()) });
const directorySchema = v.object({ newNonce: v.string(), newAccount: v.string(), newOrder: v.string() });
const orderSchema = v.object({
  status: v.string(),
  authorizations: v.pipe(v.array(v.string()), v.length(1)),
  finalize: v.string(),
  certificate: v.optional(v.string()),
  error: v.nullish(problem),
});
const authorizationSchema = v.object({
  status: v.string(),
  challenges: v.array(
    v.object({ type: v.string(), url: v.string(), token: v.optional(v.string()), error: v.nullish(problem) }),
  ),
});

/** In PEM. */
export function generatePrivateKey(): string {
  return String(generateKeyPairSync('ec', { namedCurve: curve }).privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

/** Returns the chain and its new private key, in PEM. */
export async function orderCertificate(
  { directory, name, accountKey }: OrderOptions,
  { publish, pause }: OrderDeps,
  signal: AbortSignal,
): Promise<{ readonly chain: string; readonly key: string }> {
  const urls = await parse(await boundedFetch(directory, {}, signal), directorySchema);
  const account = new AcmeAccount(createPrivateKey(accountKey), urls.newNonce, signal);
  const poll = async <State extends { readonly status: string }>(
    url: string,
    schema: v.GenericSchema<State>,
    status: string,
  ): Promise<State> => {
    for (let polls = 0; polls < limits.acmePollsMax; polls += 1) {
      const state = await parse(await account.post(url), schema);
      if (state.status !== status) return state;
      await pause();
    }
    throw authorityError('did not finish the order in time');
  };
  await account.register(urls.newAccount);
  const created = await account.post(urls.newOrder, { identifiers: [{ type: 'dns', value: name }] });
  const {
    authorizations: [authorizationUrl = ''],
    finalize,
  } = await parse(created, orderSchema);

  const { status, challenges } = await parse(await account.post(authorizationUrl), authorizationSchema);
  // The authority remembers a recent validation.
  if (status !== 'valid') {
    const challenge = challenges.find(({ type }) => type === 'dns-01');
    if (challenge === undefined) throw authorityError('does not offer the DNS challenge');
    await publish(sha256(`${challenge.token}.${account.thumbprint}`));
    await account.post(challenge.url, {});
    const result = await poll(authorizationUrl, authorizationSchema, 'pending');
    if (result.status !== 'valid')
      throw authorityError('could not verify the name', result.challenges.find(({ error }) => error)?.error?.detail);
  }

  const [orderUrl, key] = [locationOf(created), generatePrivateKey()];
  await poll(orderUrl, orderSchema, 'pending');
  await account.post(finalize, { csr: certificateRequest(name, createPrivateKey(key)).toString('base64url') });
  const { certificate, error } = await poll(orderUrl, orderSchema, 'processing');
  if (certificate === undefined) throw authorityError('did not issue the certificate', error?.detail);
  const chain = await (await account.post(certificate)).text();
  const leaf = new X509Certificate(chain);
  if (leaf.checkHost(name) === undefined || !leaf.checkPrivateKey(createPrivateKey(key)))
    throw authorityError('sent a certificate for another name or key');
  return { chain, key };
}

class AcmeAccount {
  /** RFC 7638. */
  readonly thumbprint: string;
  readonly #key: KeyObject;
  readonly #nonceUrl: string;
  readonly #signal: AbortSignal;
  #signer: { readonly jwk: object } | { readonly kid: string };
  #nonce: string | null = null;

  constructor(key: KeyObject, nonceUrl: string, signal: AbortSignal) {
    const { crv, kty, x, y } = createPublicKey(key).export({ format: 'jwk' });
    this.#signer = { jwk: { crv, kty, x, y } };
    this.thumbprint = sha256(JSON.stringify(this.#signer.jwk));
    this.#key = key;
    this.#nonceUrl = nonceUrl;
    this.#signal = signal;
  }

  /** For a known key, the authority returns the existing account. */
  async register(url: string): Promise<void> {
    this.#signer = { kid: locationOf(await this.post(url, { termsOfServiceAgreed: true })) };
  }

  /** Without `content`, it reads the resource (RFC 8555, 6.3). */
  async post(url: string, content?: object): Promise<Response> {
    const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
    for (let attempts = 1; ; attempts += 1) {
      this.#nonce ??= (await boundedFetch(this.#nonceUrl, { method: 'HEAD' }, this.#signal)).headers.get(
        'replay-nonce',
      );
      const header = encode({ alg: 'ES256', nonce: this.#nonce, url, ...this.#signer });
      const payload = content === undefined ? '' : encode(content);
      const signature = sign('sha256', Buffer.from(`${header}.${payload}`), {
        key: this.#key,
        dsaEncoding: 'ieee-p1363',
      });
      const body = JSON.stringify({ protected: header, payload, signature: signature.toString('base64url') });
      const headers = { 'content-type': 'application/jose+json' };
      const response = await boundedFetch(url, { method: 'POST', headers, body }, this.#signal);
      this.#nonce = response.headers.get('replay-nonce');
      if (response.ok) return response;
      const { type, detail } = await parse(response, problem);
      if (!type.endsWith(':badNonce') || attempts === limits.acmeNonceAttemptsMax)
        throw authorityError('refused the request', detail ?? type);
    }
  }
}

async function parse<Value>(response: Response, schema: v.GenericSchema<Value>): Promise<Value> {
  const result = v.safeParse(schema, await response.json().catch(() => undefined));
  if (!result.success) throw authorityError(`sent an invalid response, with HTTP status ${response.status}`);
  return result.output;
}

function locationOf(response: Response): string {
  const location = response.headers.get('location');
  if (location === null) throw authorityError('sent a response without a location');
  return location;
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

function authorityError(what: string, detail?: string): OffshoreError {
  const quote = detail === undefined ? '' : `: ${detail.replace(/[\p{C}\s]+/gu, ' ').slice(0, 300)}`;
  return new OffshoreError('remote-refused', {}, { message: `The certificate authority ${what}${quote}` });
}

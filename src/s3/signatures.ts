// Authenticates signed requests. A tracker verifies the first signature of a key and returns that day's signing key,
// which the S3 role caches for a minute. The role never learns a key's secret. Trackers still authorize every request
// against the key, so a revoked key is rejected immediately.

import type { Clock } from '../base/clock.ts';
import { memoizeLast3 } from '../base/memoize-last.ts';
import { limits } from '../base/limits.ts';
import { FairCache } from '../base/fair-cache.ts';
import { accessKeyPattern, keyIdPattern } from '../model/access-strings.ts';
import { keyIdOf } from '../security/key-pair.ts';
import { isSameSecret, signerV4 } from '../security/s3-signature.ts';
import type { S3Cluster } from './cluster.ts';
import { S3Error } from './core/errors.ts';
import type { RequestSignature } from './core/string-to-sign.ts';
import { isOwnToken, parseToken, type S3Caller, sessionOf } from './sessions.ts';

const cacheKeyOf = memoizeLast3((id: string, date?: string, region?: string) => `${id} ${date} ${region}`);

export class SignatureVerifier {
  readonly #deps: { readonly cluster: Pick<S3Cluster, 'ticket'>; readonly clock: Clock };
  readonly #cache = new FairCache<{
    readonly ticket: S3Caller;
    readonly sign: ((text: string) => string) | undefined;
    readonly untilMs: number;
  }>({
    entriesMax: limits.s3TicketsMax,
  });

  constructor(deps: { readonly cluster: Pick<S3Cluster, 'ticket'>; readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Throws `SignatureDoesNotMatch`, `InvalidAccessKeyId`, `InvalidToken`, `ExpiredToken` or `key-refused`. */
  async verify(
    { id, day, stringsToSign, signature }: RequestSignature,
    tokenText: string | undefined,
    signal: AbortSignal,
  ): Promise<S3Caller> {
    const { cluster, clock } = this.#deps;
    if (!accessKeyPattern.test(id)) throw new S3Error('InvalidAccessKeyId');
    if (day?.service !== undefined)
      throw new S3Error('AuthorizationHeaderMalformed', 'The request must be signed for the service s3');
    const token = isOwnToken(tokenText) ? parseToken(tokenText) : undefined;
    if (token !== undefined && token.accessKey !== id) throw new S3Error('InvalidToken');
    if (token !== undefined && token.expiresMs <= clock.wallMs()) throw new S3Error('ExpiredToken');
    // No access key has a slash.
    const name = cacheKeyOf(token === undefined ? id : `/${token.digest}`, day?.date, day?.region);
    const cached = this.#cache.get(name);
    const sign = cached !== undefined && cached.untilMs > clock.monotonicMs() ? cached.sign : undefined;
    const texts = signature.length > 64 ? [] : stringsToSign;
    if (cached !== undefined && sign !== undefined) {
      if (texts.some((text) => isSameSecret(signature, sign(text)))) return cached.ticket;
      // Only an imported key can come back with another secret.
      if (keyIdPattern.test(id)) throw new S3Error('SignatureDoesNotMatch');
    }
    const signer =
      token === undefined
        ? { id: keyIdOf(id) }
        : { id: token.parent, session: { digest: token.digest, expiresMs: token.expiresMs } };
    for (const text of texts) {
      const issued = await cluster.ticket(
        { ...signer, text, signature, ...(day === undefined ? {} : { day }) },
        signal,
      );
      if (issued === undefined) continue;
      const ticket = token === undefined ? issued : { ...issued, session: sessionOf(token) };
      this.#cache.set(
        name,
        {
          ticket,
          sign: ticket.signingKey === undefined ? undefined : signerV4(ticket.signingKey),
          untilMs: clock.monotonicMs() + limits.s3TicketMs,
        },
        ticket.user.name,
      );
      return ticket;
    }
    throw new S3Error('SignatureDoesNotMatch');
  }
}

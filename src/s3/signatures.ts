// Authenticates signed requests. A tracker verifies the first signature of a key and returns that day's signing key,
// which the S3 role caches for a minute. The role never learns a key's secret. Trackers still authorize every request
// against the key, so a revoked key is rejected immediately.

import type { Clock } from '../base/clock.ts';
import { memoizeLast3 } from '../base/memoize-last.ts';
import { limits } from '../base/limits.ts';
import { FairCache } from '../base/fair-cache.ts';
import { accessKeyPattern, keyIdPattern } from '../model/access-strings.ts';
import type { S3Ticket } from '../protocol/s3-api.ts';
import { keyIdOf } from '../security/key-pair.ts';
import { isSameSecret, signerV4 } from '../security/s3-signature.ts';
import type { S3Cluster } from './cluster.ts';
import { S3Error } from './core/errors.ts';
import type { RequestSignature } from './core/string-to-sign.ts';

const cacheKeyOf = memoizeLast3((id: string, date?: string, region?: string) => `${id} ${date} ${region}`);

export class SignatureVerifier {
  readonly #deps: { readonly cluster: Pick<S3Cluster, 'ticket'>; readonly clock: Clock };
  readonly #cache = new FairCache<{
    readonly ticket: S3Ticket;
    readonly sign: ((text: string) => string) | undefined;
    readonly untilMs: number;
  }>({
    entriesMax: limits.s3TicketsMax,
  });

  constructor(deps: { readonly cluster: Pick<S3Cluster, 'ticket'>; readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Throws `SignatureDoesNotMatch`, `InvalidAccessKeyId` or `key-refused`. */
  async verify({ id, day, stringsToSign, signature }: RequestSignature, signal: AbortSignal): Promise<S3Ticket> {
    const { cluster, clock } = this.#deps;
    if (!accessKeyPattern.test(id)) throw new S3Error('InvalidAccessKeyId');
    const name = cacheKeyOf(id, day?.date, day?.region);
    const cached = this.#cache.get(name);
    const sign = cached !== undefined && cached.untilMs > clock.monotonicMs() ? cached.sign : undefined;
    const texts = signature.length > 64 ? [] : stringsToSign;
    if (cached !== undefined && sign !== undefined) {
      if (texts.some((text) => isSameSecret(signature, sign(text)))) return cached.ticket;
      // Only an imported key can come back with another secret.
      if (keyIdPattern.test(id)) throw new S3Error('SignatureDoesNotMatch');
    }
    for (const text of texts) {
      const ticket = await cluster.ticket(
        { id: keyIdOf(id), text, signature, ...(day === undefined ? {} : { day }) },
        signal,
      );
      if (ticket === undefined) continue;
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

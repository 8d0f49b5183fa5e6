// The state of the cluster's domain name, and the words in which the shell, the console and alarms describe it.

export interface DomainStatus {
  readonly name: string;
  /**
   * `pending`: it has no certificate or no address yet. `unresolved`: the leader's resolver does not return the
   * address. `failing`: the leader retries. `paused`: nothing happens until the name is set again.
   */
  readonly state: 'pending' | 'ok' | 'unresolved' | 'failing' | 'paused';
  readonly isPublic: boolean;
  /** Browsers warn or cannot connect, or soon will. A renewal that fails while there is time left does not count. */
  readonly needsAttention: boolean;
  readonly address?: string;
  /** The `gateway` setting, once it has this name. */
  readonly url?: string;
  readonly expiresMs?: number;
  /** What is wrong and what to do, without a final period. */
  readonly problem?: string;
}

export const authorityTermsUrl = 'https://letsencrypt.org/repository/';

export const domainNotice =
  "The certificate comes from Let's Encrypt, which publishes every name that it certifies. By continuing, you accept its terms";

/** The host of a URL, unless it is an IP address. */
export function domainNameOf(url: string): string | undefined {
  return /^https?:\/\/((?:[a-z0-9_-]+\.)*[a-z][a-z0-9_-]*)(?:[:/]|$)/.exec(url.toLowerCase())?.[1];
}

export function domainText({ state, address, expiresMs, problem }: DomainStatus): string {
  const facts = [
    ...(address === undefined ? [] : [`points at ${address}`]),
    ...(expiresMs === undefined ? [] : [`certificate valid until ${new Date(expiresMs).toISOString().slice(0, 10)}`]),
    ...(state === 'pending' && expiresMs === undefined ? ['waiting for the certificate'] : []),
  ];
  return [facts.join(', '), problem].filter(Boolean).join('. ');
}

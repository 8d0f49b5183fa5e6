// Says why a connection to a server outside the cluster failed, and what to do about it.

import { hintOf, isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { trustAdvice } from './trust.ts';

const reasons: readonly (readonly [RegExp, string])[] = [
  [/ENOTFOUND|EAI_AGAIN/, 'its name cannot be resolved'],
  [/ECONNREFUSED/, 'nothing listens on this port (ECONNREFUSED)'],
  [/E(?:HOST|NET)UNREACH/, 'there is no route to it'],
  [/ETIMEDOUT/, 'it does not respond'],
  [/ECONNRESET|EPIPE/, 'it closed the connection'],
  [/wrong version number|packet length too long/, 'it does not use HTTPS or TLS on this port'],
];

const certificateHints: typeof reasons = [
  [/altnames/, 'Use a host name that the certificate lists.'],
  [/expired|not yet valid/, 'Renew it, or correct the clock of this machine.'],
];

/** `server`: how to name it. It must not contain a credential. */
export function connectionError(server: string, cause: unknown): OffshoreError {
  if (isOffshoreError(cause)) return cause;
  // The mail library replaces the codes of errors, and keeps their messages.
  const text = `${(cause as NodeJS.ErrnoException | undefined)?.code ?? ''} ${messageOf(cause)}`;
  const reason = reasons.find(([pattern]) => pattern.test(text))?.[1] ?? messageOf(cause).slice(0, 300);
  if (!/CERT|SIGNATURE|certificate|altnames/.test(text)) {
    const message = `The connection to ${server} failed: ${reason}`;
    const details = /ECONNRESET|EPIPE/.test(text) ? { failure: 'reset' } : {};
    return new OffshoreError('remote-unavailable', details, { cause, message });
  }
  const message = `The certificate of ${server} is not trusted: ${reason.replace(/;.*--use-system-ca.*/, '')}`;
  const hint = certificateHints.find(([pattern]) => pattern.test(text))?.[1];
  const details = hint === undefined ? { hint: trustAdvice(), failure: 'unknown-authority' } : { hint };
  return new OffshoreError('remote-refused', details, { cause, message });
}

/** The message and its remedy in one line, without a final period. */
export function reasonOf(error: unknown): string {
  const hint = hintOf(error);
  return `${messageOf(error)}${hint === undefined ? '' : `. ${hint}`}`.replace(/\.$/, '');
}

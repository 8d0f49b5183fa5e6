// Sends a plain-text mail through an SMTP server. Only nodemailer's SMTP connection and MIME writer are imported: its
// other transports would add to the start-up time of every command.

import { isIPv6, type Socket } from 'node:net';
import { hostname } from 'node:os';
import { domainToASCII } from 'node:url';
import MimeNode from 'nodemailer/lib/mime-node';
import SmtpConnection from 'nodemailer/lib/smtp-connection';
import { onAbort } from '../../async/abort.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { MailSettings } from '../../protocol/alarm-api.ts';
import { connectionError } from './connection-error.ts';
import { openTunnel, proxyFor } from './proxy.ts';
import { trustedContext } from './trust.ts';

export interface RejectedRecipient {
  readonly address: string;
  readonly response: string;
  readonly isTemporary: boolean;
}

/** Throws if no recipient was accepted. */
export async function sendMail(
  settings: MailSettings,
  { subject, text }: { readonly subject: string; readonly text: string },
  signal: AbortSignal,
): Promise<readonly RejectedRecipient[]> {
  const { host, port, encryption, user, password = '', sender, recipients } = settings;
  const message = new MimeNode('text/plain; charset=utf-8');
  message.setHeader({ from: sender, to: recipients.join(', '), subject, 'auto-submitted': 'auto-generated' });
  const raw = await message.setContent(text).build();
  const server = `${isIPv6(host) ? `[${host}]` : host}:${port}`;
  const tunnel = await maybeTunnel(server);
  const connection = new SmtpConnection({
    host,
    port,
    name: greetingName(hostname(), sender),
    secure: encryption === 'tls',
    requireTLS: encryption === 'starttls',
    ignoreTLS: encryption === 'none',
    connectionTimeout: limits.mailIdleMs,
    greetingTimeout: limits.mailIdleMs,
    socketTimeout: limits.mailIdleMs,
    ...(encryption !== 'none' && { tls: { secureContext: trustedContext() } }),
    ...(tunnel && { connection: tunnel }),
  });
  let off = (): void => undefined;
  try {
    const { rejectedErrors = [] } = await new Promise<SmtpConnection.SentMessageInfo>((resolve, reject) => {
      off = onAbort(signal, () => reject(new Error('it did not finish in time')));
      const then = (next: () => void) => (error?: Error | null) => (error ? reject(error) : next());
      const send = (): void =>
        void connection.send(message.getEnvelope(), raw, (error, info) => (error ? reject(error) : resolve(info)));
      connection.on('error', reject);
      connection.connect(
        then(user === undefined ? send : () => connection.login({ user, pass: password }, then(send))),
      );
    });
    connection.quit();
    return rejectedErrors.map(({ recipient = '', response = '', responseCode = 500 }) => ({
      address: recipient,
      response: oneLine(response),
      isTemporary: responseCode < 500,
    }));
  } catch (error) {
    throw mailError(server, error as SmtpConnection.SMTPError);
  } finally {
    off();
    connection.close();
  }
}

/** Relays refuse a client whose name has no dot or is localhost. */
export function greetingName(machine: string, sender: string): string {
  const isQualified = /^(?!localhost\.)[a-z\d-]+(?:\.[a-z\d-]+)+$/i.test(machine);
  return isQualified ? machine : domainToASCII(sender.slice(sender.indexOf('@') + 1)) || machine;
}

const hints: Readonly<Record<string, string>> = {
  AUTH: 'Check the username and password. Gmail requires an app password, and Microsoft 365 that SMTP AUTH is allowed.',
  STARTTLS: 'This port does not offer STARTTLS. Choose another port or encryption.',
  MAIL: 'Check that this account may send as the sender, and whether the server requires a username or encryption.',
  RCPT: 'Check the recipients, and whether the server requires a username.',
};

function mailError(server: string, cause: SmtpConnection.SMTPError): OffshoreError {
  const { response, command = '', code } = cause;
  // Microsoft 365 refuses a sender only after the message.
  const step = response?.includes('SendAsDenied') ? 'MAIL' : (command.split(' ')[0] ?? '');
  if (response !== undefined) {
    const message = `${server} refused ${step === 'AUTH' ? 'the login' : 'the mail'} (${oneLine(response)})`;
    return new OffshoreError('remote-refused', { hint: hints[step] }, { cause, message });
  }
  if (code !== 'ETIMEDOUT') return connectionError(server, cause);
  const hint = 'Check the port: 465 usually requires TLS, 587 STARTTLS, and many networks block 25.';
  return new OffshoreError('remote-unavailable', { hint }, { cause, message: `${server} does not respond` });
}

/** Most proxies allow only the port of HTTPS. Mail then goes directly, as it does from other programs. */
async function maybeTunnel(server: string): Promise<Socket | undefined> {
  const proxy = proxyFor(new URL(`https://${server}`));
  if (proxy === undefined) return undefined;
  return openTunnel(proxy, server).catch((error: unknown) =>
    isOffshoreError(error) && [403, 405].includes(Number(error.details['status'])) ? undefined : Promise.reject(error),
  );
}

function oneLine(response: string): string {
  return response.replace(/[\p{C}\s]+/gu, ' ').slice(0, 300);
}

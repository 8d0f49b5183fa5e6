// Sends a plain-text mail through an SMTP server. Only nodemailer's SMTP connection and MIME writer are imported: its
// other transports would add to the start-up time of every command.

import MimeNode from 'nodemailer/lib/mime-node';
import SmtpConnection from 'nodemailer/lib/smtp-connection';
import { limits } from '../../base/limits.ts';
import type { MailSettings } from '../../protocol/alarm-api.ts';

export async function sendMail(
  settings: MailSettings,
  { subject, text }: { readonly subject: string; readonly text: string },
): Promise<void> {
  const { host, port, encryption, user, password = '', sender, recipients } = settings;
  const message = new MimeNode('text/plain; charset=utf-8');
  message.setHeader({ from: sender, to: recipients.join(', '), subject, 'auto-submitted': 'auto-generated' });
  const raw = await message.setContent(text).build();
  const connection = new SmtpConnection({
    host,
    port,
    secure: encryption === 'tls',
    requireTLS: encryption === 'starttls',
    ignoreTLS: encryption === 'none',
  });
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      timer = setTimeout(() => reject(new Error('the server did not respond in time')), limits.outboundMs);
      const then = (next: () => void) => (error?: Error | null) => (error ? reject(error) : next());
      const send = (): void => void connection.send(message.getEnvelope(), raw, then(resolve));
      connection.on('error', reject);
      connection.connect(
        then(user === undefined ? send : () => connection.login({ user, pass: password }, then(send))),
      );
    });
    connection.quit();
  } finally {
    clearTimeout(timer);
    connection.close();
  }
}

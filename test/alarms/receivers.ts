// A webhook receiver and an SMTP server on the loopback address, which record the alarms that they get.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';
import { pause } from '../cluster/live-cluster.ts';

export class Receivers {
  readonly webhooks: string[] = [];
  /** With their headers, and with folded lines joined. */
  readonly mails: string[] = [];
  pings = 0;
  readonly #http = createServer(async (request, response) => {
    if (request.url === '/ping') this.pings += 1;
    else this.webhooks.push(JSON.parse(await text(request)).text);
    response.end();
  });
  readonly #smtp = new SMTPServer({
    allowInsecureAuth: true,
    disabledCommands: ['STARTTLS'],
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: ({ username, password }, _, done) =>
      password === 'mail password' ? done(null, { user: username }) : done(new Error('Wrong password')),
    onData: async (stream, _, done) => {
      this.mails.push((await text(stream)).replace(/=\r\n|\r\n(?= )/g, ''));
      done();
    },
  }).on('error', () => undefined);

  /** Returns the alarm settings that lead here. */
  async listen() {
    const [http, smtp] = await Promise.all(
      [this.#http, this.#smtp.server].map(async (server) => {
        await once(server.listen(0, '127.0.0.1'), 'listening');
        return (server.address() as AddressInfo).port;
      }),
    );
    return {
      name: '<!channel> & <b>home</b>',
      webhook: { url: `http://127.0.0.1:${http}/`, format: 'slack' },
      ping: `http://127.0.0.1:${http}/ping`,
      mail: {
        host: '127.0.0.1',
        port: smtp,
        encryption: 'none',
        user: 'anna',
        password: 'mail password',
        sender: 'offshore@example.org',
        recipients: ['anna@example.org'],
      },
    };
  }

  /** Waits until the last message of both channels matches. */
  async waitFor(pattern: RegExp): Promise<void> {
    while (![this.webhooks, this.mails].every((messages) => pattern.test(messages.at(-1) ?? ''))) await pause(200);
  }

  close(): void {
    this.#http.closeAllConnections();
    this.#http.close();
    this.#smtp.close();
  }
}

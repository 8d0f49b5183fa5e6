// Alarms against one SMTP server and one webhook receiver, which behave as the services that people use do.

import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { greetingName } from '../../src/platform/outbound/mail.ts';
import { type MailSettings, noAlarms, type WebhookSettings, withStoredPassword } from '../../src/protocol/alarm-api.ts';
import { AlarmMonitor, type AlarmMonitorDeps } from '../../src/roles/gateway/alarms/alarm-monitor.ts';
import { deliver } from '../../src/roles/gateway/alarms/deliver.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { closeServers, listen, makeCertificate, serveHttp, serveProxy, setVariables, signal } from './servers.ts';

const message = { severity: 'critical', title: 'Disk failed', text: 'Replace it.' } as const;
const smtpError = (responseCode: number, text: string) => Object.assign(new Error(text), { responseCode });
const sendMail = (mail: MailSettings) => deliver('mail', { ...noAlarms, mail }, message, signal);
const post = (url: string, format: WebhookSettings['format'] = 'json') =>
  deliver('webhook', { ...noAlarms, webhook: { url, format } }, message, signal);

async function serveMail(options: SMTPServerOptions = { disabledCommands: ['STARTTLS'] }) {
  const delivered: string[] = [];
  const refusals: Record<string, Error> = {
    typo: smtpError(550, 'No such mailbox'),
    grey: smtpError(450, 'Greylisted'),
  };
  const server = new SMTPServer({
    authOptional: true,
    allowInsecureAuth: true,
    disableReverseLookup: true,
    onAuth: (_, __, done) => done(smtpError(535, '5.7.139 SmtpClientAuthentication is disabled')),
    onRcptTo: ({ address }, _, done) => done(refusals[address.split('@')[0] ?? '']),
    onData: (stream, { envelope }, done) => {
      delivered.push(...envelope.rcptTo.map(({ address }) => address));
      stream.resume().on('end', () => done());
    },
    ...options,
  }).on('error', () => undefined);
  const port = await listen(server.server);
  const mail = {
    host: '127.0.0.1',
    port,
    encryption: 'none',
    sender: 'nas@example.org',
    recipients: ['a@x.test'],
  } as const;
  return { mail, delivered, refusals };
}

test.after.each(closeServers);

test('rejected recipients are named, and only those that the server defers are to be tried again', async () => {
  const { mail, delivered } = await serveMail();

  assert.equal(await sendMail({ ...mail, recipients: ['a@x.test', 'typo@x.test', 'grey@x.test'] }), {
    reason: '127.0.0.1 refused typo@x.test (550 No such mailbox), grey@x.test (450 Greylisted)',
    deferred: ['grey@x.test'],
  });
  assert.equal(delivered, ['a@x.test']);
});

test('a greylisted recipient gets the alarm later, and the others get it once', async () => {
  const [{ mail, delivered, refusals }, data, stop] = [
    await serveMail(),
    await makeTempFolder(),
    new AbortController(),
  ];
  const settings = {
    name: 'Home',
    delayMs: 20,
    mail: { ...mail, recipients: ['a@x.test', 'typo@x.test', 'grey@x.test'] },
  };
  let [checks, failures] = [0, 0];
  const status = () => {
    if (delivered.length > 1 && ++checks === 10) stop.abort();
    return Promise.reject(new OffshoreError('timeout'));
  };
  const log = { info: () => undefined, warn: () => ++failures === 2 && delete refusals['grey'] };
  const deps = {
    files: { status, accounts: { alarms: async () => settings } },
    nodes: () => [],
    clock: nodeClock,
    log,
  };

  await new AlarmMonitor({ data }, deps as unknown as AlarmMonitorDeps).run(stop.signal);

  await removeTempFolder(data);
  assert.equal([delivered, failures], [['a@x.test', 'grey@x.test'], 2]);
});

test('a refused login, no accepted recipient and the wrong encryption each name their remedy', async () => {
  const { mail, delivered } = await serveMail();
  for (const [change, pattern] of [
    [{ user: 'anna', password: 'x' }, /refused the login \(535 5.7.139.*app password/],
    [{ recipients: ['typo@x.test'] }, /No such mailbox.*Check the recipients/],
    [{ encryption: 'starttls' }, /does not offer STARTTLS/],
    [{ encryption: 'tls' }, /does not use HTTPS or TLS on this port/],
  ] as const)
    assert.match((await sendMail({ ...mail, ...change }))?.reason ?? '', pattern);
  assert.equal(delivered, []);
});

test('a sender that Microsoft 365 refuses after the message gets the same remedy as one that is refused before', async () => {
  const { mail } = await serveMail({
    disabledCommands: ['STARTTLS'],
    onData: (stream, _, done) => void stream.resume().on('end', () => done(smtpError(554, '5.2.252 SendAsDenied'))),
  });

  assert.match((await sendMail(mail))?.reason ?? '', /554 5.2.252.*may send as the sender/);
});

test('mail trusts the same authorities, and uses the same proxy, with TLS and with STARTTLS', async () => {
  const [{ path, ...tls }, { seen }] = [await makeCertificate(), await serveProxy()];
  for (const encryption of ['tls', 'starttls'] as const) {
    const { mail, delivered } = await serveMail({ ...tls, secure: encryption === 'tls' });
    for (const host of ['127.0.0.1', 'mail.example.test']) {
      setVariables({ SSL_CERT_FILE: '', NODE_EXTRA_CA_CERTS: '' });
      assert.match((await sendMail({ ...mail, host, encryption }))?.reason ?? '', /not trusted.*NODE_EXTRA_CA_CERTS/);
      setVariables({ SSL_CERT_FILE: path });
      assert.is(await sendMail({ ...mail, host, encryption }), undefined);
    }
    assert.is(delivered.length, 2);
  }
  assert.is(seen.length, 4);
});

test('mail goes directly if the proxy allows only HTTPS', async () => {
  const [{ mail, delivered }, { seen }] = [await serveMail(), await serveProxy(403)];

  // This address reaches the machine itself, but is not among the exceptions for it.
  assert.is(await sendMail({ ...mail, host: '0.0.0.0' }), undefined);
  assert.equal([seen.length, delivered.length], [1, 1]);
});

test("the greeting has the machine's name if that is qualified, and otherwise the sender's domain", () => {
  assert.equal(
    ['nas.example.org', 'nas', 'localhost.localdomain', 'my_nas.lan'].map((name) => greetingName(name, 'a@müller.de')),
    ['nas.example.org', ...Array(3).fill('xn--mller-kva.de')],
  );
});

test('the stored password goes only to the server and user that it was entered for', async () => {
  const mail = { ...(await serveMail()).mail, user: 'anna' };
  const stored = { ...noAlarms, mail: { ...mail, password: 'old' } };
  const passwordFor = (change: object) =>
    withStoredPassword({ ...noAlarms, mail: { ...mail, ...change } }, stored).mail?.password;

  assert.equal([{}, { password: 'new' }, { host: 'other' }, { user: 'ben' }].map(passwordFor), [
    'old',
    'new',
    undefined,
    undefined,
  ]);
});

test('Gotify and Telegram get the fields that they read, and ntfy its token', async () => {
  const received: unknown[] = [];
  const origin = await serveHttp(({ headers }, response, body) => {
    received.push(headers.authorization ?? JSON.parse(body));
    // The firewall in front of Discord requires one.
    response.writeHead(headers['user-agent'] ? 200 : 403).end();
  });

  const failures = [
    await post(`${origin}/message?token=abc`),
    await post(`${origin}/bot1:abc/sendMessage?chat_id=5`),
    await post(`${origin.replace('//', '//:tk_100%@')}/topic`, 'ntfy'),
  ];

  assert.equal(failures, [undefined, undefined, undefined]);
  assert.equal(received, [
    { ...message, title: 'OFFSHORE: Disk failed', message: 'Replace it.', priority: 8 },
    { text: 'OFFSHORE: Disk failed\nReplace it.' },
    `Basic ${btoa(':tk_100%')}`,
  ]);
});

test("a refusal has the receiver's reason and a redirect its target, but neither has the token", async () => {
  const origin = await serveHttp(({ url }, response) =>
    url?.startsWith('/old')
      ? response.writeHead(301, { location: `https://chat.test${url}` }).end()
      : response.writeHead(404).end(`channel_not_found\n${url}`),
  );

  assert.equal(
    [await post(`${origin}/hook/secret-token`), await post(`${origin}/old/secret-token`)],
    [
      { reason: `${origin} responded with HTTP status 404: channel_not_found /hook/…` },
      { reason: `${origin} responded with HTTP status 301, a redirect to https://chat.test. Enter the final URL` },
    ],
  );
});

test.run();

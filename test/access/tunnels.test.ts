// A client that reaches no node works through a gateway, and the gateway relays nothing but TLS to listed nodes.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ClientOptions, WebSocket } from 'ws';
import { connect } from '../../src/library/connect.ts';
import { keyString } from '../../src/model/access-strings.ts';
import { readGateway } from '../../src/roles/access/known-gateway.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import { listen, startProxy, whileRedirected } from './away.ts';
import { ShellUser } from './shell-user.ts';

let cluster: LiveCluster;
let gateway: string;
let closedPort: number;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '256M', shell: 'in-process' });
  gateway = cluster.url('gateway-1');
  closedPort = await freePorts(1);
});

test.after(() => cluster?.down());

const away = <T>(use: () => Promise<T>, port = closedPort): Promise<T> =>
  whileRedirected([cluster.url('tracker-1'), cluster.url('seeder-1')], port, use);

/** Logs in from another network, by pasting an invitation. */
async function logInAway(name: string, url: string): Promise<{ user: ShellUser; file: string }> {
  const stdin = (await cluster.must(['user', 'add', name])).stdout;
  const user = new ShellUser(cluster, name);
  const { stdout } = await away(() =>
    user.must(['login', '--json', url], { stdin, env: { SSH_CONNECTION: 'yes', DISPLAY: '' } }),
  );
  return { user, file: JSON.parse(stdout).file };
}

/** The gateway's refusal, or the open WebSocket. */
function knock(query: string, options: ClientOptions = {}): Promise<string | WebSocket> {
  const socket = new WebSocket(`${gateway}/tunnel?${query}`, options);
  return new Promise((resolve, reject) => {
    socket.on('open', () => resolve(socket)).on('error', reject);
    socket.on('unexpected-response', (_, response) => resolve(String(response.resume().headers['offshore-tunnel'])));
  });
}

test('files travel below a path prefix, through a proxy that frames them again and sees only ciphertext', async () => {
  using proxy = await startProxy(gateway, 'reframe');
  const { user, file } = await logInAway('anna', `${proxy.url}/`);
  const bytes = Buffer.concat([Buffer.from('confidential '.repeat(100)), randomBytes(3_000_000)]);
  writeFileSync(cluster.path('sent'), bytes);
  await away(() => user.script('put sent /home/anna/a; get /home/anna/a received'));
  assert.ok(readFileSync(cluster.path('received')).equals(bytes));
  const seen = Buffer.concat(proxy.seen);
  assert.ok(seen.length > 2 * bytes.length);
  for (const secret of ['confidential', user.credential.secret, '/home/anna']) assert.not.ok(seen.includes(secret));
  assert.equal(readGateway(file), { url: proxy.url, source: 'typed', route: 'tunnel' });
  await user.must(['logout']);
  assert.not.ok(existsSync(`${file}.gateway`));
});

test("a stranger at the tracker's address gets no key, and does not make the key look wrong", async () => {
  const user = await ShellUser.add(cluster, 'bob');
  const received: Buffer[] = [];
  const stranger = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (bytes) => received.push(bytes) && socket.end('HTTP/1.1 400 No\r\n\r\n')),
  );
  const port = await listen(stranger);
  const whoami = (OFFSHORE_GATEWAY: string) => away(() => user.run(['whoami'], { env: { OFFSHORE_GATEWAY } }), port);
  const [through, without] = [await whoami(gateway), await whoami('none')];
  stranger.close();
  assert.is(through.stdout, 'bob\n');
  assert.match(without.stderr, 'The key does not belong to the cluster');
  assert.not.ok(Buffer.concat(received).includes(user.credential.secret));
});

test('the library connects through a gateway with a key whose tracker address is stale', async () => {
  const { credential } = await ShellUser.add(cluster, 'carol');
  const key = keyString.format({ ...credential, trackers: [`http://127.0.0.1:${closedPort}`] });
  const bytes = randomBytes(100_000);
  await away(async () => {
    const files = await connect({ key, gateway });
    await files.writeFile('/home/carol/a', bytes);
    assert.ok(bytes.equals(await files.readFile('/home/carol/a').finally(() => files.close())));
  });
  assert.match(await connect({ key, gateway: 'files.example.org' }).then(String, String), 'must be a URL');
});

test("a login at home saves the cluster's gateway, which follows the setting unless another was typed", async () => {
  // Another spelling of 127.0.0.1, which the cluster does not take for a local address.
  const [first, second] = ['[::ffff:7f00:1]', '[::ffff:7f00:2]'].map((host) => gateway.replace('127.0.0.1', host));
  await cluster.must(['config', 'set', 'gateway', String(first)]);
  const user = new ShellUser(cluster, 'dora');
  const stdin = (await cluster.must(['user', 'add', 'dora'])).stdout;
  const { file } = JSON.parse((await user.must(['login', '--json'], { stdin })).stdout);
  assert.equal(readGateway(file), { url: first, source: 'cluster', route: 'direct' });
  const typed = await logInAway('emil', gateway);
  await cluster.must(['config', 'set', 'gateway', String(second)]);
  writeFileSync(cluster.path('chunk'), randomBytes(100_000));
  await Promise.all([user.must(['put', 'chunk', '/home/dora/']), typed.user.must(['put', 'chunk', '/home/emil/'])]);
  await cluster.must(['config', 'set', 'gateway', gateway]);
  assert.equal([readGateway(file)?.url, readGateway(typed.file)?.url], [second, gateway]);
});

test('the error names a proxy that drops Upgrade, and a login at home warns about it', async () => {
  using proxy = await startProxy(gateway, 'drop');
  const user = new ShellUser(cluster, 'fred', { SSH_CONNECTION: 'yes', DISPLAY: '' });
  const login = await user.must(['login', proxy.url], { stdin: (await cluster.must(['user', 'add', 'fred'])).stdout });
  assert.match(login.stderr, /drops the Upgrade header.*works only on the cluster's network/s);
  const { code, stderr } = await away(() => user.run(['ls', '/']));
  assert.is(code, 5);
  assert.match(stderr, `The gateway ${proxy.url} is behind a proxy that drops the Upgrade header`);
});

test('login fails at once if nothing responds at the URL', async () => {
  const { code, stderr } = await cluster.run(['login', `https://127.0.0.1:${closedPort}`]);
  assert.is(code, 5);
  assert.match(stderr, 'is not responding (ECONNREFUSED)');
});

test('only listed trackers and seeders are targets, and web pages get no tunnel', async () => {
  let connections = 0;
  const other = createServer(() => (connections += 1));
  const targets = [
    `http://127.0.0.1:${await listen(other)}`,
    gateway,
    `${cluster.url('seeder-1')}/`,
    'seeder',
    '',
    '%',
  ];
  for (const to of targets) assert.is(await knock(`to=${to}`), 'unlisted', to);
  other.close();
  assert.is(connections, 0);
  assert.is(await knock('to=tracker', { origin: 'https://example.org' }), 'browser');
});

test('plain HTTP in a tunnel gets no response', async () => {
  const socket = (await knock(`to=${cluster.url('seeder-1')}`)) as WebSocket;
  const responses: unknown[] = [];
  socket
    .on('message', (bytes) => responses.push(bytes))
    .send(Buffer.from('GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'));
  await once(socket, 'close');
  assert.equal(responses, []);
});

test('a tunnel closes when its node closes the connection', async () => {
  const socket = (await knock('to=tracker')) as WebSocket;
  socket.send(Buffer.from('\x16\x03\x01\x00\x05no TLS'));
  assert.is((await once(socket, 'close'))[0], 1005);
});

test('only root changes the setting, and the error says how to turn tunnels on again', async () => {
  const operator = await ShellUser.add(cluster, 'olga', '--group', 'operators');
  assert.match((await operator.run(['config', 'set', 'tunnels', 'off'])).stderr, 'Only root');
  const opens = async (): Promise<boolean> => {
    const result = await knock('to=tracker');
    if (typeof result === 'string') assert.is(result, 'off');
    else result.terminate();
    return typeof result !== 'string';
  };
  await cluster.must(['config', 'set', 'tunnels', 'off']);
  while (await opens()) await new Promise((resolve) => setTimeout(resolve, 100));
  const { stderr } = await cluster.run(['login', gateway], { env: { SSH_CONNECTION: 'yes', DISPLAY: '' } });
  await cluster.must(/Root can allow them: offshore ([a-z ]+)/.exec(stderr)?.[1]?.split(' ') ?? [stderr]);
  while (!(await opens())) await new Promise((resolve) => setTimeout(resolve, 100));
});

test.run();

// Gateways and S3 roles under heavy load from one user. That user's transfers must complete intact, and another user
// must still be served.

import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KiB, limits, MiB } from '../../src/base/limits.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster, peakMemoryMiB } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';

type Headers = Readonly<Record<string, string>>;
type RequestSpec = readonly [method: string, url: string, headers?: Headers];

interface User {
  readonly shell: ShellUser;
  readonly s3: S3User;
  readonly basic: Headers;
  readonly cookie: Headers;
  /** Both links point to the user's home directory. */
  readonly readLink: string;
  readonly uploadLink: string;
}

let cluster: LiveCluster;
let [gateway, s3] = ['', ''];
let [anna, bob] = [] as unknown as [User, User];
/** Larger than both a chunk and the socket buffers of a paused client. */
const film = randomBytes(5 * MiB);
const unsignedPayload = { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' };

async function addUser(name: string): Promise<User> {
  const shell = await ShellUser.add(cluster, name);
  const key = await addS3Key(cluster, '--user', name);
  const output = await shell.script(`share /home/${name}; share --method PUT /home/${name}; console`);
  const [readLink = '', uploadLink = '', login = ''] = output.match(/http:\S+/g) ?? [];
  const { headers } = await new DavUser(gateway).request(
    'POST',
    '/api/login',
    { origin: gateway },
    new URL(login).hash.slice(1),
  );
  const user = {
    shell,
    s3: new S3User(s3, key),
    basic: { authorization: `Basic ${btoa(`${key.id}:${key.secret}`)}` },
    cookie: { cookie: String(headers['set-cookie']).split(';')[0] ?? '', origin: gateway },
    readLink,
    uploadLink,
  };
  await user.s3.must('PUT', `/${name}-bucket`);
  return user;
}

function signed({ s3: client }: User, method: string, path: string): RequestSpec {
  return [method, s3 + path, client.signed(method, path, { headers: unsignedPayload }).headers];
}

/** Sends the request headers on a new connection. The caller writes the body and consumes the response. */
function startRequest(
  [method, url, headers]: RequestSpec,
  bytes = 0,
): { readonly outgoing: ClientRequest; readonly response: Promise<IncomingMessage> } {
  const outgoing = request(url, { method, agent: false, headers: { ...headers, 'content-length': bytes } });
  const response = new Promise<IncomingMessage>((resolve, reject) =>
    outgoing.on('response', resolve).on('error', reject),
  );
  response.catch(() => undefined);
  outgoing.flushHeaders();
  return { outgoing, response };
}

async function textOf(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const part of response) text += part;
  return `${response.statusCode} ${text}`;
}

async function sendRequest(spec: RequestSpec, body: string | Buffer = ''): Promise<string> {
  const { outgoing, response } = startRequest(spec, Buffer.byteLength(body));
  outgoing.end(body);
  return textOf(await response);
}

/** Lists Bob's files through each HTTP interface, and returns the latencies in milliseconds. */
async function listAsBob(): Promise<Record<string, number>> {
  const listings: Record<string, () => Promise<string>> = {
    S3: () => sendRequest(signed(bob, 'GET', '/bob-bucket?list-type=2')),
    WebDAV: () => sendRequest(['PROPFIND', `${gateway}/dav/home/bob/`, { ...bob.basic, depth: '1' }]),
    console: () => sendRequest(['POST', `${gateway}/api/list`, bob.cookie], '{"path":"/home/bob","limit":100}'),
    link: () => sendRequest(['GET', bob.readLink]),
  };
  const latencies: Record<string, number> = {};
  for (const [name, list] of Object.entries(listings)) {
    const startMs = performance.now();
    assert.match(await list(), /^20[07] .*letter/s, name);
    latencies[name] = Math.round(performance.now() - startMs);
  }
  return latencies;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, s3: 1, capacity: '1G', shell: 'in-process' });
  [gateway, s3] = [cluster.url('gateway-1'), cluster.url('s3-1')];
  [anna, bob] = await Promise.all([addUser('anna'), addUser('bob')]);
  await writeFile(cluster.path('film'), film);
  await anna.shell.must(['put', 'film', '/home/anna/film']);
  await anna.s3.must('PUT', '/anna-bucket/film', { body: film, headers: { 'x-amz-acl': 'public-read' } });
  await cluster.must(['s3', 'public', 'anna-bucket', 'read']);
  await bob.s3.must('PUT', '/bob-bucket/letter', { body: 'hello' });
  await sendRequest(['PUT', `${gateway}/dav/home/bob/letter`, bob.basic], 'hello');
});

test.after(() => cluster?.down());

test('500 slow downloads and 100 slow uploads from one address complete intact, while another user is served', async () => {
  const sources: readonly RequestSpec[] = [
    ['GET', `${s3}/anna-bucket/film`],
    signed(anna, 'GET', '/anna-bucket/film'),
    ['GET', `${gateway}/dav/home/anna/film`, anna.basic],
    ['GET', `${gateway}/files/home/anna/film`, anna.cookie],
    ['GET', `${anna.readLink}film`],
  ];
  const content = film.subarray(0, 600 * KiB);
  const uploadOf = (at: number): { readonly spec: RequestSpec; readonly body: Buffer } => {
    const name = `upload-${at}`;
    if (at % 4 === 0) return { spec: signed(anna, 'PUT', `/anna-bucket/${name}`), body: content };
    if (at % 4 === 1) return { spec: ['PUT', `${gateway}/dav/home/anna/${name}`, anna.basic], body: content };
    if (at % 4 === 2) return { spec: ['PUT', anna.uploadLink + name], body: content };
    const head = `${JSON.stringify({ path: `/home/anna/${name}`, bytes: content.length, mtimeMs: 0 })}\n`;
    const url = `${gateway}/api/files?operation=${randomBytes(16).toString('hex')}`;
    return { spec: ['POST', url, anna.cookie], body: Buffer.concat([Buffer.from(head), content]) };
  };
  const uploads = Array.from({ length: 100 }, (_, at) => {
    const { spec, body } = uploadOf(at);
    const { outgoing, response } = startRequest(spec, body.length);
    outgoing.write(body.subarray(0, 400 * KiB));
    return () => {
      outgoing.end(body.subarray(400 * KiB));
      return response.then(textOf);
    };
  });
  const downloads = await Promise.all(
    sources.flatMap((spec) => Array.from({ length: 100 }, () => startRequest(spec).response)),
  );

  assert.equal(new Set(downloads.map(({ statusCode }) => statusCode)), new Set([200]));
  // Discard the first round, which competes with the transfers while they fill their socket buffers.
  await listAsBob();
  const latencies = await listAsBob();
  assert.match(
    await sendRequest(signed(anna, 'PUT', '/anna-bucket/tiny'), 'tiny'),
    /^200/,
    'the busy key must still be able to store a small object',
  );
  assert.match(await sendRequest(['PUT', `${gateway}/dav/home/bob/film`, bob.basic], film), /^201/);

  for (const text of await Promise.all(uploads.map((finish) => finish()))) assert.match(text, /^20[01] (?!.*problem)/s);
  await Promise.all(
    downloads.map(async (response) => {
      let at = 0;
      for await (const part of response as AsyncIterable<Buffer>) {
        assert.ok(part.equals(film.subarray(at, at + part.length)));
        at += part.length;
      }
      assert.is(at, film.length);
    }),
  );
  for (let at = 0; at < 100; at += 1) {
    const path = at % 4 === 0 ? `/s3/anna-bucket/upload-${at}` : `/home/anna/upload-${at}`;
    assert.ok(
      (await new DavUser(gateway).expectStatus(200, 'GET', `/dav${path}`, anna.basic)).bytes.equals(content),
      path,
    );
  }
  const peaks = ['gateway-1', 's3-1'].map((node) => Math.round(peakMemoryMiB(cluster.pid(node) ?? 0)));
  const figures = `listing latency during 600 slow transfers (ms): ${JSON.stringify(latencies)}; peak memory of gateway and S3 role (MiB): ${peaks}`;
  console.log(figures);
  // Save the figures, because the test runner shows output only for failed tests.
  await writeFile('.build/fairness.txt', `${figures}\n`);
  // Buffering one chunk for each of the gateway's 300 downloads would take 1,200 MiB.
  assert.ok(Math.max(...peaks) < 900, `peak memory: ${peaks} MiB`);
});

/** Opens more stalled requests than `share` allows, and runs `whileFull` once the excess has been rejected. */
async function exceedShare(
  spec: (at: number) => RequestSpec,
  share: number,
  whileFull: () => Promise<unknown>,
  bytes = 100,
): Promise<void> {
  const excess = 20;
  const requests: ReturnType<typeof startRequest>[] = [];
  let refused = 0;
  const { promise: full, resolve } = deferred();
  try {
    for (let at = 0; at < share + excess; at += 1) {
      const started = startRequest(spec(at), bytes);
      requests.push(started);
      started.response.then(
        ({ statusCode }) => {
          if (statusCode === 503) refused += 1;
          if (refused === excess) resolve();
        },
        () => undefined,
      );
      // Let the server catch up, so that its listen backlog does not overflow.
      if (at % 200 === 199) await sendRequest(['GET', `${new URL(spec(at)[1]).origin}/healthz`]);
    }
    await full;
    await whileFull();
    assert.is(refused, excess);
  } finally {
    for (const { outgoing } of requests) outgoing.destroy();
  }
}

function deferred(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => undefined;
  const promise = new Promise<void>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

test('WebDAV requests: one user is limited to half, and another user is served', () =>
  exceedShare(
    () => ['PROPFIND', `${gateway}/dav/`, { ...anna.basic, depth: '0' }],
    limits.davRequestsMax / 2,
    listAsBob,
  ));

test('console requests: one user is limited to half, and another user is served', () =>
  exceedShare(() => ['POST', `${gateway}/api/stat`, anna.cookie], limits.consoleRequestsMax / 2, listAsBob));

test('open console pages: one user is limited to half, and another user can subscribe to changes', () =>
  exceedShare(
    () => ['POST', `${gateway}/api/live`, anna.cookie],
    limits.consoleFollowersMax / 2,
    async () => {
      const { outgoing, response } = startRequest(['POST', `${gateway}/api/live`, bob.cookie]);
      assert.is((await response).statusCode, 200);
      outgoing.destroy();
    },
    0,
  ));

test("link requests: one user's links are limited to three quarters in total, and another user's link is served", async () => {
  const links = (await anna.shell.script('share --method PUT /home/anna;'.repeat(8))).match(/http:\S+/g) ?? [];
  const form = { 'content-type': 'multipart/form-data; boundary=b' };
  await exceedShare((at) => ['POST', links[at % 8] ?? '', form], 0.75 * limits.linkRequestsMax, listAsBob);
});

test('S3 requests: stalled anonymous requests are limited to half, and a large signed DeleteObjects is served', () => {
  const keys = Array.from({ length: 1000 }, (_, at) => `<Object><Key>${'k'.repeat(250)}/${at}</Key></Object>`);
  return exceedShare(
    () => ['POST', `${s3}/anna-bucket?delete`],
    limits.s3RequestsMax / 2,
    async () =>
      assert.match(
        await sendRequest(signed(bob, 'POST', '/bob-bucket?delete='), `<Delete>${keys.join('')}</Delete>`),
        /^200 .*<Deleted>/s,
      ),
    limits.s3XmlBytesMax,
  );
});

test.run();

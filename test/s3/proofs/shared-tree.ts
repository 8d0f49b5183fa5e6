// S3, WebDAV, the shell and a mount modify one bucket in random order. Each must agree with an in-memory model.

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { randomInt, seededRng } from '../../../src/base/rng.ts';
import type { LiveCluster } from '../../cluster/live-cluster.ts';
import { compareBytes, type S3User, objectPath } from '../s3-user.ts';
import { DavUser } from '../../dav/dav-user.ts';

interface TreeClient {
  put(key: string, bytes: Buffer): Promise<unknown>;
  get(key: string): Promise<Buffer>;
  remove(key: string): Promise<unknown>;
  copy(from: string, to: string): Promise<unknown>;
  move(from: string, to: string): Promise<unknown>;
  list(): Promise<readonly string[]>;
}

const keys = ['', 'a/', 'a/b/', 'a b/'].flatMap((directory) =>
  ['a.txt', 'ä+&<%.bin', 'z'].map((name) => directory + name),
);
const sizes = [0, 10, 3000, 300_000, 5_000_000];
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/**
 * `user` must be root, like the shell and the mount. `mountPoint` is the mount point, or undefined if this machine cannot
 * mount.
 */
export async function checkSharedTree(
  cluster: LiveCluster,
  user: S3User,
  { steps, seed, mountPoint }: { steps: number; seed: number; mountPoint: string | undefined },
): Promise<string> {
  const bucket = `shared-${seed}`;
  await user.must('PUT', `/${bucket}`);
  const clients = {
    s3: s3Client(user, bucket),
    dav: davClient(await DavUser.withKey(cluster), `/dav/s3/${bucket}`),
    shell: shellClient(cluster, `/s3/${bucket}`),
    ...(mountPoint === undefined ? {} : { mount: mountClient(`${mountPoint}/s3/${bucket}`) }),
  };
  const rng = seededRng(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[randomInt(rng, 0, items.length - 1)] as Item;
  const model = new Map<string, Buffer>();
  for (let step = 0; step < steps; step += 1) {
    const [[writerName, writer], [readerName, reader]] = [pick(Object.entries(clients)), pick(Object.entries(clients))];
    const [key, from] = [pick(keys), pick([...model.keys()])];
    const operation =
      from === undefined || from === key ? 'put' : pick(['put', 'put', 'copy', 'move', 'remove'] as const);
    const bytes = operation === 'put' ? randomBytes(pick(sizes)) : (model.get(from) as Buffer);
    await (operation === 'put'
      ? writer.put(key, bytes)
      : operation === 'remove'
        ? writer.remove(from)
        : writer[operation](from, key));
    if (operation === 'remove' || operation === 'move') model.delete(from);
    if (operation !== 'remove') model.set(key, bytes);
    const description = `seed ${seed}, step ${step}: ${writerName} ${operation} ${from} ${key}, seen by ${readerName}`;
    if (operation !== 'remove') assert.ok((await reader.get(key)).equals(bytes), description);
    // A mount caches names for one second, but always revalidates a file when it is opened.
    if (readerName === 'mount') await new Promise((resolve) => setTimeout(resolve, 1100));
    assert.equal([...(await reader.list())].sort(compareBytes), [...model.keys()].sort(compareBytes), description);
  }
  await runConcurrently(Object.values(clients), model, { steps: Math.ceil(steps / 5), pick });
  return `${steps} sequential steps by ${Object.keys(clients).join(', ')}, then ${Math.ceil(steps / 5)} concurrent steps each: all clients match the model`;
}

/**
 * All clients concurrently modify their own keys in one directory. They also overwrite and read one shared key, which
 * must never contain a mix of two writes.
 */
async function runConcurrently(
  clients: readonly TreeClient[],
  model: Map<string, Buffer>,
  { steps, pick }: { steps: number; pick: <Item>(items: readonly Item[]) => Item },
): Promise<void> {
  const contested = 'a/contested';
  const written = [randomBytes(10)];
  await clients[0]?.put(contested, written[0] as Buffer);
  // A mount caches negative lookups for one second.
  await new Promise((resolve) => setTimeout(resolve, 1100));
  const assertWasWritten = (bytes: Buffer): void =>
    assert.ok(
      written.some((each) => each.equals(bytes)),
      `the contested key has ${bytes.length} bytes that no client has written`,
    );
  await Promise.all(
    clients.map(async (client, number) => {
      const ownKeys = [1, 2, 3].map((each) => `a/${number}-${each}`);
      for (let step = 0; step < steps; step += 1) {
        const [key, from, bytes] = [
          pick(ownKeys),
          pick(ownKeys.filter((each) => model.has(each))),
          randomBytes(pick(sizes.slice(1, -1))),
        ];
        const operation =
          from === undefined || from === key ? 'put' : pick(['copy', 'move', 'remove', 'contest'] as const);
        if (operation === 'contest') {
          written.push(bytes);
          await client.put(contested, bytes);
          assertWasWritten(await client.get(contested));
          continue;
        }
        await (operation === 'put'
          ? client.put(key, bytes)
          : operation === 'remove'
            ? client.remove(from)
            : client[operation](from, key));
        if (operation !== 'remove') model.set(key, operation === 'put' ? bytes : (model.get(from) as Buffer));
        if (operation === 'remove' || operation === 'move') model.delete(from);
      }
    }),
  );
  await new Promise((resolve) => setTimeout(resolve, 1100));
  model.set(contested, await (clients[0] as TreeClient).get(contested));
  assertWasWritten(model.get(contested) as Buffer);
  for (const client of clients) {
    assert.equal([...(await client.list())].sort(compareBytes), [...model.keys()].sort(compareBytes));
    for (const [key, bytes] of model) assert.ok((await client.get(key)).equals(bytes), key);
  }
}

function davClient(user: DavUser, root: string): TreeClient {
  const pathOf = (key: string): string => `${root}/${key.split('/').map(encodeURIComponent).join('/')}`;
  const must = async (...args: Parameters<DavUser['request']>): Promise<Buffer> => {
    const { status, text, bytes } = await user.request(...args);
    assert.ok(status < 300, `${args[0]} ${args[1]}: ${status} ${text.slice(0, 200)}`);
    return bytes;
  };
  const createParents = async (key: string): Promise<void> => {
    for (const { index } of key.matchAll(/\//g)) await user.request('MKCOL', pathOf(key.slice(0, index)));
  };
  return {
    put: (key, bytes) => createParents(key).then(() => must('PUT', pathOf(key), {}, bytes)),
    get: (key) => must('GET', pathOf(key)),
    remove: (key) => must('DELETE', pathOf(key)),
    copy: (from, to) => createParents(to).then(() => must('COPY', pathOf(from), { destination: pathOf(to) })),
    move: (from, to) => createParents(to).then(() => must('MOVE', pathOf(from), { destination: pathOf(to) })),
    list: async () =>
      (await user.list(root, { depth: 'infinity' }))
        .filter((href) => !href.endsWith('/'))
        .map((href) => href.slice(root.length + 1)),
  };
}

function s3Client(user: S3User, bucket: string): TreeClient {
  const copy = (from: string, to: string) =>
    user.must('PUT', objectPath(bucket, to), { headers: { 'x-amz-copy-source': objectPath(bucket, from) } });
  const remove = (key: string) => user.must('DELETE', objectPath(bucket, key));
  return {
    copy,
    remove,
    put: (key, body) => user.must('PUT', objectPath(bucket, key), { body }),
    get: async (key) => (await user.must('GET', objectPath(bucket, key))).bytes,
    move: (from, to) => copy(from, to).then(() => remove(from)),
    list: async () => (await user.list(bucket, { page: 5 })).filter((key) => !key.endsWith('/')),
  };
}

function shellClient(cluster: LiveCluster, root: string): TreeClient {
  const file = cluster.path('transfer');
  const run = (...all: readonly string[]) => cluster.must(['shell', '--fail-fast', '-q'], { stdin: all.join('\n') });
  const pathOf = (key: string): string => `'${root}/${key}'`;
  const createParents = (key: string): string => `mkdir -p '${dirname(`${root}/${key}`)}'`;
  return {
    put: (key, bytes) =>
      fs.writeFile(file, bytes).then(() => run(createParents(key), `put -f transfer ${pathOf(key)}`)),
    get: (key) =>
      fs
        .rm(file, { force: true })
        .then(() => run(`get ${pathOf(key)} transfer`))
        .then(() => fs.readFile(file)),
    remove: (key) => run(`rm ${pathOf(key)}`),
    copy: (from, to) => run(createParents(to), `cp ${pathOf(from)} ${pathOf(to)}`),
    move: (from, to) => run(createParents(to), `mv ${pathOf(from)} ${pathOf(to)}`),
    list: async () => lines((await run(`find ${root} -type f`)).stdout).map((path) => path.slice(root.length + 1)),
  };
}

function mountClient(root: string): TreeClient {
  const createParents = (key: string) => fs.mkdir(dirname(`${root}/${key}`), { recursive: true });
  return {
    put: (key, bytes) => createParents(key).then(() => fs.writeFile(`${root}/${key}`, bytes)),
    get: (key) => fs.readFile(`${root}/${key}`),
    remove: (key) => fs.unlink(`${root}/${key}`),
    copy: (from, to) => createParents(to).then(() => fs.copyFile(`${root}/${from}`, `${root}/${to}`)),
    move: (from, to) => createParents(to).then(() => fs.rename(`${root}/${from}`, `${root}/${to}`)),
    list: async () => lines((await promisify(execFile)('find', [root, '-type', 'f', '-printf', '%P\n'])).stdout),
  };
}

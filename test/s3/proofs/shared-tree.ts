// S3, the shell and a mount change one bucket in random turns, and each of them must see what one map of keys says.

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { randomInt, seededRng } from '../../../src/base/rng.ts';
import type { LiveCluster } from '../../cluster/live-cluster.ts';
import { byBytes, type S3User, target } from '../s3-user.ts';

interface Way {
  put(key: string, bytes: Buffer): Promise<unknown>;
  get(key: string): Promise<Buffer>;
  remove(key: string): Promise<unknown>;
  copy(from: string, to: string): Promise<unknown>;
  move(from: string, to: string): Promise<unknown>;
  list(): Promise<readonly string[]>;
}

const keys = ['', 'a/', 'a/b/', 'a b/'].flatMap((directory) => ['a.txt', 'ä+&<%.bin', 'z'].map((name) => directory + name));
const sizes = [0, 10, 3000, 300_000, 5_000_000];
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/** `user` is root's, like the shell and the mount. `point`: where the cluster is mounted; absent on a machine that cannot mount. */
export async function shareOneTree(cluster: LiveCluster, user: S3User, { steps, seed, point }: { steps: number; seed: number; point: string | undefined }): Promise<string> {
  const bucket = `shared-${seed}`;
  await user.must('PUT', `/${bucket}`);
  const ways = { s3: byS3(user, bucket), shell: byShell(cluster, `/s3/${bucket}`), ...(point === undefined ? {} : { mount: byMount(`${point}/s3/${bucket}`) }) };
  const rng = seededRng(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[randomInt(rng, 0, items.length - 1)] as Item;
  const model = new Map<string, Buffer>();
  for (let step = 0; step < steps; step += 1) {
    const [[writerName, writer], [readerName, reader]] = [pick(Object.entries(ways)), pick(Object.entries(ways))];
    const [key, from] = [pick(keys), pick([...model.keys()])];
    const what = from === undefined || from === key ? 'put' : pick(['put', 'put', 'copy', 'move', 'remove'] as const);
    const bytes = what === 'put' ? randomBytes(pick(sizes)) : (model.get(from) as Buffer);
    await (what === 'put' ? writer.put(key, bytes) : what === 'remove' ? writer.remove(from) : writer[what](from, key));
    if (what === 'remove' || what === 'move') model.delete(from);
    if (what !== 'remove') model.set(key, bytes);
    const about = `seed ${seed}, step ${step}: ${writerName} ${what} ${from} ${key}, seen by ${readerName}`;
    if (what !== 'remove') assert.ok((await reader.get(key)).equals(bytes), about);
    // A mount believes names for a second; what it opens is always new.
    if (readerName === 'mount') await new Promise((resolve) => setTimeout(resolve, 1100));
    assert.equal([...(await reader.list())].sort(byBytes), [...model.keys()].sort(byBytes), about);
  }
  return `${steps} steps by ${Object.keys(ways).join(', ')}: all saw the same`;
}

function byS3(user: S3User, bucket: string): Way {
  const copy = (from: string, to: string) => user.must('PUT', target(bucket, to), { headers: { 'x-amz-copy-source': target(bucket, from) } });
  const remove = (key: string) => user.must('DELETE', target(bucket, key));
  return {
    copy,
    remove,
    put: (key, body) => user.must('PUT', target(bucket, key), { body }),
    get: async (key) => (await user.must('GET', target(bucket, key))).bytes,
    move: (from, to) => copy(from, to).then(() => remove(from)),
    list: async () => (await user.list(bucket, { page: 5 })).filter((key) => !key.endsWith('/')),
  };
}

function byShell(cluster: LiveCluster, top: string): Way {
  const file = cluster.path('transfer');
  const run = (...all: readonly string[]) => cluster.must(['shell', '--fail-fast', '-q'], { stdin: all.join('\n') });
  const at = (key: string): string => `'${top}/${key}'`;
  const room = (key: string): string => `mkdir -p '${dirname(`${top}/${key}`)}'`;
  return {
    put: (key, bytes) => fs.writeFile(file, bytes).then(() => run(room(key), `put -f transfer ${at(key)}`)),
    get: (key) => fs.rm(file, { force: true }).then(() => run(`get ${at(key)} transfer`)).then(() => fs.readFile(file)),
    remove: (key) => run(`rm ${at(key)}`),
    copy: (from, to) => run(room(to), `cp ${at(from)} ${at(to)}`),
    move: (from, to) => run(room(to), `mv ${at(from)} ${at(to)}`),
    list: async () => lines((await run(`find ${top} -type f`)).stdout).map((path) => path.slice(top.length + 1)),
  };
}

function byMount(top: string): Way {
  const room = (key: string) => fs.mkdir(dirname(`${top}/${key}`), { recursive: true });
  return {
    put: (key, bytes) => room(key).then(() => fs.writeFile(`${top}/${key}`, bytes)),
    get: (key) => fs.readFile(`${top}/${key}`),
    remove: (key) => fs.unlink(`${top}/${key}`),
    copy: (from, to) => room(to).then(() => fs.copyFile(`${top}/${from}`, `${top}/${to}`)),
    move: (from, to) => room(to).then(() => fs.rename(`${top}/${from}`, `${top}/${to}`)),
    list: async () => lines((await promisify(execFile)('find', [top, '-type', 'f', '-printf', '%P\n'])).stdout),
  };
}

// Backup targets and import sources for tests: a directory, a second OFFSHORE, and other S3 servers from the PATH.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { otherStores } from '../../bench/references/object-stores.ts';
import { S3User } from '../s3/s3-user.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { startOffshore } from '../cluster/live-cluster.ts';
import type { ShellHost } from '../access/shell-user.ts';

export const serverNames = ['offshore', 'minio', 'garage', 'seaweedfs'] as const;
export type ServerName = (typeof serverNames)[number];

/** Tests inspect and damage a target without the program's own client. */
export interface TestTarget {
  readonly url: string;
  readonly env: Readonly<Record<string, string>>;
  names(): Promise<readonly string[]>;
  read(name: string): Promise<Buffer>;
  /** Without bytes, deletes the object. */
  write(name: string, bytes: Buffer | undefined): Promise<unknown>;
}

export function directoryAt(url: string): TestTarget {
  return {
    url,
    env: {},
    names: async () =>
      readdirSync(url, { recursive: true })
        .map(String)
        .filter((name) => /README|\/[^/]{3,}$/.test(name))
        .sort(),
    read: async (name) => readFileSync(`${url}/${name}`),
    write: async (name, bytes) =>
      bytes === undefined ? rmSync(`${url}/${name}`) : writeFileSync(`${url}/${name}`, bytes),
  };
}

export async function newBucket(server: S3User, bucket: string): Promise<TestTarget> {
  await server.must('PUT', `/${bucket}`);
  return {
    url: `${server.url}/${bucket}/home`,
    env: awsVariables(server),
    names: async () => (await server.list(bucket)).map((key) => key.slice('home/'.length)),
    read: async (name) => (await server.must('GET', `/${bucket}/home/${name}`)).bytes,
    write: (name, body) =>
      server.must(body === undefined ? 'DELETE' : 'PUT', `/${bucket}/home/${name}`, body && { body }),
  };
}

export function awsVariables({ key }: S3User): Record<string, string> {
  return { AWS_ACCESS_KEY_ID: key?.id ?? '', AWS_SECRET_ACCESS_KEY: key?.secret ?? '', AWS_CA_BUNDLE: '' };
}

export function withServer(name: ServerName, use: (server: S3User) => Promise<void>): Promise<void> {
  return withTempFolder(async (folder) => {
    const basePort = await freeBasePort();
    const other = otherStores.find((each) => each.name.toLowerCase() === name);
    if (other !== undefined)
      return other.serve({ folder, basePort }, (endpoint) => use(new S3User(endpoint.url, endpoint)));
    const key = { id: 'minioadmin', secret: 'a secret/of+MinIO' };
    const env = {
      XDG_CONFIG_HOME: `${folder}/config`,
      OFFSHORE_S3_ACCESS_KEY: key.id,
      OFFSHORE_S3_SECRET_KEY: key.secret,
      OFFSHORE_S3_BUCKETS: 'first,second',
    };
    const { child, done } = startOffshore(
      ['serve', `${folder}/disk`, '--address=127.0.0.1', `--base-port=${basePort}`, '--capacity=1G'],
      { env, timeoutMs: 2 ** 31 - 1 },
    );
    const url = `http://127.0.0.1:${basePort + 100}`;
    try {
      while (!(await new S3User(url).must('GET', '/minio/health/ready').catch(() => false))) {
        if (child.exitCode !== null) throw new Error((await done).stderr);
        await sleep(100);
      }
      await use(new S3User(url, key));
    } finally {
      child.kill('SIGKILL');
      await done;
    }
  });
}

/** Does what `backup add` requires first, and returns the secret. */
export async function saveSecret(cluster: ShellHost): Promise<string> {
  const { stdout } = await cluster.must(['secret', 'show']);
  await cluster.must(['secret', 'check'], { stdin: stdout });
  return stdout;
}

export async function backUp(
  cluster: ShellHost,
  name: string,
): Promise<{ outcome: string; index: number; point: number; uploadedBytes: number }> {
  return JSON.parse((await cluster.must(['backup', 'now', name, '--json'])).stdout);
}

// The environment that all seeds of a run share: a cluster, its users, and their clients for every interface.

import { S3User } from '../s3/s3-user.ts';
import { ShellUser, rootOf } from '../access/shell-user.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';
import type { Client } from './clients/client.ts';
import { ConsoleClient } from './clients/console.ts';
import { DavClient } from './clients/dav.ts';
import { MountClient } from './clients/mount.ts';
import { S3Client } from './clients/s3.ts';
import { ShellClient } from './clients/shell.ts';
import type { Account, Right } from './model/tree.ts';

export interface Actor {
  readonly account: Account;
  readonly clients: readonly Client[];
  readonly s3: S3Client;
}

export interface AuthenticatedActor extends Actor {
  readonly shell: ShellClient;
  readonly keyId: string;
  close(): Promise<void>;
}

export interface TestEnvironment {
  readonly cluster: LiveCluster;
  /** A root client, for checking the whole tree. */
  readonly files: ProcessClient['files'];
  readonly root: AuthenticatedActor;
  /** Ann is in the group `red`, Ben in `red` and `blue`, Cy in `blue`. */
  readonly users: readonly [AuthenticatedActor, AuthenticatedActor, AuthenticatedActor];
  readonly groups: { readonly red: number; readonly blue: number };
  /** Sends unsigned S3 requests. */
  readonly anonymous: Actor;
}

const { signal } = new AbortController();

/** The cluster must have a gateway and an S3 node. */
export async function withEnvironment<Value>(
  cluster: LiveCluster,
  use: (environment: TestEnvironment) => Promise<Value>,
): Promise<Value> {
  const client = processClient(cluster.trackerUrls);
  const actors: AuthenticatedActor[] = [];
  try {
    actors.push(await createActor(cluster, { label: 'root', name: 'root', uid: 0, groups: [0] }, rootOf(cluster)));
    for (const [name, groups] of Object.entries({ ann: 'red', ben: 'red,blue', cy: 'blue' })) {
      const user = await ShellUser.add(cluster, name, '--group', groups);
      const userClient = processClient(cluster.trackerUrls, { credential: user.credential });
      const me = await userClient.files.access.me(signal).finally(() => userClient.close());
      actors.push(await createActor(cluster, { label: name, name, uid: me?.uid ?? 0, groups: me?.groups ?? [] }, user));
    }
    const [root, ann, ben, cy] = actors as [
      AuthenticatedActor,
      AuthenticatedActor,
      AuthenticatedActor,
      AuthenticatedActor,
    ];
    const groupOf = ({ account }: AuthenticatedActor): number => account.groups.find((gid) => gid !== account.uid) ?? 0;
    const s3 = new S3Client(new S3User(cluster.url('s3-1')));
    return await use({
      cluster,
      files: client.files,
      root,
      users: [ann, ben, cy],
      groups: { red: groupOf(ann), blue: groupOf(cy) },
      anonymous: { account: { label: 'anonymous', name: 'nobody', uid: 65_534, groups: [] }, clients: [s3], s3 },
    });
  } finally {
    await Promise.all([client, ...actors].map((each) => each.close()));
  }
}

/** Creates a key scoped to `path`, and its clients. There is no console client, because scoped keys cannot log in. */
export async function createScopedKey(
  { cluster }: TestEnvironment,
  user: AuthenticatedActor,
  path: string,
  rights: readonly Right[],
): Promise<AuthenticatedActor> {
  const [key = {}] = await user.shell.json('key', 'add', 'limited', '--s3', '--path', path, '--rights', rights.join());
  const account = { ...user.account, label: `${user.account.name}'s key (${rights.join()})`, rights };
  const env = { OFFSHORE_KEY: key['key'] ?? '', XDG_CONFIG_HOME: cluster.path('machine-program') };
  const shell = new ShellClient(cluster, env);
  return withClients(cluster, account, { shell, key, mountEnv: rights.includes('read') ? env : undefined });
}

async function createActor(cluster: LiveCluster, account: Account, { env }: ShellUser): Promise<AuthenticatedActor> {
  const shell = new ShellClient(cluster, env);
  const [key = {}] = await shell.json('key', 'add', 'programs', '--s3');
  const browser = await ConsoleClient.logIn((await shell.run('console')).trim());
  const actor = await withClients(cluster, account, { shell, key, mountEnv: account.uid === 0 ? undefined : env });
  return { ...actor, clients: [...actor.clients, browser] };
}

async function withClients(
  cluster: LiveCluster,
  account: Account,
  {
    shell,
    key,
    mountEnv,
  }: {
    readonly shell: ShellClient;
    readonly key: Record<string, string>;
    readonly mountEnv: Readonly<Record<string, string>> | undefined;
  },
): Promise<AuthenticatedActor> {
  const pair = { id: key['id'] ?? '', secret: key['secret'] ?? '' };
  const s3 = new S3Client(new S3User(cluster.url('s3-1'), pair));
  const mounts =
    mountEnv === undefined || whyNoMount() !== undefined ? [] : [await MountClient.mount(cluster, pair.id, mountEnv)];
  return {
    account,
    shell,
    s3,
    keyId: pair.id,
    clients: [shell, s3, new DavClient(new DavUser(cluster.url('gateway-1'), pair)), ...mounts],
    close: async () => void (await Promise.all([shell, ...mounts].map((each) => each.close()))),
  };
}

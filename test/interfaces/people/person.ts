// A user who exists for one seed, with a client for every interface. Each seed has its own users, so that their trash,
// activity and usage show nothing of other seeds.

import { ShellUser } from '../../access/shell-user.ts';
import { DavUser } from '../../dav/dav-user.ts';
import { S3User } from '../../s3/s3-user.ts';
import { whyNoMount } from '../../support/mounted-cluster.ts';
import { type ProcessClient, processClient } from '../../support/process-client.ts';
import type { Client } from '../clients/client.ts';
import { ConsoleClient } from '../clients/console.ts';
import { DavClient } from '../clients/dav.ts';
import { MountClient } from '../clients/mount.ts';
import { S3Client } from '../clients/s3.ts';
import { UserShell } from '../clients/shell.ts';
import type { TestEnvironment } from '../environment.ts';

export interface Person {
  readonly name: string;
  readonly uid: number;
  readonly clients: readonly Client[];
  readonly console: ConsoleClient;
  readonly s3: S3Client;
  /** The library, with the user's key. */
  readonly files: ProcessClient['files'];
  close(): Promise<void>;
}

/** Far more than a seed writes. The trackers count only the files of users who have a quota. */
export const ampleQuota = '1G';

const { signal } = new AbortController();

/** Throws `Refused` if the name cannot be used. */
export async function addPerson(
  { cluster, root }: TestEnvironment,
  name: string,
  mount: 'with a mount' | 'without a mount',
): Promise<Person> {
  const invitation = await root.shell.run('user', 'add', name);
  await root.shell.run('user', 'set', name, '--quota', ampleQuota, '--purge', 'allowed');
  const user = new ShellUser(cluster, `${name}-${invitation.trim().slice(-8).replace(/\W/g, '')}`);
  await user.must(['login'], { stdin: invitation });
  const shell = new UserShell(cluster, user);
  const [{ id = '', secret = '' } = {}] = await shell.json('key', 'add', 'programs', '--s3');
  const library = processClient(cluster.trackerUrls, { credential: user.credential });
  const browser = await ConsoleClient.logIn((await shell.run('console')).trim());
  const s3 = new S3Client(new S3User(cluster.url('s3-1'), { id, secret }));
  const dav = new DavClient(new DavUser(cluster.url('gateway-1'), { id, secret }));
  const mounts =
    mount === 'with a mount' && whyNoMount() === undefined ? [await MountClient.mount(cluster, id, user.env)] : [];
  return {
    name,
    uid: (await library.files.access.me(signal))?.uid ?? 0,
    clients: [shell, browser, dav, s3, ...mounts],
    console: browser,
    s3,
    files: library.files,
    close: async () => void (await Promise.all([library, ...mounts].map((each) => each.close()))),
  };
}

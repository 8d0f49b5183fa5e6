// grant: shares directories with users and groups.

import { joinPath } from '../../../base/fs-path.ts';
import { grantLevels, type SharedDirectoryInfo } from '../../../model/grant.ts';
import type { SetGrantRequest } from '../../../protocol/account-api.ts';
import { AccessCommand } from './access-command.ts';
import { mustName } from './user.ts';

export class GrantCommand extends AccessCommand {
  static override readonly names = ['grant', 'grants'];
  static readonly help = {
    category: 'Access',
    description: 'Share a directory with a user or group',
    details: `grant [ls] [PATH]         list the grants that you can see, or those above and below PATH
grant received            list the directories that are shared with you
grant view PATH NAME      let a user or group read everything in the directory
grant edit PATH NAME      also let them add, change, rename and remove everything in it
grant remove PATH NAME    revoke the grant
The owner of a directory and root can share it. Files and directories of mode 600 or 700 inside it stay private. Requires format level 5 (see docs/sharing.md).`,
    examples: [
      ['let the group family edit a directory', 'grant edit /home/anna/Photos family'],
      ['let ben read it', 'grant view /home/anna/Photos ben'],
      ['show who has access', 'grant ls /home/anna/Photos'],
    ],
  } as const;

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls [PATH]', run: (path = '/') => this.#list(this.remotePath(path)) },
      { form: 'received', run: () => this.#listReceived() },
      ...grantLevels.map((level) => ({
        form: `${level} PATH NAME`,
        run: (path = '', name = '') => this.#set({ path, name, level }),
      })),
      { form: 'remove PATH NAME', run: (path, name) => this.#set({ path, name }) },
    ]);
  }

  async #list(path: string): Promise<void> {
    const isWithin = (inner: string, outer: string): boolean => outer === '/' || `${inner}/`.startsWith(`${outer}/`);
    await (await this.remote()).stat(path, 'final-symlink', this.signal);
    const rows = (await this.#directories())
      .filter((each) => isWithin(each.path, path) || isWithin(path, each.path))
      .flatMap((each) => each.grants.map((grant) => ({ path: each.path, owner: each.owner, ...grant })));
    await this.table('grant', rows, ['ACCESS', 'TO', 'OWNER', 'PATH'], (row) => [
      row.level,
      `${row.to} ${row.name}`,
      row.owner,
      row.path,
    ]);
  }

  async #listReceived(): Promise<void> {
    const rows = (await this.#directories()).flatMap(({ path, owner, level }) =>
      level === undefined ? [] : [{ path, owner, level }],
    );
    await this.table('grant', rows, ['ACCESS', 'OWNER', 'PATH'], ({ level, owner, path }) => [level, owner, path]);
  }

  async #set(typed: SetGrantRequest): Promise<void> {
    const request = { ...typed, path: this.remotePath(typed.path), name: mustName(typed.name) };
    const { path, name, level } = request;
    await (await this.remote()).accounts.setGrant(request, this.signal);
    await this.reportSuccess(
      { type: 'grant', ...request },
      level === undefined ? `${name} has no grant on ${path} now` : `${name} can now ${level} ${path}`,
    );
    if (level === undefined && !this.json) await this.#warnOfOtherAccess(request);
  }

  async #warnOfOtherAccess({ path, name }: SetGrantRequest): Promise<void> {
    const { users } = await (await this.access()).users(this.signal);
    const names = [name, ...(users.find((user) => user.name === name)?.groups ?? [])];
    for (const directory of await this.#directories())
      for (const grant of `${path}/`.startsWith(joinPath(directory.path, '')) ? directory.grants : [])
        if (names.includes(grant.name))
          await this.warn(
            `${name} can still ${grant.level} it, because ${directory.path} is shared with ${grant.name}`,
          );
  }

  async #directories(): Promise<readonly SharedDirectoryInfo[]> {
    const all: SharedDirectoryInfo[] = [];
    for await (const directory of (await this.remote()).accounts.sharedDirectories(this.signal)) all.push(directory);
    return all.sort((left, right) => (left.path < right.path ? -1 : 1));
  }
}

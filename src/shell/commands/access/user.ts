// user: manages the cluster's users and their groups.

import { limits } from '../../../base/limits.ts';
import { userNamePattern, userNameRule } from '../../../model/access.ts';
import { Option } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { AccessCommand } from './access-command.ts';
import { consoleUrl } from './console.ts';

export class User extends AccessCommand {
  static override readonly names = ['user', 'users'];
  static readonly help = {
    category: 'Access',
    description: 'List, add and disable users, and set their groups',
    details: `user [ls]               list all users
user add NAME           create a user with the home directory /home/NAME, and print a single-use invitation that is valid for one day
user groups NAME [A,B]  set a user's groups, creating any that do not exist
user off NAME           disable a user, including all of their keys and links
user on NAME            enable the user again
Only root can change users. A new user is never assigned a uid that already owns files, unless that uid owns a restored /home/NAME.
Members of the group operators can restart and drain nodes, run jobs and change settings, except for settings that can expose or destroy data (see docs/security.md).`,
    examples: [
      ['add a user in the group staff', 'user add alice --group staff'],
      ['match her uid on other machines', 'user add alice --uid 1001'],
      ['block access after a laptop is stolen', 'user off alice'],
    ],
  } as const;

  groups = Option.Array('-g,--group', [], { description: 'add: put the user in this group; can be repeated' });
  uid = Option.String('--uid', { description: 'add: numeric user ID (default: an unused ID, 20000 or above)' });

  execute(): Promise<number> {
    if (this.words[0] !== 'add' && (this.groups.length > 0 || this.uid !== undefined))
      throw new UsageProblem('--group and --uid apply only to user add. To change groups: user groups NAME A,B');
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add NAME', run: (name) => this.#add(mustName(name)) },
      {
        form: 'groups NAME [GROUPS]',
        run: (name, groups = '') => this.#setGroups(mustName(name), parseNames([groups])),
      },
      { form: 'off NAME', run: (name) => this.#setState(mustName(name), 'off') },
      { form: 'on NAME', run: (name) => this.#setState(mustName(name), 'on') },
    ]);
  }

  async #list(): Promise<void> {
    const { users } = await (await this.access()).users(this.signal);
    await this.table(
      'user',
      users,
      ['NAME', 'UID', 'STATE', 'KEYS', 'GROUPS'],
      ({ name, uid, state, keys, groups }) => [name, String(uid), state, String(keys), groups.join(',')],
    );
  }

  async #add(name: string): Promise<void> {
    if (this.uid !== undefined && !/^[1-9]\d{0,8}$/.test(this.uid))
      throw new UsageProblem('--uid must be an integer from 1 to 999999999');
    const access = await this.access();
    const groups = parseNames(this.groups.map((each) => this.literal(each)));
    const home = await access.changeUser(
      { kind: 'add', name, groups, ...(this.uid === undefined ? {} : { uid: Number(this.uid) }) },
      this.signal,
    );
    const { invitation, endsMs } = await access.invite(
      { role: 'user', name, lastsMs: limits.userInvitationMsDefault },
      this.signal,
    );
    const url = await consoleUrl(await this.remote(), invitation, this.signal);
    if (this.json) return this.jsonLine({ type: 'invitation', role: 'user', name, invitation, url, endsMs, ...home });
    if (home.warning !== undefined) await this.warn(home.warning);
    if (home.note !== undefined) await this.note(home.note);
    await this.line(invitation);
    await this.note(`${name} can use this invitation once, until ${this.timeText(endsMs)}, by running: offshore login`);
    if (url !== undefined) await this.note(`Or in a browser: ${url}`);
  }

  async #setGroups(name: string, groups: readonly string[]): Promise<void> {
    await (await this.access()).changeUser({ kind: 'groups', name, groups }, this.signal);
    await this.reportSuccess(
      { type: 'user', name, groups },
      groups.length === 0 ? `${name} has no supplementary groups` : `${name} is now a member of ${groups.join(', ')}`,
    );
  }

  async #setState(name: string, state: 'on' | 'off'): Promise<void> {
    await (await this.access()).changeUser({ kind: 'state', name, state }, this.signal);
    await this.reportSuccess(
      { type: 'user', name, state },
      state === 'on'
        ? `Enabled ${name}`
        : `Disabled ${name}: effective immediately on trackers, and within 15 minutes on seeders`,
    );
  }
}

function parseNames(lists: readonly string[]): readonly string[] {
  return lists
    .flatMap((list) => list.split(','))
    .filter((name) => name !== '')
    .map(mustName);
}

/** Validates a name and converts it to lower case: `Anna` becomes `anna`. */
export function mustName(typed: string): string {
  const name = typed.trim().toLowerCase();
  if (!userNamePattern.test(name)) throw new UsageProblem(`the name of a user or group ${userNameRule}`);
  return name;
}

// user: manages the cluster's users and their groups.

import { limits } from '../../../base/limits.ts';
import { userNameForm, userNameRule } from '../../../model/access.ts';
import { Option } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { AccessCommand } from './access-command.ts';
import { consoleUrl } from './console.ts';

export class User extends AccessCommand {
  static override readonly names = ['user', 'users'];
  static readonly help = {
    category: 'Access',
    description: 'List and add users, set their groups, switch them off',
    details: `user [ls]               lists all users
user add NAME           adds a user with the home /home/NAME, and prints an invitation that works once, for a day
user groups NAME [A,B]  sets the groups of a user; a group is made when it is first named
user off NAME           ends all keys and links of the user, until: user on NAME
A new user never gets a uid that owns files, except that the owner of a restored /home/NAME is adopted.
Members of the group operators may restart and drain nodes, run jobs and change settings. All changes are root's.`,
    examples: [
      ['a colleague', 'user add alice --group staff'],
      ['with the uid that she has on her machines', 'user add alice --uid 1001'],
      ['a laptop was stolen', 'user off alice'],
    ],
  } as const;

  groups = Option.Array('-g,--group', [], { description: 'add: a group of the user; may be given several times' });
  uid = Option.String('--uid', { description: 'add: the number of the user (from 20000 on)' });

  execute(): Promise<number> {
    if (this.words[0] !== 'add' && (this.groups.length > 0 || this.uid !== undefined))
      throw new UsageProblem('--group and --uid apply only to user add. To change groups: user groups NAME A,B');
    return this.runVerb([
      { form: 'ls', run: () => this.#list() },
      { form: 'add NAME', run: (name) => this.#add(mustName(name)) },
      { form: 'groups NAME [GROUPS]', run: (name, groups = '') => this.#setGroups(mustName(name), namesIn([groups])) },
      { form: 'off NAME', run: (name) => this.#switch(mustName(name), 'off') },
      { form: 'on NAME', run: (name) => this.#switch(mustName(name), 'on') },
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
      throw new UsageProblem('--uid is a number from 1 on');
    const access = await this.access();
    const groups = namesIn(this.groups.map((each) => this.literal(each)));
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
    await this.note(`${name} gets in with this invitation, once, until ${this.timeText(endsMs)}: offshore login`);
    if (url !== undefined) await this.note(`Or in a browser: ${url}`);
  }

  async #setGroups(name: string, groups: readonly string[]): Promise<void> {
    await (await this.access()).changeUser({ kind: 'groups', name, groups }, this.signal);
    await this.done(
      { type: 'user', name, groups },
      groups.length === 0 ? `${name} is in no further group` : `${name} is in ${groups.join(', ')}`,
    );
  }

  async #switch(name: string, state: 'on' | 'off'): Promise<void> {
    await (await this.access()).changeUser({ kind: 'state', name, state }, this.signal);
    await this.done(
      { type: 'user', name, state },
      state === 'on' ? `${name} is on` : `${name} is off: at trackers now, at seeders within 15 minutes`,
    );
  }
}

function namesIn(lists: readonly string[]): readonly string[] {
  return lists
    .flatMap((list) => list.split(','))
    .filter((name) => name !== '')
    .map(mustName);
}

/** Validates a name and converts it to lower case: `Anna` becomes `anna`. */
export function mustName(typed: string): string {
  const name = typed.trim().toLowerCase();
  if (!userNameForm.test(name)) throw new UsageProblem(`the name of a user or group ${userNameRule}`);
  return name;
}

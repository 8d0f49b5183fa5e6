// user: manages the cluster's users and their groups.

import { limits } from '../../../base/limits.ts';
import { parseBytes } from '../../../base/units.ts';
import { type FileDisposal, removeUserAndFiles } from '../../../client/admin/remove-user.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { nobody, operators, userNamePattern, userNameRule } from '../../../model/access.ts';
import { reachOfLink } from '../../../client/reach-of-link.ts';
import { reachNotes } from '../../reports/link-notes.ts';
import { formatSize } from '../../core/format.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { AccessCommand } from './access-command.ts';
import { consoleUrl } from './console.ts';

export class User extends AccessCommand {
  static override readonly names = ['user', 'users'];
  static readonly help = {
    category: 'Access',
    description: 'List, add, disable and remove users, and set their groups and quotas',
    details: `user [ls]               list all users
user add NAME           create a user with the home directory /home/NAME, and print a single-use invitation that is valid for one day
user groups NAME [A,B]  set a user's groups, creating any that do not exist
user off NAME           disable a user, including all of their keys and links
user on NAME            enable the user again
user set NAME           set a user's display name, quota, role, or permission to purge the trash
user usage              show the space that each user's files take; other users than operators see only their own
user reset NAME         remove a user's password, second factor and OpenID connection
user remove NAME        remove a user with their keys, links and grants; requires --files or --transfer-to
Only root and administrators can change users, except for their own display name. Administrators also manage machines, alarms and backups, but cannot open other users' files; --uid, --transfer-to and --files trash require root. A new user is never assigned a uid that already owns files, unless that uid owns a restored /home/NAME. The name of a removed user is refused while /home/NAME exists or a bucket policy refers to it, unless you pass --returning.
Members of the group operators can restart and drain nodes, run jobs and change settings, except for settings that can expose or destroy data (see docs/security.md).`,
    examples: [
      ['add a user in the group staff', 'user add alice --group staff'],
      ['match her uid on other machines', 'user add alice --uid 1001'],
      ['block access after a laptop is stolen', 'user off alice'],
      ['limit her files to 200 GiB', 'user set alice --quota 200G'],
      ['let her manage people, machines, alarms and backups', 'user set alice --role admin'],
      ['remove her, and give her files to bob', 'user remove alice --transfer-to bob'],
    ],
  } as const;

  groups = Option.Array('-g,--group', [], { description: 'add: put the user in this group; can be repeated' });
  uid = Option.String('--uid', { description: 'add: numeric user ID (default: an unused ID, 20000 or above)' });

  returning = Option.Boolean('--returning', false, {
    description: 'add: this is the removed user of that name, who gets the same uid and files back',
  });
  displayName = Option.String('--display-name', { description: 'set: the name that the console shows' });
  quota = Option.String('--quota', { description: 'set: the most space that all files of the user may take, or none' });
  purge = Option.String('--purge', { description: 'set: whether `trash purge` is allowed or denied (the default)' });
  role = Option.String('--role', { description: 'set: admin, or user (the default)' });
  files = Option.String('--files', {
    description: 'remove: keep the home directory, or move all but its shared folders to the trash (keep, trash)',
  });
  transferTo = Option.String('--transfer-to', {
    description: "remove: give all files to this user, and move the home directory into that user's home",
  });
  yes = Option.Boolean('-y,--yes', false, { description: 'remove: do not ask for confirmation (required in scripts)' });

  execute(): Promise<number> {
    const [subcommand] = this.words;
    if (subcommand !== 'set' && (this.displayName ?? this.quota ?? this.purge ?? this.role) !== undefined)
      throw new UsageProblem('--display-name, --quota, --purge and --role apply only to user set');
    if (subcommand !== 'remove' && subcommand !== 'rm' && (this.files ?? this.transferTo) !== undefined)
      throw new UsageProblem('--files and --transfer-to apply only to user remove');
    if (this.words[0] !== 'add' && (this.groups.length > 0 || this.uid !== undefined || this.returning))
      throw new UsageProblem(
        '--group, --uid and --returning apply only to user add. To change groups: user groups NAME A,B',
      );
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add NAME', run: (name) => this.#add(mustName(name)) },
      {
        form: 'groups NAME [GROUPS]',
        run: (name, groups = '') => this.#setGroups(mustName(name), parseNames([groups])),
      },
      { form: 'off NAME', run: (name) => this.#setState(mustName(name), 'off') },
      { form: 'on NAME', run: (name) => this.#setState(mustName(name), 'on') },
      { form: 'set NAME', run: (name) => this.#setProfile(mustName(name)) },
      { form: 'usage', run: () => this.#showUsage() },
      { form: 'reset NAME', run: (name) => this.#reset(mustName(name)) },
      { form: 'remove NAME', run: (name) => this.#remove(mustName(name)) },
    ]);
  }

  /** Without a key, the list of users is empty and no tracker is asked. One must first say whether a key is required. */
  async #admitted(): Promise<RemoteFiles> {
    const remote = await this.remote();
    if ((await remote.access.me(this.signal)) === undefined) await remote.stat('/', 'never', this.signal);
    return remote;
  }

  async #list(): Promise<void> {
    const { users } = await (await this.#admitted()).access.users(this.signal);
    await this.table(
      'user',
      users,
      ['NAME', 'UID', 'STATE', 'KEYS', 'GROUPS'],
      ({ name, uid, state, keys, groups, role }) => [
        name,
        String(uid),
        state,
        String(keys),
        [groups.join(','), role && '(administrator)'].filter(Boolean).join(' '),
      ],
    );
  }

  async #add(name: string): Promise<void> {
    if (this.uid !== undefined && !/^[1-9]\d{0,8}$/.test(this.uid))
      throw new UsageProblem('--uid must be an integer from 1 to 999999999');
    const access = await this.access();
    const groups = parseNames(this.groups.map((each) => this.literal(each)));
    const home = await access.changeUser(
      {
        kind: 'add',
        name,
        groups,
        ...(this.uid === undefined ? {} : { uid: Number(this.uid) }),
        ...(this.returning && { returning: true }),
      },
      this.signal,
    );
    const { invitation, endsMs } = await access.invite(
      { role: 'user', name, lastsMs: limits.userInvitationMsDefault },
      this.signal,
    );
    const url = await consoleUrl(await this.remote(), invitation, this.signal);
    const reach = url === undefined ? undefined : await reachOfLink(url, this.session.deps.lookUpHost);
    if (this.json)
      return this.jsonLine({ type: 'invitation', role: 'user', name, invitation, url, reach, endsMs, ...home });
    if (home.warning !== undefined) await this.warn(home.warning);
    if (home.note !== undefined) await this.note(home.note);
    await this.line(invitation);
    await this.note(`${name} can use this invitation once, until ${this.timeText(endsMs)}, by running: offshore login`);
    if (reach !== undefined)
      for (const note of [`Or in a browser: ${url}`, ...reachNotes(reach)]) await this.note(note);
  }

  async #setGroups(name: string, groups: readonly string[]): Promise<void> {
    await (await this.access()).changeUser({ kind: 'groups', name, groups }, this.signal);
    await this.reportSuccess(
      { type: 'user', name, groups },
      groups.length === 0 ? `${name} has no supplementary groups` : `${name} is now a member of ${groups.join(', ')}`,
    );
  }

  async #setProfile(name: string): Promise<void> {
    const { quota } = this;
    const purge = (['allowed', 'denied'] as const).find((word) => word === this.purge);
    if (purge !== this.purge) throw new UsageProblem('--purge must be allowed or denied');
    const displayName = this.displayName === undefined ? undefined : this.literal(this.displayName).trim();
    const role = (['admin', 'user'] as const).find((word) => word === this.role);
    if (role !== this.role) throw new UsageProblem('--role must be admin or user');
    if ((displayName ?? quota ?? purge ?? role) === undefined)
      throw new UsageProblem('user set requires --display-name, --quota, --purge or --role');
    const quotaBytes = quota === undefined || quota === 'none' ? 0 : parseBytes(quota) || undefined;
    if (quotaBytes === undefined) throw new UsageProblem('--quota must be a size above zero, such as 200G, or none');
    await this.warnOfMissingUnit(quota);
    const profile = {
      ...(displayName !== undefined && { displayName }),
      ...(quota !== undefined && { quotaBytes }),
      ...(purge !== undefined && { purge }),
    } as const;
    const { access, accounts } = await this.remote();
    const isOwnName =
      displayName !== undefined && (quota ?? purge) === undefined && (await access.me(this.signal))?.name === name;
    if (isOwnName) await accounts.changeAccount({ kind: 'name', displayName }, this.signal);
    else if (Object.keys(profile).length > 0)
      await access.changeUser({ kind: 'profile', name, ...profile }, this.signal);
    if (role !== undefined) await access.changeUser({ kind: 'role', name, role }, this.signal);
    await this.reportSuccess({ type: 'user', name, ...profile, role }, `Updated ${name}`);
  }

  async #showUsage(): Promise<void> {
    const { access, accounts } = await this.remote();
    const me = await access.me(this.signal);
    const seesAll = me === undefined || me.uid === 0 || me.isAdmin || me.groups.includes(operators.gid);
    if (seesAll) await accounts.countUsage(this.signal);
    for (;;) {
      const users = (await access.users(this.signal)).users.filter(
        ({ uid }) => uid !== 0 && uid !== nobody.uid && (seesAll || uid === me?.uid),
      );
      const size = (bytes: number | undefined): string => (bytes === undefined ? '-' : formatSize(bytes, 'binary'));
      if (!seesAll || users.every(({ usedBytes }) => usedBytes !== undefined))
        return this.table('user', users, ['NAME', 'USED', 'QUOTA', 'DISPLAY NAME'], (user) => [
          user.name,
          size(user.usedBytes),
          size(user.quotaBytes),
          user.displayName ?? '',
        ]);
      await this.session.sleep(200, this.signal);
      await accounts.countUsage(this.signal);
    }
  }

  async #reset(name: string): Promise<void> {
    await (await this.access()).changeUser({ kind: 'reset', name }, this.signal);
    await this.reportSuccess(
      { type: 'user', name },
      `${name} has no password, no second factor and no OpenID connection now. To let them log in: invite user ${name}`,
    );
  }

  async #remove(name: string): Promise<number> {
    const { files, transferTo } = this;
    let disposal: FileDisposal | undefined;
    if (transferTo === undefined && (files === 'keep' || files === 'trash')) disposal = { kind: files };
    if (transferTo !== undefined && files === undefined) disposal = { kind: 'transfer', to: mustName(transferTo) };
    if (disposal === undefined)
      throw new UsageProblem('user remove requires one of --files keep, --files trash and --transfer-to USER');
    if (!(await this.isConfirmed(`Remove ${name}, with all of their keys and links?`, this.yes)))
      return exitStatus.failed;
    const outcome = await removeUserAndFiles(
      await this.#admitted(),
      { name, disposal },
      { signal: this.signal, operationId: this.run.operationId },
    );
    if (!this.json && outcome.warning !== undefined) await this.warn(outcome.warning);
    if (!this.json && outcome.note !== undefined) await this.note(this.safe(outcome.note));
    await this.reportSuccess({ type: 'user-removed', name, ...outcome }, `Removed ${name}`);
    return exitStatus.ok;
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

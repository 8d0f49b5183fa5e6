// login, logout and whoami: manage the local user's saved key for a cluster.

import { OffshoreError } from '../../../base/errors.ts';
import { type Credential, invitationString, keyString, secretString } from '../../../model/access-strings.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { leaveFirstKey } from '../../cluster/first-key.ts';
import { keyVariables } from '../../options/variable-names.ts';
import { AccessCommand } from './access-command.ts';
import { reachOf } from './key.ts';

export class Login extends AccessCommand {
  static override readonly names = ['login'];
  static readonly help = {
    category: 'Access',
    description: 'Get into a closed cluster from this machine',
    details: `Takes an invitation from root, and makes a key that is named after this machine. Also takes a key of \`key add\`.
Without an operand it reads the string from the terminal or a pipe, so that other users do not see it in ps.
Root gets back in with the cluster's secret, or with --data on a tracker's machine.`,
    examples: [
      ['with an invitation', 'login'],
      ['as root, beside a tracker', 'login --data /var/lib/offshore/tracker'],
    ],
  } as const;

  data = Option.String('--data', {
    description: 'The data folder of a tracker: log in as root with the secret that is there',
  });
  name = Option.String('--name', { description: 'Name of the new key (the host name)' });

  async execute(): Promise<number> {
    // A string that a mail program wrapped arrives as several words.
    const given = this.words.length === 0 ? undefined : this.words.map((word) => this.literal(word)).join(' ');
    if (given !== undefined && this.data !== undefined)
      throw new UsageProblem('login takes one invitation or key, or --data');
    if (given !== undefined && secretString.parse(given) !== undefined)
      throw new UsageProblem('the secret is no operand, because ps shows those. Run login alone, and paste it');
    const { logins } = this.session.deps;
    const credential = await (this.data === undefined
      ? this.#credentialOf(given ?? (await this.readSecret('the invitation')))
      : this.#fromFolder(this.data));
    const user = await logins.check(credential, this.signal);
    const file = await logins.keep(credential);
    await this.#useTrackers(credential.trackers);
    await leaveFirstKey(this.session, this.signal);
    await this.done(
      { type: 'login', user, trackers: credential.trackers, file },
      `You are ${user}. The key is in ${file}`,
    );
    const overriding = keyVariables.find((name) => (this.session.options.env[name] ?? '') !== '');
    if (overriding !== undefined) await this.warn(`${overriding} is set, so commands use that key, not this login`);
    return exitStatus.ok;
  }

  async #credentialOf(text: string): Promise<Credential> {
    const { logins } = this.session.deps;
    const invitation = invitationString.parse(text);
    if (invitation?.role === 'user') return logins.accept(invitation, this.name ?? logins.machine, this.signal);
    if (invitation !== undefined)
      throw new UsageProblem(
        `this invitation is for the ${invitation.role} ${invitation.name}. Start it with: offshore join`,
      );
    const key = keyString.parse(text);
    if (key !== undefined) return key;
    // The secret's number is unknown here. The key that replaces root's first key gets the correct number.
    const secret = await logins.openSecret(text, 0);
    if (secret === undefined)
      throw new OffshoreError(
        'bad-option',
        { hint: 'An invitation begins with OFSJ1., a key with OFSK1. Check that you copied all of it.' },
        { message: 'The input must contain exactly one complete invitation or key' },
      );
    return { ...secret.firstKey, authority: secret.authority, trackers: await this.session.trackers() };
  }

  async #fromFolder(typed: string): Promise<Credential> {
    const key = await this.session.deps.logins.firstKeyIn(this.localPath(this.literal(typed)));
    if (key === undefined)
      throw new OffshoreError('not-found', {}, { message: `There is no secret in ${typed}/secrets` });
    return { ...key, trackers: await this.session.trackers() };
  }

  /**
   * Saves the trackers, so that the next command finds the cluster without --tracker. A profile that names another
   * cluster is left unchanged.
   */
  async #useTrackers(trackers: readonly string[]): Promise<void> {
    const { configuration } = this.session.options;
    const known = await this.session.trackers();
    await this.session.useTrackers(trackers);
    if (known.some((url) => trackers.includes(url)) && configuration.options.has('tracker')) return;
    if (configuration.options.has('tracker'))
      await this.note(`Your profile names another cluster. For this one: --tracker ${trackers.join(',')}`);
    else await configuration.change('tracker', trackers.join(','));
  }
}

export class Logout extends AccessCommand {
  static override readonly names = ['logout'];
  static readonly help = {
    category: 'Access',
    description: 'Forget the key that this machine keeps for the cluster',
    details: 'The key itself stays valid. To end it as well, first run: key remove ID',
  } as const;

  async execute(): Promise<number> {
    if (this.words.length > 0) throw new UsageProblem('logout takes no operand');
    const wasKept = await this.session.deps.logins.forget(await this.session.trackers());
    await this.session.close();
    await this.done(
      { type: 'logout', wasKept },
      wasKept ? 'This machine has no key for the cluster any more' : 'This machine kept no key for the cluster',
    );
    return exitStatus.ok;
  }
}

export class Whoami extends AccessCommand {
  static override readonly names = ['whoami'];
  static readonly help = {
    category: 'Access',
    description: 'Show as which user the cluster knows you',
    details: 'With -v also your groups, your key, and what it may do.',
  } as const;

  async execute(): Promise<number> {
    if (this.words.length > 0) throw new UsageProblem('whoami takes no operand');
    const access = await this.access();
    const me = await access.me(this.signal);
    // A closed cluster rejects this request with an error that says that a key is missing.
    if (me === undefined) await (await this.remote()).stat('/', 'never', this.signal);
    if (this.json) await this.jsonLine({ type: 'user', ...(me ?? { name: 'anyone' }) });
    else await this.line(me?.name ?? 'anyone');
    if (this.json || me === undefined || this.verbose === 0) return exitStatus.ok;
    const { groups } = await access.users(this.signal);
    await this.line(
      `uid ${me.uid}, groups ${groups
        .filter(({ gid }) => me.groups.includes(gid))
        .map(({ name }) => name)
        .join(', ')}`,
    );
    await this.line(this.safe(`key ${me.key}: ${reachOf({ use: 'files', scopes: me.scopes })}`));
    return exitStatus.ok;
  }
}

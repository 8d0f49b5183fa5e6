// login, logout and whoami: manage the local user's saved key for a cluster.

import { anySignal } from '../../../async/abort.ts';
import { sleep } from '../../../async/sleep.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { tunnelLimits as limits } from '../../../base/limits/tunnels.ts';
import {
  type Credential,
  hasAccessString,
  invitationString,
  keyString,
  secretString,
} from '../../../model/access-strings.ts';
import { parseGatewayUrl } from '../../../protocol/tunnel.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';
import { keyVariables } from '../../options/variable-names.ts';
import { readPasted } from '../../text/pasted-text.ts';
import { AccessCommand } from './access-command.ts';
import { rightsText } from './key.ts';

export class Login extends AccessCommand {
  static override readonly names = ['login'];
  static readonly help = {
    category: 'Access',
    description: 'Log in to a closed cluster from this machine',
    details: `With the URL of the console, opens it in a browser for your approval. Commands then work from any network, through that address.
Over SSH, or if no browser opens, open the printed link elsewhere and paste the invitation that it shows.
With an invitation, exchanges it for a key named after this machine, and saves the key. A key from \`key add\` is also accepted.
Without an argument, reads the invitation from the terminal or a pipe, so that it does not appear in ps.
To log in as root, paste the cluster secret, or use --data on a machine that runs a tracker.`,
    examples: [
      ['log in through the browser', 'login https://files.example.org'],
      ['prompt for an invitation', 'login'],
      ["log in as root on a tracker's machine", 'login --data /var/lib/offshore/tracker'],
    ],
  } as const;

  override words = Option.Rest({ name: '[URL | INVITATION]' });
  data = Option.String('--data', {
    description: 'Log in as root with the secret in this tracker data directory',
  });
  name = Option.String('--name', { description: 'Name of the new key (default: the host name)' });

  async execute(): Promise<number> {
    // A string that a mail program wrapped arrives as several words.
    const argument = this.words.length === 0 ? undefined : this.words.map((word) => this.literal(word)).join(' ');
    if (argument !== undefined && this.data !== undefined)
      throw new UsageProblem('--data cannot be combined with a URL, an invitation or a key');
    if (argument !== undefined && secretString.parse(argument) !== undefined)
      throw new UsageProblem(
        'the secret cannot be passed as an argument, because ps would show it. Run login and paste it',
      );
    if (argument !== undefined && /^https?:/i.test(argument) && !hasAccessString(argument))
      return this.#throughBrowser(argument);
    return this.#logIn(
      await (this.data === undefined
        ? this.#credentialOf(argument ?? (await this.readSecret('the invitation')))
        : this.#fromDataDirectory(this.data)),
    );
  }

  async #throughBrowser(typed: string): Promise<number> {
    const { logins, clock } = this.session.deps;
    const gateway = parseGatewayUrl(typed);
    if (gateway === undefined) throw new UsageProblem('the URL must have the form https://files.example.org');
    const browser = await logins.askBrowser({ gateway, name: this.name ?? logins.machine }, this.signal);
    const waiting = new AbortController();
    let outcome = 'The login failed. The terminal shows why.';
    try {
      if (browser.problem !== undefined)
        await this.warn(`${browser.problem}. Until then, this login works only on the cluster's network`);
      // The link is needed even with --quiet and --json.
      await this.run.stderr.write(`Approve this login in a browser:\n\n  ${browser.url}\n\n`);
      await this.run.stderr.flush();
      const signal = anySignal([this.signal, waiting.signal]);
      const pasted = readPasted(this.answers, 'If the page shows an invitation, paste it here: ', signal);
      const expired = sleep(limits.browserLoginMs, clock, signal).then(() => {
        throw new OffshoreError('timeout', {}, { message: 'The login was not approved in time. Run it again' });
      });
      // A script's input may be empty, and a person may press Enter.
      const text = await Promise.race([
        pasted.then((each) => each || (browser.invitation ?? '')),
        browser.invitation ?? expired,
        expired,
      ]);
      waiting.abort();
      await pasted.catch(() => undefined);
      const status = await this.#logIn(await this.#credentialOf(text, gateway), gateway);
      outcome = 'You are logged in. You can close this tab.';
      return status;
    } finally {
      waiting.abort();
      await browser.end(outcome);
    }
  }

  async #logIn(credential: Credential, gateway?: string): Promise<number> {
    const { user, file } = await this.session.deps.logins.logIn(credential, this.signal, gateway);
    await this.#useTrackers(credential.trackers);
    await replaceFirstKey(this.session, this.signal, this.name);
    await this.reportSuccess(
      { type: 'login', user, trackers: credential.trackers, file },
      `Logged in as ${user}. The key is saved in ${file}`,
    );
    const overriding = keyVariables.find((name) => (this.session.options.env[name] ?? '') !== '');
    if (overriding !== undefined) await this.warn(`${overriding} is set, so commands use that key, not this login`);
    return exitStatus.ok;
  }

  async #credentialOf(text: string, gateway?: string): Promise<Credential> {
    const { logins } = this.session.deps;
    const invitation = invitationString.parse(text);
    if (invitation?.role === 'user')
      return logins.accept(invitation, this.name ?? logins.machine, this.signal, gateway);
    if (invitation !== undefined)
      throw new UsageProblem(
        `this invitation is for the ${invitation.role} ${invitation.name}. Start it with: offshore join`,
      );
    const key = keyString.parse(text);
    if (key !== undefined && this.name !== undefined)
      await this.warn('--name was ignored: this key already has a name');
    if (key !== undefined) return key;
    // The secret's number is unknown here. The key that replaces root's first key gets the correct number.
    const secret = await logins.deriveFromSecret(text, 0);
    if (secret === undefined)
      throw new OffshoreError(
        'bad-option',
        { hint: 'An invitation begins with OFSJ1., a key with OFSK1. Check that you copied all of it.' },
        { message: 'The input must contain exactly one complete invitation or key' },
      );
    return { ...secret.firstKey, authority: secret.authority, trackers: await this.session.trackers() };
  }

  async #fromDataDirectory(typed: string): Promise<Credential> {
    const key = await this.session.deps.logins.readFirstKey(this.localPath(this.literal(typed)));
    if (key === undefined) throw new OffshoreError('not-found', {}, { message: `No secret found in ${typed}/secrets` });
    return { ...key, trackers: await this.session.trackers() };
  }

  /**
   * Saves the trackers, so that the next command finds the cluster without --tracker. A profile that names another
   * cluster is left unchanged.
   */
  async #useTrackers(trackers: readonly string[]): Promise<void> {
    const { configuration } = this.session.options;
    const currentTrackers = await this.session.trackers();
    await this.session.useTrackers(trackers);
    if (currentTrackers.some((url) => trackers.includes(url)) && configuration.options.has('tracker')) return;
    if (configuration.options.has('tracker'))
      await this.note(`Your profile points to another cluster. To use this one, add: --tracker ${trackers.join(',')}`);
    else await configuration.change('tracker', trackers.join(','));
  }
}

export class Logout extends AccessCommand {
  static override readonly names = ['logout'];
  static readonly help = {
    category: 'Access',
    description: 'Remove the saved key for the cluster from this machine',
    details: 'The key itself remains valid. To revoke it, run `key remove ID` before you log out.',
  } as const;

  override words = Option.Rest({ name: '' });

  async execute(): Promise<number> {
    if (this.words.length > 0) throw new UsageProblem('logout takes no arguments');
    const wasKept = await this.session.deps.logins.remove(await this.session.trackers());
    await this.session.close();
    await this.reportSuccess(
      { type: 'logout', wasKept },
      wasKept ? 'Logged out: the key was removed from this machine' : 'Not logged in to this cluster',
    );
    return exitStatus.ok;
  }
}

export class Whoami extends AccessCommand {
  static override readonly names = ['whoami'];
  static readonly help = {
    category: 'Access',
    description: 'Print your user name in the cluster',
    details: 'With -v, also prints your uid, your groups, and the ID and rights of your key.',
  } as const;

  override words = Option.Rest({ name: '' });

  async execute(): Promise<number> {
    if (this.words.length > 0) throw new UsageProblem('whoami takes no arguments');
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
    await this.line(this.safe(`key ${me.key}: ${rightsText({ use: 'files', scopes: me.scopes })}`));
    return exitStatus.ok;
  }
}

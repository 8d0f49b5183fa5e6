// secure: closes a cluster that was created open, or reopens it. Without a subcommand it prints the next step.

import type { AccessAnswer } from '../../../protocol/access-api.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus } from '../../failure.ts';
import { retentionText } from '../../reports/retention-text.ts';
import { AccessCommand } from './access-command.ts';

export class Secure extends AccessCommand {
  static override readonly names = ['secure'];
  static readonly help = {
    category: 'Access',
    description: 'Turn authentication on or off for the cluster',
    details: `secure [status]  show whether the cluster is closed, or the next step towards closing it
secure on        close the cluster: require keys, and revoke all existing links
secure off       open the cluster: give full access to any machine that can connect
Every node must have a key before the cluster can be closed. No downtime is required. See docs/security.md for the procedure.`,
    examples: [['show the next step', 'secure']],
  } as const;

  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'status', run: () => this.#status() },
      { form: 'on', run: () => this.#close() },
      { form: 'off', run: () => this.#open() },
    ]);
  }

  async #status(): Promise<void> {
    const accessState = await (await this.access()).survey(this.signal);
    if (this.json) return this.jsonLine({ type: 'access', ...accessState });
    for (const line of nextSteps(accessState)) await this.line(this.safe(line));
  }

  async #close(): Promise<number> {
    const remote = await this.remote();
    const accessState = await remote.access.survey(this.signal);
    const isReady = accessState.access === 'open' && accessState.nodes.every(({ identity }) => identity === 'listed');
    if (isReady) {
      // Any machine could add nodes and rules while the cluster was open, so show them for review.
      const { users } = await remote.access.users(this.signal);
      const { usual: defaultRetention, rules } = await remote.retentions(undefined, this.signal);
      await this.note(`Nodes: ${accessState.nodes.map(({ role, name }) => `${role} ${name}`).join(', ')}`);
      await this.note(`Users: ${users.map(({ name }) => name).join(', ')}`);
      await this.note(
        `History retention: ${[retentionText(defaultRetention), ...rules.map(({ path, retention }) => `${path}: ${retentionText(retention)}`)].join('; ')}`,
      );
      await this.note(
        `Machines that changed files without a key in the last hour: ${accessState.keylessClients}. These machines, and gateways without a key, will lose access.`,
      );
      await this.note(
        'Most files belong to root with mode 644: all users can read them, but only root can write. To change the owner: chown -R USER PATH',
      );
      if (!(await this.isConfirmed('Close the cluster? All links will be revoked.', this.yes)))
        return exitStatus.failed;
    }
    await remote.access.setAccess('closed', this.signal);
    await this.reportSuccess({ type: 'access', access: 'closed' }, 'The cluster is closed: authentication is required');
    return exitStatus.ok;
  }

  async #open(): Promise<number> {
    if (
      !(await this.isConfirmed(
        'Open the cluster? Any machine that can connect will be able to read, change and delete everything.',
        this.yes,
      ))
    )
      return exitStatus.failed;
    await (await this.access()).setAccess('open', this.signal);
    await this.reportSuccess({ type: 'access', access: 'open' }, 'The cluster is open');
    return exitStatus.ok;
  }
}

function nextSteps({ access, secret, nodes }: AccessAnswer): readonly string[] {
  if (access === 'closed') return ['closed: authentication is required'];
  const openWarning = 'OPEN: any machine that can reach these addresses has full access.';
  const keyless = (role: string): string =>
    nodes
      .filter((node) => node.role === role && node.identity === 'keyless')
      .map(({ name }) => name)
      .join(', ');
  if (keyless('tracker') !== '') {
    const first = nodes.some(({ role, identity }) => role === 'tracker' && identity !== 'keyless')
      ? []
      : ['Generate a secret and keep a copy: offshore secret make'];
    return [
      openWarning,
      ...first,
      'Write the secret to these files, and restart the trackers one at a time:',
      ...nodes
        .filter(({ role, identity }) => role === 'tracker' && identity === 'keyless')
        .map(({ name, secretFile }) => `  ${name}: ${secretFile ?? inDataDirectory('tracker', 'secrets/1')}`),
    ];
  }
  if (secret === undefined)
    return [
      openWarning,
      'All trackers have a secret, and the leader is comparing them. If this message persists, the secrets differ or a tracker runs an older version.',
    ];
  const login = 'Log in as root if you have not already: offshore login (paste the secret).';
  if (keyless('seeder') === '')
    return [openWarning, login, 'Invite the gateways, and add users: offshore user add NAME. Then: offshore secure on'];
  return [
    openWarning,
    login,
    `Restart ${keyless('seeder')}, each with the output of "offshore invite seeder NAME" in ${inDataDirectory('seeder', 'invitation')}`,
  ];
}

function inDataDirectory(role: string, file: string): string {
  return `DATA/${file}, or DATA/${role}/${file} if its process has several roles (DATA is its --data)`;
}

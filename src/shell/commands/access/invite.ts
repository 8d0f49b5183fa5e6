// invite and node: manage invitations for nodes and users, and list and revoke the keys of nodes.

import { limits } from '../../../base/limits.ts';
import { nodeRoles } from '../../../model/access.ts';
import { type InviteeRole, inviteeRoles } from '../../../model/access-strings.ts';
import { secondMachineText } from '../../../model/machine-name.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';
import { AccessCommand } from './access-command.ts';

export class Invite extends AccessCommand {
  static override readonly names = ['invite'];
  static readonly help = {
    category: 'Access',
    description: 'Create, list and revoke invitations for nodes and users',
    details: `invite machine NAME  invite a whole machine, which runs \`offshore serve --join\`; valid for one hour, and listed as its gateway
invite ROLE NAME     invite a seeder, tracker, gateway or s3 node; valid for one hour
invite user NAME     let an existing user log in on another machine; valid for one day
invite [ls]          list pending invitations
invite remove NAME   revoke the invitations for NAME
An invitation can be used once. To accept it, run \`offshore join\` on the new node, or \`offshore service add\` to install the node as a systemd service. Users run \`offshore login\`. Only root can manage invitations.`,
    examples: [
      ['invite a new seeder', 'invite seeder attic'],
      ['allow a day to join', 'invite gateway www --for 1d'],
    ],
  } as const;

  validFor = Option.String('--for', {
    description: 'machine, seeder, tracker, gateway, s3, user: how long the invitation is valid, such as 1d',
  });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      ...([...inviteeRoles, 'machine'] as const).map((role) => ({
        form: `${role} NAME`,
        run: (name: string) => this.#invite(role, mustNodeName(name)),
      })),
      { form: 'remove NAME', run: (name) => this.#revoke(mustNodeName(name)) },
    ]);
  }

  async #list(): Promise<void> {
    const pending = await (await this.access()).invitations(this.signal);
    await this.table('invitation', pending, ['ROLE', 'NAME', 'EXPIRES'], ({ role, name, endsMs }) => [
      role,
      name,
      this.timeText(endsMs),
    ]);
  }

  async #invite(role: InviteeRole | 'machine', name: string): Promise<void> {
    const defaultMs = role === 'user' ? limits.userInvitationMsDefault : limits.nodeInvitationMsDefault;
    const lastsMs =
      this.validFor === undefined ? defaultMs : this.mustDuration('--for', this.validFor, limits.invitationMsMax);
    const { access, accounts } = await this.remote();
    const { invitation, endsMs } = await (role === 'machine'
      ? accounts.inviteMachine({ name, lastsMs }, this.signal)
      : access.invite({ role, name, lastsMs }, this.signal));
    if (this.json) return this.jsonLine({ type: 'invitation', role, name, invitation, endsMs });
    await this.line(invitation);
    await this.note(
      `This invitation can be used once and expires at ${this.timeText(endsMs)}. On the other machine, run: offshore ${role === 'user' ? 'login' : role === 'machine' ? 'serve --join DIRECTORY' : 'join'}`,
    );
    const trackers = role === 'machine' ? (await (await this.remote()).status(this.signal)).trackers : [];
    if (trackers.length === 1 && trackers[0]?.name !== name)
      await this.note(secondMachineText(trackers[0]?.name ?? ''));
  }

  async #revoke(name: string): Promise<void> {
    await (await this.access()).withdraw(name, this.signal);
    await this.reportSuccess({ type: 'invitation-removed', name }, `Revoked all pending invitations for ${name}`);
  }
}

export class Node extends AccessCommand {
  static override readonly names = ['node', 'nodes'];
  static readonly help = {
    category: 'Access',
    description: 'List and revoke node keys',
    details: `node [ls]         list the nodes that have a valid key
node remove NAME  revoke the key of a gateway, a stolen seeder or a node that was never used
\`seeder remove\`, \`seeder replace\`, \`tracker remove\` and \`tracker replace\` revoke keys automatically. A failed disk still contains its node's key, so remove the node before you dispose of the disk.`,
    examples: [['revoke the key of a retired gateway', 'node remove www']],
  } as const;

  role = Option.String('--role', { description: 'remove: select the node with this role if several share the name' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'remove NAME', run: (name) => this.#remove(mustNodeName(name)) },
    ]);
  }

  async #list(): Promise<void> {
    const nodes = (await (await this.access()).nodes(this.signal)).filter(({ state }) => state !== 'removed');
    const rows = nodes
      .map(({ role, name, key, url }) => ({ role, name, key, url }))
      .sort(
        (left, right) =>
          nodeRoles.indexOf(left.role) - nodeRoles.indexOf(right.role) || left.name.localeCompare(right.name),
      );
    await this.table('node', rows, ['ROLE', 'NAME', 'KEY', 'URL'], ({ role, name, key, url }) => [
      role,
      name,
      key.slice(0, 12),
      url,
    ]);
  }

  async #remove(name: string): Promise<number> {
    const role = nodeRoles.find((each) => each === this.role);
    if (this.role !== undefined && role === undefined)
      throw new UsageProblem(`--role must be one of ${nodeRoles.join(', ')}`);
    if (!(await this.isConfirmed(`Revoke the key of ${name}? It will need a new invitation to rejoin.`, this.yes)))
      return exitStatus.failed;
    await replaceFirstKey(this.session, this.signal);
    await (await this.access()).removeNode({ name, ...(role === undefined ? {} : { role }) }, this.signal);
    await this.reportSuccess({ type: 'node-removed', name }, `Revoked the key of ${name}`);
    return exitStatus.ok;
  }
}

function mustNodeName(name: string): string {
  if (!/^[a-z0-9][a-z0-9._-]{0,62}$/.test(name))
    throw new UsageProblem(
      'the name must have 1 to 63 characters (a-z, 0-9, ".", "_", "-") and begin with a letter or digit',
    );
  return name;
}

// invite and node: manage invitations for machines and people, and list and revoke the keys of nodes.

import { limits } from '../../../base/limits.ts';
import { nodeRoles } from '../../../model/access.ts';
import { type GuestRole, guestRoles } from '../../../model/access-strings.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { leaveFirstKey } from '../../cluster/first-key.ts';
import { AccessCommand } from './access-command.ts';

export class Invite extends AccessCommand {
  static override readonly names = ['invite'];
  static readonly help = {
    category: 'Access',
    description: 'Let a machine or a person in',
    details: `invite seeder NAME   prints an invitation that works once, for an hour; also for a tracker, a gateway or s3
invite user NAME     the same for a further machine of a user, for a day
invite [ls]          lists the invitations that are open
invite remove NAME   ends those for a name
On the new machine: offshore join, or for a service of systemd: offshore service add. A person runs: offshore login. Invitations are root's.`,
    examples: [
      ['a new disk', 'invite seeder attic'],
      ['for tomorrow', 'invite gateway www --for 1d'],
    ],
  } as const;

  lasts = Option.String('--for', { description: 'How long the invitation works, such as 1d' });

  execute(): Promise<number> {
    return this.runVerb([
      { form: 'ls', run: () => this.#list() },
      ...guestRoles.map((role) => ({
        form: `${role} NAME`,
        run: (name: string) => this.#invite(role, mustNodeName(name)),
      })),
      { form: 'remove NAME', run: (name) => this.#withdraw(mustNodeName(name)) },
    ]);
  }

  async #list(): Promise<void> {
    const open = await (await this.access()).invitations(this.signal);
    await this.table('invitation', open, ['ROLE', 'NAME', 'ENDS'], ({ role, name, endsMs }) => [
      role,
      name,
      this.timeText(endsMs),
    ]);
  }

  async #invite(role: GuestRole, name: string): Promise<void> {
    const usual = role === 'user' ? limits.userInvitationMsDefault : limits.nodeInvitationMsDefault;
    const lastsMs = this.lasts === undefined ? usual : this.mustTime('--for', this.lasts, limits.invitationMsMax);
    const { invitation, endsMs } = await (await this.access()).invite({ role, name, lastsMs }, this.signal);
    if (this.json) return this.jsonLine({ type: 'invitation', role, name, invitation, endsMs });
    await this.line(invitation);
    await this.note(
      `It works once, until ${this.timeText(endsMs)}. On the other machine: offshore ${role === 'user' ? 'login' : 'join'}`,
    );
  }

  async #withdraw(name: string): Promise<void> {
    await (await this.access()).withdraw(name, this.signal);
    await this.done({ type: 'invitation-removed', name }, `No invitation for ${name} is open`);
  }
}

export class Node extends AccessCommand {
  static override readonly names = ['node', 'nodes'];
  static readonly help = {
    category: 'Access',
    description: 'List the keys of nodes, and end one',
    details: `node [ls]          lists the nodes whose keys the cluster takes
node remove NAME   ends the key of a gateway, of a stolen seeder, or of a node that never took part
\`seeder remove\`, \`seeder replace\`, \`tracker remove\` and \`tracker replace\` end keys by themselves. A dead disk still has its node's key: remove the node before you throw the disk away.`,
    examples: [['a gateway that is gone', 'node remove www']],
  } as const;

  role = Option.String('--role', { description: 'remove: only the node of this role, where several have the name' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask; scripts need it' });

  execute(): Promise<number> {
    return this.runVerb([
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
      throw new UsageProblem(`--role is one of ${nodeRoles.join(', ')}`);
    if (!(await this.isAgreed(`End the key of ${name}? Only a new invitation lets it in again.`, this.yes)))
      return exitStatus.failed;
    await leaveFirstKey(this.session, this.signal);
    await (await this.access()).removeNode({ name, ...(role === undefined ? {} : { role }) }, this.signal);
    await this.done({ type: 'node-removed', name }, `The key of ${name} has ended`);
    return exitStatus.ok;
  }
}

function mustNodeName(name: string): string {
  if (!/^[a-z0-9][a-z0-9._-]{0,62}$/.test(name))
    throw new UsageProblem('a name is 1 to 63 of a-z, 0-9, ".", "_" and "-", and begins with a letter or digit');
  return name;
}

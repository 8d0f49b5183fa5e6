// From an invitation to the options of a node, for a machine that has nothing but the program and that string.
// The invitation comes from the environment or standard input, never from an option: `ps` shows those.

import { createSocket } from 'node:dgram';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { OffshoreError } from '../../base/errors.ts';
import { readRoleOptions, type ProcessOptions } from '../../config/core/role-options.ts';
import type { NodeRole } from '../../model/access.ts';
import { holdsSecret, type Invitation, invitationString } from '../../model/access-strings.ts';
import { parseNodeUrl } from '../../platform/http-send.ts';
import { isPortFree } from '../local-cluster/node-process.ts';

export interface NewNode {
  readonly invitation: Invitation;
  readonly data: string;
  /** After the program's name. They hold no secret, and start the node on any later day. */
  readonly words: readonly string[];
  readonly options: ProcessOptions;
}

const usualPorts: Readonly<Record<NodeRole, number>> = { tracker: 7000, seeder: 7101, gateway: 7200, s3: 7100 };
const portsTried = 64;

/** `given`: options of the role, which win over what is worked out here. Throws `bad-option`. */
export async function planNewNode(given: readonly string[]): Promise<NewNode> {
  if (given.some(holdsSecret))
    throw refusal('The invitation is no operand, because ps shows those', 'Run the command without it, and paste it.');
  const invitation = invitationString.parse(await readInvitation());
  if (invitation === undefined)
    throw refusal('This is no invitation', 'It begins with OFSJ1. Check that you copied all of it.');
  const { role, name, trackers } = invitation;
  if (role === 'user') throw refusal(`This invitation is for the user ${name}`, 'Give it to: offshore login');
  const has = (option: string): boolean =>
    given.some((word) => word === `--${option}` || word.startsWith(`--${option}=`));
  const folder = process.getuid?.() === 0 ? `/var/lib/offshore/${name}` : `${homedir()}/.local/share/offshore/${name}`;
  const words = [
    `--role=${role}`,
    `--id=${name}`,
    ...(role === 'tracker'
      ? [`--peers=${trackers.map((each) => `${each.name}=${each.url}`).join(',')}`, '--join']
      : [`--trackers=${trackers.map(({ url }) => url).join(',')}`]),
    ...(has('data') ? [] : [`--data=${folder}`]),
    ...(has('listen') ? [] : [`--listen=${await freeAddress(trackers[0]?.url ?? '', usualPorts[role])}`]),
    ...given.map((word, at) =>
      word.startsWith('--data=')
        ? `--data=${resolve(word.slice('--data='.length))}`
        : given[at - 1] === '--data'
          ? resolve(word)
          : word,
    ),
  ];
  const read = readRoleOptions(words, {});
  if (!read.ok)
    throw refusal(
      read.problems.map(({ option, problem }) => `${option} ${problem}`).join('; '),
      `See: offshore --role=${role} --help`,
    );
  return { invitation, data: read.value.roles[0]?.options.data ?? folder, words, options: read.value };
}

async function readInvitation(): Promise<string> {
  const given = process.env['OFFSHORE_INVITE'] ?? '';
  if (given !== '') return given;
  if (process.stdin.isTTY) process.stderr.write('Paste the invitation: ');
  for await (const line of createInterface({ input: process.stdin })) if (line.trim() !== '') return line;
  return '';
}

/** The address by which this machine reaches the tracker is one by which the cluster reaches it. Connecting a datagram socket sends nothing. */
async function freeAddress(trackerUrl: string, firstPort: number): Promise<string> {
  const tracker = parseNodeUrl(trackerUrl);
  const socket = createSocket(tracker?.host.includes(':') === true ? 'udp6' : 'udp4');
  const host = await new Promise<string>((found, failed) => {
    const fail = (): void =>
      failed(
        refusal(
          `This machine has no way to ${trackerUrl}`,
          'Check the network, or say where the node listens: --listen=ADDRESS:PORT',
        ),
      );
    socket
      .once('error', fail)
      .connect(tracker?.port ?? 1, tracker?.host, (error?: Error) =>
        error === undefined ? found(socket.address().address) : fail(),
      );
  }).finally(() => socket.close());
  let port = firstPort;
  while (port < firstPort + portsTried && !(await isPortFree(port, host))) port += 1;
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

function refusal(message: string, hint: string): OffshoreError {
  return new OffshoreError('bad-option', { hint }, { message });
}

// Derives a node's options from an invitation, for a machine that has only the program and that string. The invitation
// is read from the environment or standard input, never from an option, because `ps` shows options.

import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { OffshoreError } from '../../base/errors.ts';
import { envName } from '../../config/core/option-table.ts';
import type { Env } from '../../config/core/parse.ts';
import { knownFlags, readRoleOptions, type ProcessOptions } from '../../config/core/role-options.ts';
import type { NodeRole } from '../../model/access.ts';
import {
  containsSecret,
  type Invitation,
  invitationString,
  machineInvitationString,
} from '../../model/access-strings.ts';
import { parseNodeUrl } from '../../platform/http-send.ts';
import { addressToward } from '../../platform/local-address.ts';
import { StreamSource } from '../../shell/streams/input.ts';
import { openStdin } from '../../shell/streams/prompting-input.ts';
import { readPasted } from '../../shell/text/pasted-text.ts';
import { isPortFree } from '../local-cluster/node-process.ts';

export interface NewNode {
  readonly invitation: Invitation;
  readonly data: string;
  /** The arguments after the program name. They contain no secret, and can start the node again later. */
  readonly words: readonly string[];
  readonly options: ProcessOptions;
}

const defaultPorts: Readonly<Record<NodeRole, number>> = { tracker: 7000, seeder: 7101, gateway: 7200, s3: 7100 };
const portAttemptsMax = 64;

/** `userArguments`: options of the role, which override the derived ones. Throws `bad-option`. */
export async function planNewNode(userArguments: readonly string[]): Promise<NewNode> {
  if (userArguments.some(containsSecret))
    throw usageError(
      'The invitation cannot be passed as an argument, because ps would show it',
      'Run the command without it, and paste it at the prompt.',
    );
  const input = await readInvitation();
  if (machineInvitationString.parse(input) !== undefined)
    throw usageError(
      'This invitation is for a whole machine',
      'Use it with: offshore serve --join DIRECTORY, or: sudo offshore service add --join DIRECTORY',
    );
  const invitation = invitationString.parse(input);
  if (invitation === undefined)
    throw usageError(
      'The input must contain exactly one complete invitation',
      'It begins with OFSJ1. Check that you copied all of it.',
    );
  const { role, name, trackers } = invitation;
  if (role === 'user') throw usageError(`This invitation is for the user ${name}`, 'Use it with: offshore login');
  const has = (option: string): boolean =>
    userArguments.some((word) => word === `--${option}` || word.startsWith(`--${option}=`));
  const defaultDirectory =
    process.getuid?.() === 0 ? `/var/lib/offshore/${name}` : `${homedir()}/.local/share/offshore/${name}`;
  const words = [
    `--role=${role}`,
    `--id=${name}`,
    ...(role === 'tracker'
      ? [`--peers=${trackers.map((each) => `${each.name}=${each.url}`).join(',')}`, '--join']
      : [`--trackers=${trackers.map(({ url }) => url).join(',')}`]),
    ...(has('data') ? [] : [`--data=${defaultDirectory}`]),
    ...(has('listen') ? [] : [`--listen=${await freeAddress(trackers[0]?.url ?? '', defaultPorts[role])}`]),
    ...userArguments.map((word, at) => withAbsolutePath(word, userArguments[at - 1] ?? '')),
  ];
  const parsed = readRoleOptions(words, {});
  if (!parsed.ok)
    throw usageError(
      parsed.problems.map(({ option, problem }) => `${option} ${problem}`).join('; '),
      `See: offshore --role=${role} --help`,
    );
  return { invitation, data: parsed.value.roles[0]?.options.data ?? defaultDirectory, words, options: parsed.value };
}

/** A service runs in another working directory. */
function withAbsolutePath(word: string, previous: string): string {
  const [, flag = previous, value = word] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
  const isPath =
    /^--(?:\w+-)?(?:data|access-log|certificate|certificate-key|mount-point|marker-file|unlock-file)$/.test(flag);
  if (!isPath || value.startsWith('--') || value === '' || (flag === '--mount-point' && value === 'none')) return word;
  return word.slice(0, word.length - value.length) + resolve(value);
}

/**
 * The command that restarts the node uses only options, so environment variables are ignored on the first start too.
 */
export function ignoredVariables({ invitation: { role } }: NewNode, env: Env): readonly string[] {
  if (role === 'user') return [];
  return [...knownFlags([role])]
    .filter((flag) => (env[envName(flag)] ?? '') !== '')
    .map((flag) => `${envName(flag)} is ignored here; use --${flag}`);
}

export async function readInvitation(): Promise<string> {
  const fromEnvironment = process.env['OFFSHORE_INVITE'] ?? '';
  if (fromEnvironment !== '') return fromEnvironment;
  const source = new StreamSource(process.stdin);
  const input = openStdin(process.stdin, { pull: source.pull, write: async (text) => void process.stderr.write(text) });
  return readPasted(input, 'Paste the invitation: ', new AbortController().signal).finally(() => source.close());
}

/** The cluster can reach this machine at the local address that it uses to reach the tracker. */
async function freeAddress(trackerUrl: string, firstPort: number): Promise<string> {
  const host = await addressToward(parseNodeUrl(trackerUrl)?.host ?? '');
  if (host === undefined)
    throw usageError(
      `This machine cannot reach ${trackerUrl}`,
      'Check the network, or set the address with --listen=ADDRESS:PORT',
    );
  let port = firstPort;
  while (port < firstPort + portAttemptsMax && !(await isPortFree(port, host))) port += 1;
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

function usageError(message: string, hint: string): OffshoreError {
  return new OffshoreError('bad-option', { hint }, { message });
}

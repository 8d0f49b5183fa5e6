// `offshore join` runs an invited node in the foreground. `offshore service add` installs and starts it as a systemd
// service.

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import { saveInvitation } from '../access/node-identity.ts';
import { runDaemon } from '../daemon/daemon.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { ignoredVariables, type NewNode, planNewNode } from './new-node.ts';
import { frontendOptionsOf, serviceUser, unitName, unitText } from './service-unit.ts';

/** `argv` begins with `join` or `service`. */
export async function runJoin([command = '', ...argv]: readonly string[]): Promise<number> {
  try {
    if (command === 'join') return await join(await plan(command, argv));
    const [verb, ...options] = argv;
    if (verb !== 'add')
      throw new OffshoreError(
        'bad-option',
        { hint: "Try 'offshore service --help'." },
        { message: 'Usage: offshore service add [OPTION]…' },
      );
    const node = await plan(
      command,
      options.filter((word) => word !== '--dry-run'),
    );
    if (options.includes('--dry-run')) process.stdout.write(unitText(node, ownProgram()));
    else addService(node);
    return 0;
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    const hint = hintOf(error);
    process.stderr.write(`offshore: ${command}: ${error.message}\n${hint === undefined ? '' : `  ${hint}\n`}`);
    return error.row.exit;
  }
}

async function plan(command: string, userArguments: readonly string[]): Promise<NewNode> {
  const node = await planNewNode(userArguments);
  for (const warning of ignoredVariables(node, process.env))
    process.stderr.write(`offshore: ${command}: warning: ${warning}\n`);
  return node;
}

function join({ invitation, data, words, options }: NewNode): Promise<number> {
  saveInvitation(data, invitation);
  process.stderr.write(
    `To start this node again: offshore ${words.map(shellWord).join(' ')}\n${nextStep({ invitation, options })}`,
  );
  return runDaemon(options);
}

function addService(node: NewNode): void {
  if (process.getuid?.() !== 0)
    throw new OffshoreError('permission-denied', { hint: 'Try sudo.' }, { message: 'Adding a service requires root' });
  if (!existsSync('/run/systemd/system'))
    throw new OffshoreError(
      'local-io',
      { hint: 'To run the node without it: offshore join' },
      { message: 'systemd is not running on this machine' },
    );
  const path = `/etc/systemd/system/${unitName(node)}`;
  if (spawnSync('id', [serviceUser]).status !== 0)
    run('useradd', '--system', '--user-group', '--no-create-home', '--shell', '/usr/sbin/nologin', serviceUser);
  const program = ownProgram();
  if (spawnSync('runuser', ['-u', serviceUser, '--', ...program, 'version']).status !== 0) {
    throw new OffshoreError(
      'permission-denied',
      { hint: 'Install it for all users: npm install --global' },
      { message: `The user ${serviceUser} cannot run ${program.join(' ')}` },
    );
  }
  prepareFiles(node);
  saveInvitation(node.data, node.invitation);
  run('chown', `${serviceUser}:${serviceUser}`, '--', node.data, `${node.data}/invitation`);
  writeFileSync(path, unitText(node, program));
  run('systemctl', 'daemon-reload');
  run('systemctl', 'enable', unitName(node));
  run('systemctl', 'restart', unitName(node));
  process.stderr.write(
    `Started ${unitName(node)}. To view its log: journalctl -u ${unitName(node)}\n${nextStep(node)}`,
  );
}

/** The service's user must be able to read the certificate and append to the access log. */
function prepareFiles({ options }: NewNode): void {
  const { certificate, accessLog } = frontendOptionsOf(options);
  for (const path of certificate === undefined ? [] : [certificate.chain, certificate.key]) {
    if (spawnSync('runuser', ['-u', serviceUser, '--', 'test', '-r', path]).status === 0) continue;
    const hint = `Give the user ${serviceUser} read access to the file and its parent directories.`;
    throw new OffshoreError('permission-denied', { hint }, { message: `The user ${serviceUser} cannot read ${path}` });
  }
  if (accessLog === undefined) return;
  const owner = ['-o', serviceUser, '-g', serviceUser];
  if (!existsSync(dirname(accessLog))) run('install', '-d', '-m', '750', ...owner, '--', dirname(accessLog));
  if (!existsSync(accessLog)) run('install', '-m', '640', ...owner, '--', '/dev/null', accessLog);
  if (spawnSync('runuser', ['-u', serviceUser, '--', 'test', '-w', accessLog]).status === 0) return;
  const hint = `Specify a new file, or run: chown ${serviceUser} ${shellWord(accessLog)}`;
  throw new OffshoreError(
    'permission-denied',
    { hint },
    { message: `The user ${serviceUser} cannot write ${accessLog}` },
  );
}

function nextStep({ invitation: { role, name }, options }: Pick<NewNode, 'invitation' | 'options'>): string {
  return role === 'tracker'
    ? `Next, run as the cluster's root user: offshore tracker add ${name} ${options.roles[0]?.options.advertise ?? ''}\n`
    : '';
}

function run(tool: string, ...args: readonly string[]): void {
  const { status, stderr, error } = spawnSync(tool, args, { encoding: 'utf8' });
  if (status !== 0)
    throw new OffshoreError('local-io', {}, { message: `${tool} failed: ${error?.message ?? stderr.trim()}` });
}

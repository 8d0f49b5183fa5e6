// `offshore join` runs an invited node in the foreground. `offshore service add` installs and starts it as a systemd
// service. With directories, it installs `offshore serve` instead.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import { serveTable, trackerTable } from '../../config/core/option-table.ts';
import { splitArguments, switchesOf } from '../../config/core/parse.ts';
import { saveInvitation } from '../access/node-identity.ts';
import { runDaemon } from '../daemon/daemon.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { addServeService, serve } from '../serve/run-serve.ts';
import { standbyCommand } from '../serve/standby/standby-command.ts';
import { ignoredVariables, type NewNode, planNewNode } from './new-node.ts';
import { frontendOptionsOf, serviceOf, serviceText, serviceUser, unitName } from './service-unit.ts';
import { prepareServiceUser, runTool, serviceUserMust, startService } from './systemd.ts';

/** `argv` begins with `join`, `serve`, `service` or `standby`. */
export async function runJoin([command = '', ...argv]: readonly string[]): Promise<number> {
  try {
    if (command === 'join') return await join(await plan(command, argv));
    if (command === 'serve') return await serve(argv);
    if (command === 'standby') return await standbyCommand(argv);
    const [verb, ...options] = argv;
    if (verb !== 'add')
      throw new OffshoreError(
        'bad-option',
        { hint: "Try 'offshore service --help'." },
        { message: 'Usage: offshore service add [OPTION]…' },
      );
    const switches = new Set(['dry-run', ...switchesOf([serveTable, trackerTable])]);
    if (splitArguments(options, switches).words.length > 0) return await addServeService(options);
    const node = await plan(
      command,
      options.filter((word) => word !== '--dry-run'),
    );
    if (options.includes('--dry-run')) process.stdout.write(serviceText(serviceOf(node), ownProgram()));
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
  const { certificate, accessLog } = frontendOptionsOf(node.options);
  prepareServiceUser(certificate);
  if (accessLog !== undefined) prepareAccessLog(accessLog);
  saveInvitation(node.data, node.invitation);
  runTool('chown', `${serviceUser}:${serviceUser}`, '--', node.data, `${node.data}/invitation`);
  startService(serviceOf(node));
  process.stderr.write(
    `Started ${unitName(node)}. To view its log: journalctl -u ${unitName(node)}\n${nextStep(node)}`,
  );
}

function prepareAccessLog(path: string): void {
  const owner = ['-o', serviceUser, '-g', serviceUser];
  if (!existsSync(dirname(path))) runTool('install', '-d', '-m', '750', ...owner, '--', dirname(path));
  if (!existsSync(path)) runTool('install', '-m', '640', ...owner, '--', '/dev/null', path);
  serviceUserMust(['test', '-w', path], {
    action: `write ${path}`,
    hint: `Specify a new file, or run: chown ${serviceUser} ${shellWord(path)}`,
  });
}

function nextStep({ invitation: { role, name }, options }: Pick<NewNode, 'invitation' | 'options'>): string {
  return role === 'tracker'
    ? `Next, run as the cluster's root user: offshore tracker add ${name} ${options.roles[0]?.options.advertise ?? ''}\n`
    : '';
}

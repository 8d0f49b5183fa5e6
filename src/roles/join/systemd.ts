// Installs and starts systemd services, which run as an unprivileged user.

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { sleep } from '../../async/sleep.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { second } from '../../base/limits/measures.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { pathTo } from '../../protocol/routes.ts';
import { sendWithin } from '../../rpc/send-within.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { type Service, serviceText, serviceUser } from './service-unit.ts';

/** Creates the user. Throws unless it can run this program and read the certificate. */
export function prepareServiceUser(certificate: GatewayOptions['certificate']): void {
  if (process.getuid?.() !== 0)
    throw new OffshoreError('permission-denied', { hint: 'Try sudo.' }, { message: 'Adding a service requires root' });
  if (!existsSync('/run/systemd/system'))
    throw new OffshoreError(
      'local-io',
      { hint: 'To run without it: offshore serve, or offshore join' },
      { message: 'systemd is not running on this machine' },
    );
  if (spawnSync('id', [serviceUser]).status !== 0)
    runTool('useradd', '--system', '--user-group', '--no-create-home', '--shell', '/usr/sbin/nologin', serviceUser);
  const program = ownProgram();
  serviceUserMust([...program, 'version'], {
    action: `run ${program.join(' ')}`,
    hint: 'Install it for all users: npm install --global',
  });
  for (const path of certificate === undefined ? [] : [certificate.chain, certificate.key])
    serviceUserMust(['test', '-r', path], {
      action: `read ${path}`,
      hint: `Give the user ${serviceUser} read access to the file and its parent directories.`,
    });
}

export function serviceUserMust(
  command: readonly string[],
  { action, hint }: { readonly action: string; readonly hint: string },
): void {
  if (spawnSync('runuser', ['-u', serviceUser, '--', ...command]).status === 0) return;
  throw new OffshoreError('permission-denied', { hint }, { message: `The user ${serviceUser} cannot ${action}` });
}

export function giveToServiceUser(directory: string): void {
  runTool('chown', '-R', `${serviceUser}:${serviceUser}`, '--', `${directory}/`);
  serviceUserMust(['test', '-w', directory], {
    action: `write to ${directory}`,
    hint: 'Move it out of your home directory, for example to /srv/offshore.',
  });
}

export function startService(service: Service): void {
  writeFileSync(`/etc/systemd/system/${service.name}`, serviceText(service, ownProgram()));
  runTool('systemctl', 'daemon-reload');
  runTool('systemctl', 'enable', service.name);
  runTool('systemctl', 'restart', service.name);
}

/** Stops the service if it is running, and starts it again if `change` fails. */
export async function whileStopped<Result>(name: string, change: () => Promise<Result>): Promise<Result> {
  const wasInstalled = spawnSync('systemctl', ['stop', name]).status === 0;
  try {
    return await change();
  } catch (error) {
    if (wasInstalled) runTool('systemctl', 'start', name);
    throw error;
  }
}

/** `urls`: the base URLs of the service's nodes. */
export async function waitUntilReady(name: string, urls: readonly string[]): Promise<void> {
  const [clock, { signal }] = [nodeClock, new AbortController()];
  const send = httpSend({}, { clock });
  const isReady = (to: string): Promise<boolean> =>
    sendWithin(
      { to, method: 'GET', path: pathTo('readyz'), headers: {}, body: [] },
      second,
      { send, clock },
      signal,
    ).then(
      ({ status }) => status === 200,
      () => false,
    );
  try {
    for (const endMs = clock.monotonicMs() + limits.serviceStartMs; clock.monotonicMs() < endMs; ) {
      if ((await Promise.all(urls.map(isReady))).every(Boolean)) return;
      await sleep(200, clock, signal);
    }
  } finally {
    send.close();
  }
  const hint = `Check that no firewall blocks its ports, and read its log: journalctl -u ${name}`;
  throw new OffshoreError('timeout', { hint }, { message: `${name} is installed, but is not ready yet` });
}

export function runTool(tool: string, ...args: readonly string[]): void {
  const { status, stderr, error } = spawnSync(tool, args, { encoding: 'utf8' });
  if (status !== 0)
    throw new OffshoreError('local-io', {}, { message: `${tool} failed: ${error?.message ?? stderr.trim()}` });
}

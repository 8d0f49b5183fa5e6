// What to do when a role of `serve` fails, in commands for this very machine.

import type { ErrorCodeName } from '../../base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import { type ServeOptions, serveCommand } from './serve-options.ts';

const lostTrackerCodes: readonly ErrorCodeName[] = [
  'wiped-member',
  'log-damaged',
  'state-damaged',
  'disk-key-damaged',
  'disk-key-missing',
  'disk-key-wrong',
  'no-secret',
];

export function rejoinText(name: string, options: ServeOptions): string {
  return `run \`offshore invite machine ${name}\` on a machine that works, and give the invitation to \`${serveCommand(options, '--join')}\` here`;
}

export function rejoinOrRecoverText(name: string, options: ServeOptions): string {
  return `If the cluster works without this machine, ${rejoinText(name, options)}. Otherwise, run \`${serveCommand(options, '--recover')}\`.`;
}

/** Returns the error as it is if its own hint fits. */
export function withMachineAdvice(
  error: unknown,
  { role, name, options }: { readonly role: string; readonly name: string; readonly options: ServeOptions },
): unknown {
  if (!isOffshoreError(error)) return error;
  const { code, details } = error;
  const advised = (hint: string, message = error.message) =>
    new OffshoreError(code, { ...details, hint }, { message, cause: error.cause });
  const rejoin = rejoinText(name, options);
  if (role === 'seeder')
    return code === 'member-removed'
      ? advised('Start without its directory. To use the disk again, delete the directory seeder-N on it first.')
      : error;
  if (code === 'local-io' || code === 'disk-full' || code === 'store-closed')
    return advised('Free some space if the first disk is full, check that it works, and start again.');
  if (code === 'superseded') {
    const disks = `offshore --disks ${options.directories.map(shellWord).join(' ')} shell`;
    return advised(
      `To read files that only this machine has, first run \`${disks}\`. To rejoin with its data, ${rejoin}.`,
      `The cluster was recovered without this machine, and continues on ${String(details['name'])}`,
    );
  }
  if (code === 'rolled-back') {
    const [newer, recover] = [details['newer'], `run \`${serveCommand(options, '--recover')}\``];
    return advised(
      newer === undefined
        ? `To continue from the newer copy of the names, ${recover}.`
        : `To keep the newer changes, stop OFFSHORE on ${String(newer)}, and run \`offshore serve --recover DIRECTORY…\` there. Then start this machine again. To discard them, ${recover} here.`,
      `This machine was put back to an earlier state: ${String(newer ?? details['copy'])} has newer changes`,
    );
  }
  if (code === 'member-removed' || code === 'invitation-refused')
    return advised(`To add this machine again, ${rejoin}.`);
  return role !== 'gateway' && role !== 's3' && lostTrackerCodes.includes(code)
    ? advised(rejoinOrRecoverText(name, options))
    : error;
}

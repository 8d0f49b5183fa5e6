// Parses the arguments of `offshore serve`, which `offshore service add DIRECTORY…` shares.

import { resolve } from 'node:path';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { serveTable } from '../../config/core/option-table.ts';
import { readTable, splitArguments, switchesOf, unknownFlags, type ValuesOf } from '../../config/core/parse.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { containsSecret } from '../../model/access-strings.ts';

export interface ServeOptions extends Omit<ValuesOf<typeof serveTable>, 'certificate' | 'certificate-key'> {
  /** Absolute paths. */
  readonly directories: readonly string[];
  readonly certificate: GatewayOptions['certificate'];
}

/** Only flags are read: the environment variables of the same names configure single roles. Throws `bad-option`. */
export function parseServeOptions(argv: readonly string[]): ServeOptions {
  if (argv.some(containsSecret))
    throw serveError(
      'The invitation cannot be passed as an argument, because ps would show it',
      'Use --join, and paste it at the prompt.',
    );
  const given = splitArguments(argv, switchesOf([serveTable]));
  const table = readTable(serveTable, given, {});
  const problems = [...unknownFlags(given, new Set(Object.keys(serveTable))), ...table.problems];
  if (problems.length > 0) throw serveError(problems.map(({ option, problem }) => `${option} ${problem}`).join('; '));
  const { certificate: chain, 'certificate-key': key, ...values } = table.values as ValuesOf<typeof serveTable>;
  if ((chain === undefined) !== (key === undefined))
    throw serveError('--certificate and --certificate-key must be used together');
  if (given.words.length === 0 || given.words.includes(''))
    throw serveError('A directory for the data is required, such as: offshore serve ~/offshore');
  const directories = given.words.map((directory) => resolve(directory));
  if (directories.length > limits.disksPerMachineMax)
    throw serveError(`A machine cannot have more than ${limits.disksPerMachineMax} directories`);
  const nested = directories.find((inner, at) =>
    directories.some((outer, other) => at !== other && `${inner}/`.startsWith(`${outer}/`)),
  );
  if (nested !== undefined)
    throw serveError(
      `${nested} is given twice, or is inside another of the directories`,
      'Name one directory on each disk.',
    );
  const certificate =
    chain === undefined || key === undefined ? undefined : { chain: resolve(chain), key: resolve(key) };
  const unlockFile = values['unlock-file'] && resolve(values['unlock-file']);
  if (directories.some((directory) => unlockFile?.startsWith(`${directory}/`)))
    throw serveError('--unlock-file cannot be in a data directory', 'Keep it on another device, such as a USB stick.');
  return { ...values, 'unlock-file': unlockFile, directories, certificate };
}

/** The arguments with which a service runs the same machine. */
export function serviceArguments({
  address,
  capacity,
  certificate,
  domain,
  directories,
  ...options
}: ServeOptions): readonly string[] {
  const flags = {
    address,
    capacity,
    domain,
    certificate: certificate?.chain,
    'certificate-key': certificate?.key,
    'unlock-file': options['unlock-file'],
    'base-port': options['base-port'],
    'log-level': options['log-level'],
  };
  return [
    'serve',
    '--unattended',
    ...Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`])),
    ...directories,
  ];
}

export function serveError(message: string, hint = "Try 'offshore serve --help'."): OffshoreError {
  return new OffshoreError('bad-option', { hint }, { message });
}

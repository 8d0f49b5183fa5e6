// Parses the arguments of `offshore serve`, which `offshore service add DIRECTORY…` shares.

import { resolve } from 'node:path';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { shellWord } from '../../base/shell-word.ts';
import { serveTable } from '../../config/core/option-table.ts';
import { readTable, splitArguments, switchesOf, unknownFlags, type ValuesOf } from '../../config/core/parse.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { containsSecret } from '../../model/access-strings.ts';
import { ownAddresses } from '../../platform/local-address.ts';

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
  if (values.recover && values.join) throw serveError('--recover cannot be used with --join');
  if (values['standby-ping'] !== undefined && values.standby === undefined)
    throw serveError('--standby-ping requires --standby');
  if (values['standby-ping']?.includes(':') && !URL.canParse(values['standby-ping']))
    throw serveError('--standby-ping must be a valid URL');
  if (values.yes && !values.recover) throw serveError('--yes requires --recover');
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
    peer: options.peer,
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

/** The command that a person types to start this machine again, with one more option. */
export function serveCommand(options: ServeOptions, option: string): string {
  const { address = '' } = options;
  // A unit keeps the address that the machine had when it was installed.
  const isStale = !address.startsWith('127.') && !ownAddresses().includes(address);
  const defaults = ['--base-port=7000', '--log-level=warn', ...(isStale ? [`--address=${address}`] : [])];
  const words = serviceArguments(options).filter((word, at) => at > 1 && !defaults.includes(word));
  const quoted = words.map((word) =>
    word.replace(/^(--[\w-]+=)?(.*)$/s, (_, name = '', value) => name + shellWord(value)),
  );
  return `${options.unattended ? 'sudo offshore service add' : 'offshore serve'} ${option} ${quoted.join(' ')}`;
}

/** The URLs of `--peer`. The names are not needed, because each tracker shows its key. */
export function peerOptionUrls(options: ServeOptions): readonly string[] {
  return (options.peer?.split(',').filter(Boolean) ?? []).map((each) => {
    const host = each.replace(/^[^=]*=/, '').replace(/^http:\/\//i, '');
    return `http://${host}${/:\d+$/.test(host) ? '' : `:${options['base-port'] + 1}`}`;
  });
}

export function serveError(message: string, hint = "Try 'offshore serve --help'."): OffshoreError {
  return new OffshoreError('bad-option', { hint }, { message });
}

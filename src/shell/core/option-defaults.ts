// Options that a line does not give: from variables (`OFFSHORE_TRANSFERS=8`) and from the profile (`transfers`). They are made from what
// commands declare, so that every long option has its variable. A wrong value is told together with the place it comes from.

export interface CommandOption {
  /** As typed: `-v`, `--verbose`. */
  readonly names: readonly string[];
  readonly takes: 'value' | 'nothing';
  readonly about: string;
}

export interface Defaults {
  variable(name: string): string | undefined;
  /** An option of the profile: `transfers`, or `put.transfers` for one command. */
  profile(name: string): string | undefined;
}

export type WithDefaults = { readonly kind: 'ok'; readonly argv: readonly string[] } | { readonly kind: 'wrong'; readonly message: string };

/**
 * Options that must be named with their command (`OFFSHORE_RM_FORCE`, `rm.force`): those that consent to harm, which nobody should
 * do because of a variable set last week, and those whose variables belong to nodes, where a shell runs in the same container.
 */
const withCommandOnly: ReadonlySet<string> = new Set([
  'force', 'yes', 'recursive', 'preserve-root', 'delete', 'lost', 'now', 'clear', 'convert', 'dir', 'revoke-all',
  'id', 'listen', 'advertise', 'peers', 'join', 'restore', 'data', 'trackers', 'seeders', 'gateways', 'zone', 'host', 'capacity', 'log-level', 'allowed-hosts', 'role', 'base-port', 'detach', 'mount-point',
  'keys', 'chunks', 's3', 'require-secret', 'marker-file', 'unlock-file', 'password', 'quota', 'purge', 'files', 'transfer-to', 'display-name',
  'access-key', 'token', 'keep', 'service', 'point', 'metadata',
]);

export function needsCommandName(long: string): boolean {
  return withCommandOnly.has(long);
}

/** `transfers` → `OFFSHORE_TRANSFERS`; with a command `OFFSHORE_PUT_TRANSFERS`. */
export function variableOf(long: string, command?: string): string {
  return `OFFSHORE_${command === undefined ? '' : `${command}_`}${long}`.toUpperCase().replaceAll('-', '_');
}

export function longName(option: CommandOption): string | undefined {
  return option.names.find((name) => name.startsWith('--'))?.slice(2);
}

/** `argv[0]` is the command as typed; what is added stands before everything that was given. */
export function withDefaults(argv: readonly string[], command: { readonly name: string; readonly options: readonly CommandOption[] }, defaults: Defaults): WithDefaults {
  const [typedName = '', ...words] = argv;
  const added: string[] = [];
  for (const option of command.options) {
    const long = longName(option);
    const found = long === undefined ? undefined : findDefault(long, command.name, defaults);
    if (long === undefined || found === undefined || isGiven(option, words)) continue;
    const flags = toFlags(option, found.text);
    if (flags === undefined) return { kind: 'wrong', message: `${found.source} is '${found.text}': it must be true or false` };
    added.push(...flags);
  }
  return { kind: 'ok', argv: [typedName, ...added, ...words] };
}

/** What stands for the option on a line; undefined when the text does not fit it. */
export function toFlags(option: CommandOption, text: string): string[] | undefined {
  const long = longName(option) ?? '';
  if (option.takes === 'value') return [`--${long}=${text}`];
  if (/^(1|true|yes|on)$/i.test(text)) return [`--${long}`];
  if (/^(0|false|no|off)$/i.test(text)) return [`--no-${long}`];
  // `verbose` counts.
  return /^[2-9]$/.test(text) ? Array.from({ length: Number(text) }, () => `--${long}`) : undefined;
}

/** What variables or the profile say about an option, and where; undefined when they are silent. */
export function findDefault(long: string, command: string, defaults: Defaults): { readonly text: string; readonly source: string } | undefined {
  const isShared = !needsCommandName(long);
  const variables = [variableOf(long, command), ...(isShared ? [variableOf(long)] : [])];
  for (const name of variables) {
    const text = defaults.variable(name)?.replace(/\r$/, '');
    if (text !== undefined && text !== '') return { text, source: name };
  }
  for (const name of [`${command}.${long}`, ...(isShared ? [long] : [])]) {
    const text = defaults.profile(name);
    if (text !== undefined) return { text, source: `${name} in the profile` };
  }
  return undefined;
}

function isGiven(option: CommandOption, words: readonly string[]): boolean {
  const end = words.indexOf('--');
  return (end < 0 ? words : words.slice(0, end)).some((word) => option.names.some((name) => word === name || word.startsWith(`${name}=`)
    || word === `--no-${name.slice(2)}` || (name.length === 2 && /^-[A-Za-z0-9]+$/.test(word) && word.includes(name.charAt(1)))));
}

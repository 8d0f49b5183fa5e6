// Options that a line does not give: from variables (`OFFSHORE_TRANSFERS=8`) and from the profile (`transfers`). They are made from what
// commands declare, so that every long option has its variable. A wrong value is told together with the place it comes from.

import { needsCommandName } from './general-options.ts';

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

/** `transfers` → `OFFSHORE_TRANSFERS`; with a command `OFFSHORE_PUT_TRANSFERS`. */
export function variableOf(long: string, command?: string): string {
  return `OFFSHORE_${command === undefined ? '' : `${command}_`}${long}`.toUpperCase().replaceAll('-', '_');
}

export function longName(option: CommandOption): string | undefined {
  return option.names.find((name) => name.startsWith('--'))?.slice(2);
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
  const isShared = !needsCommandName(long, command);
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

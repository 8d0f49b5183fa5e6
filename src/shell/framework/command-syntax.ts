// What is typed after a command's name, by way of clipanion: words into a command, refusals in a terminal's own words.

import { Cli } from 'clipanion';
import { messageOf } from '../../base/errors.ts';
import { ShellCommand, type ShellCommandClass } from './base-command.ts';
import { operandsText } from './command-help.ts';
import { optionNames, shapeOf } from './command-options.ts';
import { globMark } from './command-run.ts';
import { escapeControls } from '../core/format.ts';
import { unescapeGlob } from '../core/glob.ts';
import { suggest } from '../core/suggest.ts';
import { quoteName } from '../failure.ts';

const clis = new Map<ShellCommandClass, Cli>();

/** One Cli a class: a Cli of sixty commands takes 24 ms a line, one of one takes 0.3. Its name is no part of it: every name would double the work of the first line. */
function cliOf(commandClass: ShellCommandClass): Cli {
  const known = clis.get(commandClass);
  if (known !== undefined) return known;
  const cli = new Cli({ binaryName: commandClass.names[0] ?? '', enableColors: false });
  cli.register(Object.assign(commandClass, { paths: [[]], usage: {} }));
  clis.set(commandClass, cli);
  return cli;
}

export type Parsed = { readonly kind: 'run'; readonly command: ShellCommand } | { readonly kind: 'help' } | { readonly kind: 'wrong'; readonly message: string };

/** Options and operands into a command; patterns carry their mark. */
export function parseCommand(commandClass: ShellCommandClass, words: readonly string[]): Parsed {
  try {
    const command = cliOf(commandClass).process([...words]);
    if (command.help || !(command instanceof ShellCommand)) return { kind: 'help' };
    unmarkOptions(command);
    return { kind: 'run', command };
  } catch (error) {
    return { kind: 'wrong', message: usageMessage(error, commandClass) };
  }
}

/** An option's value is never a pattern; lists of operands keep their marks until the command matches them. */
function unmarkOptions(command: ShellCommand): void {
  for (const [key, value] of Object.entries(command)) {
    if (typeof value === 'string' && value.startsWith(globMark) && !key.endsWith('Operand')) {
      Object.assign(command, { [key]: unescapeGlob(value.slice(globMark.length)) });
    }
  }
}

/** clipanion's words, by their beginnings, and what a terminal user knows them as; what it has in quotes comes after. */
const plainWords: readonly (readonly [string, (what: string) => string])[] = [
  ['Unsupported option name', (what) => `unknown option ${what}`],
  ['Invalid option name', (what) => `unknown option ${what}`],
  ['Not enough arguments to option', (what) => `option ${what} needs a value`],
];

function usageMessage(error: unknown, commandClass: ShellCommandClass): string {
  const reason = realReason(error, commandClass) ?? messageOf(error).split('\n')[0] ?? '';
  const first = reason.replace(/^(Unknown Syntax Error|Usage Error|Ambiguous Syntax Error): /, '').replaceAll(globMark, '').replace(/\.$/, '');
  // With `Command not found` it means one of its own usages, not a command of ours.
  if (/^(?:Extraneous positional argument|Command not found)/.test(first)) return tooMany(commandClass);
  if (first.startsWith('Not enough positional arguments')) return `missing operand: ${operandsText(commandClass)}`;
  const [beginning, word] = plainWords.find(([start]) => first.startsWith(start)) ?? [];
  if (beginning === undefined || word === undefined) return escapeControls(first.charAt(0).toLowerCase() + first.slice(1));
  const what = first.slice(beginning.length).replace(/^ (?:\("([^]*)"\)|([^]*))$/, '$1$2');
  const meant = beginning.endsWith('option name') ? nearestOption(what, commandClass) : undefined;
  return `${word(quoteName(what))}${meant === undefined ? '' : ` (did you mean --${meant}?)`}`;
}

/**
 * clipanion tries several readings of each word and keeps the errors of all of them, even for a valid operand, `-la` or `--color=never`.
 * When these errors differ, its message names none. An option is really unknown if it is also refused on its own.
 */
function realReason(error: unknown, commandClass: ShellCommandClass): string | undefined {
  const reasons = reasonsOf(error);
  const unknownOption = reasons.find((reason) => {
    const option = /^(?:Unsupported|Invalid) option name \("([^]*)"\)\.$/.exec(reason)?.[1];
    return option !== undefined && isUnknownOption(option, commandClass);
  });
  return unknownOption ?? reasons.find((reason) => reason.startsWith('Not enough '));
}

function isUnknownOption(option: string, commandClass: ShellCommandClass): boolean {
  try {
    cliOf(commandClass).process([option]);
    return false;
  } catch (error) {
    return /^(?:Unsupported|Invalid) option name/.test(messageOf(error));
  }
}

/** clipanion does not export the class of its syntax errors. */
function reasonsOf(error: unknown): readonly string[] {
  const candidates: readonly unknown[] = error instanceof Error && 'candidates' in error && Array.isArray(error.candidates) ? error.candidates : [];
  return candidates.flatMap((each) => (typeof each === 'object' && each !== null && 'reason' in each && typeof each.reason === 'string' ? [each.reason] : []));
}

/** The usual reason is a name with a space. */
function tooMany(commandClass: ShellCommandClass): string {
  const { operands } = shapeOf(commandClass);
  const taken = operands.length === 0 ? 'none' : operands.map(({ name }) => `one ${name}`).join(' and ');
  return `too many arguments: expected ${taken}${operands.length === 0 ? '' : '. Quote names that contain spaces'}`;
}

/** Without its dashes, which are no letters that two names could have in common. */
function nearestOption(typed: string, commandClass: ShellCommandClass): string | undefined {
  if (!typed.startsWith('--')) return undefined;
  return suggest(typed.slice(2), optionNames(commandClass).flatMap((name) => (name.startsWith('--') ? [name.slice(2)] : [])));
}

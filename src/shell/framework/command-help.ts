// The output of `help COMMAND` and `COMMAND --help`, from which docs/commands.md is also generated: a command's
// synopsis, description, options and examples.

import { ShellCommand, type ShellCommandClass } from './base-command.ts';
import { shapeOf, type Operands } from './command-options.ts';
import { wrapRows, wrapText } from '../core/wrap-text.ts';

/** Wider lines are hard to read. */
export const helpWidthMax = 100;

/** The placeholder for each option's value. Other options use VALUE. */
const placeholders: Readonly<Record<string, string>> = {
  '--after': 'INDEX',
  '--age': 'TIME',
  '--algorithm': 'NAME',
  '--at': 'TIME',
  '--bwlimit': 'SIZE',
  '--bytes': 'N',
  '--characters': 'LIST',
  '--color': 'WHEN',
  '--count': 'N',
  '--data': 'DIRECTORY',
  '--date': 'TIME',
  '--deadline': 'TIME',
  '--delay': 'TIME',
  '--delimiter': 'CHARACTER',
  '--durability': 'N',
  '--ec': 'K+M',
  '--exclude': 'PATTERN',
  '--expires': 'TIME',
  '--field-separator': 'CHARACTER',
  '--fields': 'LIST',
  '--for': 'TIME',
  '--format': 'FORMAT',
  '--group': 'GROUP',
  '--id': 'ID',
  '--include': 'PATTERN',
  '--inodes': 'N',
  '--key': 'FIELDS',
  '--level': 'LEVEL',
  '--limit': 'N',
  '--lines': 'N',
  '--lose': 'NODE',
  '--max-count': 'N',
  '--max-depth': 'N',
  '--method': 'METHOD',
  '--mode': 'MODE',
  '--name': 'NAME',
  '--node': 'NODE',
  '--options': 'LIST',
  '--path': 'PATH',
  '--progress': 'FORMAT',
  '--reference': 'PATH',
  '--replicas': 'N',
  '--retries': 'N',
  '--revoke': 'ID',
  '--rights': 'LIST',
  '--role': 'ROLE',
  '--size': 'SIZE',
  '--sort': 'KEY',
  '--space': 'SIZE',
  '--target-directory': 'DIRECTORY',
  '--time-style': 'STYLE',
  '--timeout': 'TIME',
  '--transfers': 'N',
  '--uid': 'UID',
  '--user': 'USER',
  '--versions': 'N',
  '--wait': 'TIME',
  '-t': 'TIME',
};

export interface CommandPage {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly synopsis: string;
  readonly description: string;
  readonly details: string | undefined;
  readonly options: readonly (readonly [string, string])[];
  readonly examples: readonly (readonly [string, string])[];
}

class CommonOptionsCommand extends ShellCommand {
  static readonly help = { category: 'Session', description: '' } as const;
  async execute(): Promise<void> {}
}

/** Options that every command takes. */
export const commonOptions: readonly (readonly [string, string])[] = optionRows(CommonOptionsCommand);

export function pageOf(commandClass: ShellCommandClass): CommandPage {
  const {
    names: [name = '', ...aliases],
    help,
  } = commandClass;
  const { words } = shapeOf(commandClass);
  const ownOptions =
    words === 'verbatim'
      ? []
      : optionRows(commandClass).filter(
          ([option, text]) => !commonOptions.some(([each, common]) => each === option && text === common),
        );
  const synopsis = [name, ...(ownOptions.length > 0 ? ['[OPTION]…'] : []), operandsText(commandClass)]
    .filter((part) => part !== '')
    .join(' ');
  return {
    name,
    aliases,
    synopsis,
    description: help.description,
    details: help.details,
    options: ownOptions,
    examples: help.examples ?? [],
  };
}

/** The operands in the synopsis, such as `REMOTE… [LOCAL]`. */
export function operandsText(commandClass: ShellCommandClass): string {
  return shapeOf(commandClass).operands.map(operandText).join(' ');
}

/** `columns` is the width of the screen. */
export function helpText(commandClass: ShellCommandClass, columns: number): string {
  const width = Math.min(columns, helpWidthMax);
  const { aliases, synopsis, description, details, options, examples } = pageOf(commandClass);
  const isVerbatim = shapeOf(commandClass).words === 'verbatim';
  const lines = [
    `Usage: ${synopsis}`,
    description,
    ...(aliases.length === 0 ? [] : [`Aliases: ${aliases.join(', ')}`]),
    ...(details === undefined ? [] : ['', details]),
  ].flatMap((text) => wrapText(text, width));
  if (options.length > 0) lines.push('', 'Options:', ...wrapRows(options, width));
  if (!isVerbatim) lines.push('', 'For common options such as --json, -q and -v, see: help options');
  if (examples.length > 0) lines.push('', 'Examples:', ...exampleLines(examples, width));
  return `${lines.join('\n')}\n`;
}

/** Never wraps an example, so that it can be copied. If it is too long, its description goes on the next line. */
function exampleLines(examples: CommandPage['examples'], width: number): string[] {
  const rows = examples.map(([what, line]) => ({ what, line, end: line.length + 4 }));
  const column = Math.max(0, ...rows.flatMap(({ what, end }) => (end + what.length <= width ? [end] : [])));
  return rows.flatMap(({ what, line, end }) =>
    end <= column && column + what.length <= width
      ? [`  ${line.padEnd(column - 2)}${what}`]
      : [`  ${line}`, `      ${what}`],
  );
}

function optionRows(commandClass: ShellCommandClass): (readonly [string, string])[] {
  return shapeOf(commandClass).options.map(({ names, takes, about }) => {
    const long = names.find((each) => each.startsWith('--'));
    const shown = commandClass.humanShort && long === '--human-readable' ? ['-h', long] : names;
    const value =
      takes === 'nothing'
        ? ''
        : ` ${placeholders[long ?? names[0] ?? ''] ?? (commandClass.shorts === '' ? 'VALUE' : 'N')}`;
    return [`${shown.join(', ')}${value}`, about] as const;
  });
}

/** Formats `PATH`, `[PATH]`, `PATH…` or `[PATH]…`. A name that already has its own notation is kept. */
function operandText({ name, need, count }: Operands): string {
  if (!/^[a-z]+$/.test(name)) return name.includes('|') ? subcommandsText(name, need) : name;
  const shown = need === 'required' ? name.toUpperCase() : `[${name.toUpperCase()}]`;
  return count === 'many' ? `${shown}…` : shown;
}

/** The help lists such a command's forms below the synopsis, so the synopsis shows only the verbs. */
function subcommandsText(name: string, need: Operands['need']): string {
  // No regular expression: the bundle is read as one byte per character, and regex literals are not escaped.
  const verbs = name.endsWith(' …') ? name.slice(0, -2) : name;
  return need === 'required' || verbs.startsWith('[') ? verbs : `[${verbs}]`;
}

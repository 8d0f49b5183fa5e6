// Checks that every option on a command line will take effect, and adds the options that variables and the profile set.
// An option's help text begins with the subcommands that use it: `remove, replace: …`.

import { type CommandOption, type Defaults, findDefault, longName, toFlags } from '../core/option-defaults.ts';
import { readTypedLine } from '../core/typed-line.ts';
import type { ShellCommandClass } from '../framework/base-command.ts';
import { shapeOf } from '../framework/command-options.ts';
import { areExclusive, areRivals } from './rival-options.ts';

export type CompletedLine =
  | { readonly kind: 'ok'; readonly words: readonly string[]; readonly warnings: readonly string[] }
  | { readonly kind: 'wrong'; readonly message: string };

const subcommandAliases: Readonly<Record<string, string>> = { rm: 'remove', list: 'ls', 'transfer-leader': 'transfer' };

/** An option that one of these subcommands ignores causes only a warning, because nothing is changed. */
const readingSubcommands = ['ls', 'status', 'show', 'get', 'points', 'usage', 'diff'];

/** Any subcommand does the same with and without these options if it does not use them. */
const mannerOptions = ['yes', 'force', 'wait', 'detach'];

/** In their Unix namesakes, `-h` does not mean help. Printing the help with exit status 0 would pass for success. */
const otherShortH = ['chmod', 'chown', 'touch', 'ln', 'grep', 'tree', 'sync'];

export function completeLine(
  words: readonly string[],
  commandClass: ShellCommandClass,
  defaults: Defaults,
): CompletedLine {
  const [command = ''] = commandClass.names;
  const shape = shapeOf(commandClass);
  const help: CommandOption = { names: ['-h', '--help'], takes: 'nothing', about: '' };
  const { options: typed, operands } = readTypedLine(words, [...shape.options, help]);
  if (typed.get(help) === '-h' && operands.length > 0 && otherShortH.includes(command))
    return { kind: 'wrong', message: `-h is not supported with operands: in OFFSHORE's ${command}, it means --help` };
  if (shape.words === 'verbatim' || typed.has(help)) return { kind: 'ok', words, warnings: [] };

  // `setrep 2 PATH` implies its subcommand.
  const subcommand = canonical((operands[0] ?? 'ls').replace(/^\d+$/, 'set'));
  const isReading = readingSubcommands.includes(subcommand);
  const applies = (option: CommandOption): boolean =>
    subcommandsOf(option)?.map(canonical).includes(subcommand) ?? true;
  const given = [...typed].filter(([{ names }, name]) => names.includes(name));
  const warnings: string[] = [];
  for (const [option, name] of given) {
    const rival = given.find(([other]) => areExclusive(command, option, other));
    if (rival !== undefined) return { kind: 'wrong', message: `${name} and ${rival[1]} cannot be used together` };
    if (applies(option)) continue;
    const scope = `applies only to ${subcommandsOf(option)?.join(' and ')}`;
    if (!isReading && !mannerOptions.includes(longName(option) ?? ''))
      return { kind: 'wrong', message: `${name} ${scope}` };
    warnings.push(`${name} was ignored: it ${scope}`);
  }

  if (command === 'ln' && given.some(([, name]) => name === '-n')) {
    const note = '-n means --dry-run, not --no-dereference';
    if (given.some(([{ names }]) => names.includes('--force')))
      return { kind: 'wrong', message: `${note}. To replace a link, use ln -sf. For a dry run, use --dry-run` };
    warnings.push(`nothing was changed: ${note}`);
  }

  const added: string[] = [];
  for (const option of shape.options) {
    const long = longName(option);
    const found = long === undefined ? undefined : findDefault(long, command, defaults);
    if (found === undefined || typed.has(option) || given.some(([each]) => areRivals(command, option, each))) continue;
    // A subcommand that has no dry run must refuse one, wherever it was requested.
    if (!applies(option) && (long !== 'dry-run' || isReading)) continue;
    const flags = toFlags(option, found.text);
    if (flags === undefined)
      return { kind: 'wrong', message: `${found.source} is '${found.text}': it must be true or false` };
    added.push(...flags);
  }
  // As in coreutils, -i overrides an earlier -f.
  const longNames = given.map(([option]) => longName(option));
  const isOverridden = longNames.includes('force') && longNames.indexOf('interactive') > longNames.indexOf('force');
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return {
    kind: 'ok',
    words: [...added, ...words.slice(0, end), ...(isOverridden ? ['--no-force'] : []), ...words.slice(end)],
    warnings,
  };
}

function subcommandsOf({ about }: CommandOption): readonly string[] | undefined {
  return /^([a-z\d]+(?:, [a-z\d]+)*): /.exec(about)?.[1]?.split(', ');
}

function canonical(subcommand: string): string {
  return Object.hasOwn(subcommandAliases, subcommand) ? (subcommandAliases[subcommand] ?? subcommand) : subcommand;
}

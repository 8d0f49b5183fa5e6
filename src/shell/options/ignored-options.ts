// Finds options that would be accepted but have no effect: unknown options in a profile, and options of another
// subcommand.

import type { ShellCommandClass } from '../framework/base-command.ts';
import { shapeOf } from '../framework/command-options.ts';
import { longName, needsCommandName } from '../core/option-defaults.ts';
import type { Profile } from '../core/profiles.ts';
import { suggest } from '../core/suggest.ts';
import type { Registry } from '../framework/registry.ts';

/** Options of a profile that no command declares. */
export const profileOnlyOptions: readonly string[] = ['tracker', 'cwd'];

const subcommandAliases: Readonly<Record<string, string>> = { rm: 'remove', list: 'ls' };

/** Every long option, both plain (`transfers`) and qualified by its command (`put.transfers`). */
export function allOptionNames({ classes }: Registry): ReadonlySet<string> {
  return new Set(
    classes.flatMap((each) =>
      shapeOf(each)
        .options.flatMap((option) => longName(option) ?? [])
        .flatMap((long) => [long, `${each.names[0]}.${long}`]),
    ),
  );
}

export function profileWarnings(profile: Profile, registry: Registry): readonly string[] {
  const names = [...profile.keys()].filter((name) => !profileOnlyOptions.includes(name));
  // Inspecting all commands takes milliseconds, and most profiles do not need it.
  if (names.length === 0) return [];
  const known = allOptionNames(registry);
  return names.flatMap((name) => {
    if (needsCommandName(name)) return [`${name} in the profile is ignored: write it as COMMAND.${name}`];
    if (known.has(name)) return [];
    const suggestion = suggest(name, [...profileOnlyOptions, ...known]);
    return [
      `unknown option ${name} in the profile is ignored${suggestion === undefined ? '' : ` (did you mean ${suggestion}?)`}`,
    ];
  });
}

/**
 * An option's help text begins with the subcommands that accept it: `remove, replace: …`. Options of `ls` (the default)
 * and of `set` (which can be implied) are left for their commands to check.
 */
export function subcommandWarnings(commandClass: ShellCommandClass, words: readonly string[]): readonly string[] {
  const typed = words.map((word) => word.split('=')[0] ?? '');
  return shapeOf(commandClass).options.flatMap(({ names, about }) => {
    const subcommands = /^([a-z]+(?:, [a-z]+)*): /.exec(about)?.[1]?.split(', ');
    const usedOption = names.find((name) => typed.includes(name));
    if (subcommands === undefined || usedOption === undefined) return [];
    const applies = ['ls', 'set', ...words].some((word) => subcommands.includes(subcommandAliases[word] ?? word));
    return applies ? [] : [`${usedOption} was ignored: it applies only to ${subcommands.join(' and ')}`];
  });
}

// Finds the options in a profile that would have no effect: unknown ones, and those that need their command's name.

import { shapeOf } from '../framework/command-options.ts';
import { needsCommandName } from '../core/general-options.ts';
import { longName } from '../core/option-defaults.ts';
import type { Profile } from '../core/profiles.ts';
import { suggest } from '../core/suggest.ts';
import type { Registry } from '../framework/registry.ts';

/** Options of a profile that no command declares. */
export const profileOnlyOptions: readonly string[] = ['tracker', 'cwd'];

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
    if (known.has(name) && !name.includes('.') && needsCommandName(name))
      return [`${name} in the profile is ignored: write it as COMMAND.${name}`];
    if (known.has(name)) return [];
    const suggestion = suggest(name, [...profileOnlyOptions, ...known]);
    return [
      `unknown option ${name} in the profile is ignored${suggestion === undefined ? '' : ` (did you mean ${suggestion}?)`}`,
    ];
  });
}

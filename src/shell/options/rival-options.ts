// Pairs of options of which a command can obey only one. An option on the command line displaces a rival that comes from
// a variable or profile. If both are on the command line, it is refused, unless the help says which one takes precedence.

import type { CommandOption } from '../core/option-defaults.ts';

/** By command: each option before a slash excludes each option after it. */
type Rivals = Readonly<Record<string, readonly string[]>>;

const lineCounts = ['--lines / --bytes'];
const waiting = ['--wait / --detach'];

const exclusive: Rivals = {
  checksum: ['--content-id / --check --algorithm'],
  cut: ['--characters / --fields --delimiter'],
  du: ['--apparent-size / --physical'],
  head: lineCounts,
  lock: ['--break / --shared --wait'],
  log: ['--admin / --all'],
  policy: [...waiting, '--replicas / --ec'],
  repair: ['--discard-journals / --wait'],
  scrub: waiting,
  seeder: waiting,
  share: ['--list --revoke --revoke-all / --list --revoke --revoke-all --expires --password --method --pin'],
  tail: [...lineCounts, '--at / --follow'],
  touch: ['--date -t --reference / --date -t --reference'],
};

/** For every command that has both. */
const ranked = [
  '--force / --interactive',
  '--quiet / --verbose',
  '--checksum / --size-only',
  '--sort -t -S / --sort -t -S',
  '--summarize / --max-depth --all',
  '--human-readable / --bytes --si --numeric-sort',
];

export function areExclusive(command: string, one: CommandOption, other: CommandOption): boolean {
  return areListed(exclusive[command] ?? [], one, other);
}

export function areRivals(command: string, one: CommandOption, other: CommandOption): boolean {
  return areExclusive(command, one, other) || areListed(ranked, one, other);
}

function areListed(rules: readonly string[], one: CommandOption, other: CommandOption): boolean {
  return rules.some((rule) => {
    const [left = [], right = []] = rule.split(' / ').map((side) => side.split(' '));
    const isIn = (side: readonly string[], { names }: CommandOption): boolean =>
      names.some((name) => side.includes(name));
    return one !== other && ((isIn(left, one) && isIn(right, other)) || (isIn(left, other) && isIn(right, one)));
  });
}

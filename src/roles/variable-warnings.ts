// Warns about OFFSHORE_ variables that no part of the program reads. One environment file often serves both nodes and
// commands, so a variable of another role or command is not reported.

import { clusterTable, envName } from '../config/core/option-table.ts';
import type { Env } from '../config/core/parse.ts';
import { knownFlags, roleNames } from '../config/core/role-options.ts';
import { needsCommandName } from '../shell/core/general-options.ts';
import { variableOf } from '../shell/core/option-defaults.ts';
import { suggest } from '../shell/core/suggest.ts';
import { startVariables } from '../shell/options/variable-names.ts';

const prefix = 'OFFSHORE_';
/** Kubernetes sets these for every service whose name begins with `offshore`; the compose files use the last two. */
const foreign = /_(?:SERVICE_HOST|SERVICE_PORT\w*|PORT|PORT_\d+_\w+)$|^OFFSHORE_(?:TAG|REVISION)$/;

/** `misspelt` reports only near misses: the scripts that run commands have variables of their own. */
export async function variableWarnings(env: Env, which: 'unknown' | 'misspelt'): Promise<readonly string[]> {
  const variables = Object.keys(env).filter((name) => name.startsWith(prefix) && !foreign.test(name));
  const flags = [...knownFlags(roleNames), ...Object.keys(clusterTable).map((name) => `cluster-${name}`)];
  const known = new Set([
    ...startVariables,
    ...[
      ...flags,
      'invite',
      'cwd',
      ...['access-key', 'secret-key', 'secret-key-file', 'buckets'].map((name) => `s3-${name}`),
    ].map(envName),
  ]);
  if (variables.every((name) => known.has(name))) return [];
  // Loaded lazily: a node does not otherwise need the shell's commands.
  const { allCommands } = await import('../shell/all-commands.ts');
  const { allOptionNames } = await import('../shell/options/ignored-options.ts');
  const options = [...allOptionNames(allCommands())];
  const perCommand = options.filter((name) => !name.includes('.') && needsCommandName(name));
  for (const name of options) if (!perCommand.includes(name)) known.add(variableOf(name.replace('.', '_')));
  const stems = [...known].map((name) => name.slice(prefix.length).toLowerCase());
  return variables.flatMap((name) => {
    if (known.has(name)) return [];
    if (perCommand.some((long) => variableOf(long) === name))
      return [`${name} is ignored: write it as ${prefix}COMMAND_${name.slice(prefix.length)}`];
    const suggestion = suggest(name.slice(prefix.length), stems);
    if (suggestion === undefined) return which === 'unknown' ? [`unknown variable ${name} is ignored`] : [];
    return [`unknown variable ${name} is ignored (did you mean ${envName(suggestion)}?)`];
  });
}

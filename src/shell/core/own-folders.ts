// Where this user's own files are (XDG base directory specification): configuration, state such as the history, and what may be thrown away.

const folders = {
  config: { variable: 'XDG_CONFIG_HOME', usual: '.config' },
  state: { variable: 'XDG_STATE_HOME', usual: '.local/state' },
  cache: { variable: 'XDG_CACHE_HOME', usual: '.cache' },
} as const;

/** Undefined where there is no home directory. The specification has relative folders ignored. On Windows, platform/user-environment.ts sets the variables. */
export function ownPath(env: Readonly<Record<string, string | undefined>>, kind: keyof typeof folders, file: string): string | undefined {
  const { variable, usual } = folders[kind];
  const own = env[variable];
  const home = env['HOME'];
  const base = own !== undefined && /^(?:[a-z]:)?\//i.test(own) ? own : home === undefined || home === '' ? undefined : `${home}/${usual}`;
  return base === undefined ? undefined : `${base}/offshore/${file}`;
}

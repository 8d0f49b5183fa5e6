// The environment as the shell and the library read it. Windows has neither HOME nor the XDG variables, so they are
// derived from its own. %LOCALAPPDATA% is private to the user, and is not copied to other machines.

export function userEnvironment(): Readonly<Record<string, string | undefined>> {
  const { env } = process;
  if (process.platform !== 'win32') return env;
  const { LOCALAPPDATA, USERPROFILE } = env;
  const usual = {
    HOME: USERPROFILE,
    XDG_CONFIG_HOME: LOCALAPPDATA,
    XDG_STATE_HOME: LOCALAPPDATA,
    XDG_CACHE_HOME: LOCALAPPDATA,
  };
  const paths = Object.entries(usual).map(([name, path]) => [name, (env[name] || path)?.replaceAll('\\', '/')]);
  return { ...env, ...Object.fromEntries(paths) };
}

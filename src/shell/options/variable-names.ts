// The environment variables of the shell that no command declares as an option.

/** In order of precedence. */
export const keyVariables: readonly string[] = ['OFFSHORE_KEY', 'OFFSHORE_KEY_FILE'];

/** These variables select the cluster and the key, and are read only from the process environment. */
export const startVariables: readonly string[] = [
  ...keyVariables,
  'OFFSHORE_TRACKER',
  'OFFSHORE_GATEWAY',
  'OFFSHORE_PROFILE',
  'OFFSHORE_DISCOVERY',
  'OFFSHORE_DISKS',
  'OFFSHORE_SECRET_FILE',
];

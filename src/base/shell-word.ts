// Quotes a string as one shell word, so that a command in a message can be copied and run as is.

/** Adds quotes only where a shell would otherwise interpret `text`. */
export function shellWord(text: string): string {
  return /^[\w@%+:,./][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

// Quotes an argument for cmd.exe, which parses the line first, and for the C runtime of the program, which splits it.

/** `word` must have no line break, because cmd.exe cannot pass one on. */
export function cmdWord(word: string): string {
  if (/^[\w@+:./\\~*?-]+$/.test(word)) return word;
  const quoted = `"${word.replace(/(\\*)("|$)/g, (_, slashes: string, quote: string) => `${slashes}${slashes}${quote && '\\"'}`)}"`;
  // Quotes do not protect % and !, and cmd.exe does not understand an escaped quote.
  return /["%!]/.test(word) ? quoted.replace(/[()%!^"<>&|]/g, '^$&') : quoted;
}

// Lists that `sha256sum` and `md5sum` write: a checksum, two characters, a name; a backslash first when the name has escapes (GNU coreutils).
// Their `--tag` form, `SHA256 (name) = checksum`, is read too.

export interface ListedChecksum {
  readonly sum: string;
  readonly name: string;
}

/** Undefined when the line is none of a list. */
export function parseChecksumLine(line: string): ListedChecksum | undefined {
  const [, mark, tagged, tagSum] = /^\s*(\\?)(?:SHA256|MD5) ?\(([^]+)\) ?= ?([0-9a-fA-F]{8,128})\s*$/.exec(line) ?? [];
  const match = /^\s*(\\?)([0-9a-fA-F]{8,128})[ \t][ *]?([^]+)$/.exec(tagged === undefined ? line : `${mark}${tagSum}  ${tagged}`);
  if (match === null) return undefined;
  const name = match[3] ?? '';
  return { sum: (match[2] ?? '').toLowerCase(), name: match[1] === '' ? name : name.replace(/\\([n\\r])/g, (_, letter: string) => ({ n: '\n', r: '\r' })[letter] ?? letter) };
}

export function formatChecksumLine({ sum, name }: ListedChecksum): string {
  const escaped = name.replace(/[\\\n\r]/g, (char) => ({ '\n': '\\n', '\r': '\\r' })[char] ?? '\\\\');
  return `${escaped === name ? '' : '\\'}${sum}  ${escaped}`;
}

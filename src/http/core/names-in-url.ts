// Names of files in a URL, both ways. Each is decoded once: what is still encoded then is part of the name.

export interface NamesInUrl {
  readonly names: readonly string[];
  /** It ends with a slash, or there is no name: links on a page are below it. */
  readonly means: 'directory' | 'anything';
}

/** What stands behind the token, `/a%20b/c`. Undefined when no file can be meant. */
export function readNames(rest: string): NamesInUrl | undefined {
  const parts = rest.split('/').slice(1);
  const means = parts.at(-1) === '' ? 'directory' : 'anything';
  if (means === 'directory') parts.pop();
  const names = parts.map(decode);
  return names.every((name) => name !== undefined && isName(name)) ? { names: names as readonly string[], means } : undefined;
}

/** A relative reference to a name; a colon in it makes no scheme. */
export function referenceTo(name: string): string {
  return `./${encodeURIComponent(name)}`;
}

export function isName(name: string): boolean {
  return name !== '' && name !== '.' && name !== '..' && !/[/\0]/.test(name);
}

function decode(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch {
    return undefined;
  }
}

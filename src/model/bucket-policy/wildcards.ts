// Patterns in bucket policies: `*` matches any text, `?` one character, and `${aws:username}` the caller's name.
// Trackers match users' patterns while they apply the log, so matching never backtracks.

import { PolicyError } from './syntax.ts';

const userVariable = /\$\{aws:username\}/g;

export function checkVariables(text: string): void {
  const [unsupported] = /\$\{[^}]*\}?/.exec(text.replace(userVariable, '')) ?? [];
  if (unsupported !== undefined)
    throw new PolicyError(
      `The variable ${unsupported} is not supported. The only supported variable is \${aws:username}`,
    );
}

export function checkPattern(pattern: string): void {
  checkVariables(pattern);
  if (pattern.split('*').slice(1, -1).join('').includes('?'))
    throw new PolicyError(`A "?" between two "*" is not supported: ${pattern}`);
}

/** Texts with the variable are dropped for an anonymous caller, so they match nothing. */
export function withUserName(texts: readonly string[], user: string | undefined): readonly string[] {
  return texts.flatMap((text) => {
    if (!text.includes('${')) return [text];
    return user === undefined ? [] : [text.replace(userVariable, user)];
  });
}

export function matches(pattern: string, text: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  let at = matchStart(first, text);
  if (at === undefined || last === undefined) return at === text.length;
  for (const literal of middle) {
    const found: number = text.indexOf(literal, at);
    if (found < 0) return false;
    at = found + literal.length;
  }
  const length = [...last].length;
  return length === 0 || matchStart(last, [...text.slice(at).slice(-2 * length)].slice(-length).join('')) !== undefined;
}

/** Whether any text that begins with the prefix matches. */
export function matchesSomeBelow(pattern: string, prefix: string): boolean {
  const [first = ''] = pattern.split('*', 1);
  const start = [...first].slice(0, [...prefix].length).join('');
  const at = matchStart(start, prefix);
  return at !== undefined && (at === prefix.length || first !== pattern);
}

/** True only if every text that begins with the prefix matches. */
export function matchesAllBelow(pattern: string, prefix: string): boolean {
  return pattern.endsWith('*') && matches(pattern, prefix);
}

/** Matches a pattern without `*` against the start of the text, and returns the length of the match. */
function matchStart(pattern: string, text: string): number | undefined {
  let at = 0;
  for (const character of pattern) {
    if (at >= text.length || (character !== '?' && !text.startsWith(character, at))) return undefined;
    at += (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
  }
  return at;
}

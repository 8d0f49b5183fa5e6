// Edits a line that the terminal must not show, such as a password. Node.js turns echo off only together with the
// terminal's own editing and signals, so this file interprets those keys.

import { limits } from '../../base/limits.ts';

export type HiddenEdit =
  | { readonly kind: 'editing'; readonly text: string }
  | { readonly kind: 'line'; readonly text: string; readonly rest: string } // `rest`: the keys after Enter
  | { readonly kind: 'interrupt' } // Ctrl-C
  | { readonly kind: 'end' }; // Ctrl-D on an empty line

/** Enter, the escape sequence of a key such as an arrow, or one character. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: terminals send them
const keyPattern = /\r\n|\x1b(?:\[[0-?]*[@-~]|O.)|./gsu;

/** Applies `keys` to the text that was `typed` before them. */
export function editHiddenLine(typed: string, keys: string): HiddenEdit {
  let text = typed;
  for (const { 0: key, index } of keys.matchAll(keyPattern)) {
    if (['\r\n', '\r', '\n'].includes(key)) return { kind: 'line', text, rest: keys.slice(index + key.length) };
    if (key === '\x03') return { kind: 'interrupt' };
    if (key === '\x04' && text === '') return { kind: 'end' };
    if (key === '\x7f' || key === '\b') text = text.slice(0, -2) + [...text.slice(-2)].slice(0, -1).join('');
    else if (key === '\x15') text = '';
    else if ((key >= ' ' || key === '\t') && text.length <= limits.shellLineBytesMax) text += key;
  }
  return { kind: 'editing', text };
}

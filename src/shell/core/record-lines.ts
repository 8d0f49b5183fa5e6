// Commands print one record per line, and no name or other text of a user may add a line to a pipe or file. The only
// exceptions are the counterparts of Unix tools, whose output is data for other programs.

import { escapeControls } from './format.ts';

const dataCommands: ReadonlySet<string> = new Set(
  'ls lls tree find du stat pwd lpwd cd head tail preview checksum diff cmp grep wc xattr echo env set alias history'.split(
    ' ',
  ),
);

/** Whether the command writes names and contents to pipes and files unchanged. */
export function printsData(command: string): boolean {
  return dataCommands.has(command);
}

/** Escapes every character at which some reader begins a new line. */
export function escapeLineBreaks(text: string): string {
  return text.replace(/[\n\v\f\r\x85\u2028\u2029]/g, escapeControls);
}

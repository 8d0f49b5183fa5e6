// Reads an invitation, a key or a secret from a terminal or a pipe. An email may have wrapped it over several lines.

import { limits } from '../../base/limits.ts';
import { hasAccessString } from '../../model/access-strings.ts';
import type { Input } from '../streams/input.ts';

/** Reads no further than the line that completes the string, since a script may follow. On a terminal two empty lines end the input. */
export async function readPasted(input: Input, prompt: string, signal: AbortSignal): Promise<string> {
  let text = '';
  for (let count = 0; count < limits.pastedLinesMax && text.length < limits.shellLineBytesMax; count += 1) {
    const line = await input.nextLine({
      prompt: count === 0 ? prompt : '(paste the rest, or press Enter twice) ',
      echo: 'off',
      signal,
    });
    if (line === undefined) break;
    text += `${line.trim()}\n`;
    if (hasAccessString(text) || (input.isTerminal && (text === '\n' || text.endsWith('\n\n\n')))) break;
  }
  return text.trim();
}

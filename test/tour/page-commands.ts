// Finds the commands in the manual's plain code blocks. Blocks marked `console` are left to examples.ts, because their
// output is compared too.

import { readFileSync } from 'node:fs';
import { readFences } from '../three-pcs/page-blocks.ts';

export interface PageCommand {
  /** The page and line. */
  readonly location: string;
  readonly text: string;
}

/** The last two pages change the cluster: one opens it, and the other replaces it with its own. */
const pages = ['commands', 'shell', 'history', 'mount', 'console', 's3', 'webdav', 'http-api', 'HACKING'];

/** Returns the commands of each block that has any. */
export function readCommandBlocks(): PageCommand[][] {
  return pages.flatMap((name) => {
    const path = `docs/${name}.md`;
    const page = readFileSync(path, 'utf8');
    const blocks = readFences(page).flatMap(({ line, language, text: body }) => {
      if (language !== '' && language !== 'sh') return [];
      const textBefore = page.split('\n', line - 1).join('\n');
      const commands = [...body.matchAll(commandPattern(name, textBefore, body))].map((match) => ({
        location: `${path}:${line + body.slice(0, match.index).split('\n').length}`,
        // Two spaces separate a command from its description.
        text: match[0].replace(/ {2}.*/, ''),
      }));
      return commands.length === 0 ? [] : [commands];
    });
    if (blocks.length === 0) throw new Error(`No commands found in ${path}`);
    return blocks;
  });
}

function commandPattern(page: string, textBefore: string, body: string): RegExp {
  if (page === 'http-api') return /^(curl|\(umask) .*/gm;
  if (page !== 'commands') return body.startsWith('$ ') ? /(?<=^\$ ).*/gm : /^.+/gm;
  return /### (scripts|sides)\s*$/.test(textBefore) ? /(?<=^ {2})\S.*/gm : /(?<=^Examples:[\s\S]*^ {2})\S.*/gm;
}

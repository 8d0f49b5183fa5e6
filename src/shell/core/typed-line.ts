// Tells the options of a normalized command line from its operands, before the line is parsed. It reports nothing: the
// parser rejects unknown options.

import type { CommandOption } from './option-defaults.ts';

export interface TypedLine {
  /** In the order of their last use, each option with its name as typed, which is `--no-NAME` for a switch that was turned off. */
  readonly options: ReadonlyMap<CommandOption, string>;
  readonly operands: readonly string[];
}

export function readTypedLine(words: readonly string[], known: readonly CommandOption[]): TypedLine {
  const options = new Map<CommandOption, string>();
  const operands: string[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? '';
    if (word === '--') return { options, operands: [...operands, ...words.slice(at + 1)] };
    if (!/^-./.test(word)) {
      operands.push(word);
      continue;
    }
    const [flags = ''] = word.split('=', 1);
    for (const name of flags.startsWith('--') ? [flags] : [...flags.slice(1)].map((letter) => `-${letter}`)) {
      const option = known.find(({ names }) => names.includes(name) || names.includes(name.replace(/^--no-/, '--')));
      if (option !== undefined) {
        options.delete(option);
        options.set(option, name);
      }
      if (option?.takes === 'value' && flags === word) at += 1;
    }
  }
  return { options, operands };
}

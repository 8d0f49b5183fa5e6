// Wraps text at word boundaries. A word longer than a line is not split, so that an address can be copied.

export interface WrapOptions {
  readonly width: number;
  /** The indentation of lines after the first. */
  readonly hanging?: number;
  /** The display width of a string, in columns. */
  readonly measure?: (text: string) => number;
}

export function wrapWords(
  text: string,
  { width, hanging = 0, measure = (each) => each.length }: WrapOptions,
): string[] {
  if (measure(text) <= width) return [text];
  const lines: string[] = [];
  // Leading spaces are kept, so that an indented line stays indented.
  const [first = '', ...words] = text.match(/^\s*\S+|\S+/g) ?? [];
  let line = first;
  for (const word of words) {
    const longer = `${line} ${word}`;
    if (measure(longer) > width) {
      lines.push(line);
      line = `${' '.repeat(hanging)}${word}`;
    } else line = longer;
  }
  return [...lines, line];
}

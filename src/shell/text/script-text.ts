// Repairs and checks the text of a script as an editor saved it, before it is parsed.

/** A backslash that stands alone before trailing spaces continues the line: the spaces are invisible to the author. */
export function trimContinuations(text: string): string {
  return text.replace(/(?<=^|[ \t])\\[ \t]+$/gm, '\\');
}

/** The warning for a script whose commands have bytes of a legacy encoding, which would end up garbled in file names. */
export function encodingWarning(name: string, text: string): string | undefined {
  return /^(?![ \t]*#).*\uFFFD/m.test(text)
    ? `${name} has characters that are not valid UTF-8; save it as UTF-8`
    : undefined;
}

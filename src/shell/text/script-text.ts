// Repairs and checks the text of a script as an editor saved it, before it is parsed.

/** Lets a lone backslash continue the line even if spaces follow it, because the author cannot see them. */
export function trimContinuations(text: string): string {
  return text.replace(/(?<=^|[ \t])\\[ \t]+$/gm, '\\');
}

/** Returns a warning if a script's commands contain bytes in a legacy encoding, which would garble file names. */
export function encodingWarning(name: string, text: string): string | undefined {
  return /^(?![ \t]*#).*\uFFFD/m.test(text)
    ? `${name} has characters that are not valid UTF-8; save it as UTF-8`
    : undefined;
}

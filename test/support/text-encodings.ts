// The encodings and line endings with which editors and shells save text files. A parser must return the same result
// for all of them.

const crlf = (text: string): string => text.replaceAll('\n', '\r\n');
const padded = (text: string): string => text.replaceAll('\n', ' \t \n');
const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');

export const textEncodings: Readonly<Record<string, (text: string) => Buffer>> = {
  clean: (text) => Buffer.from(text),
  CRLF: (text) => Buffer.from(crlf(text)),
  'UTF-8 with a BOM': (text) => Buffer.from(`\uFEFF${text}`),
  'trailing spaces': (text) => Buffer.from(padded(text)),
  'UTF-16LE with a BOM, CRLF and trailing spaces': (text) => utf16le(`\uFEFF${crlf(padded(text))}`),
  'UTF-16BE with a BOM': (text) => utf16le(`\uFEFF${text}`).swap16(),
  'UTF-16LE without a BOM': (text) => utf16le(crlf(text)),
  'UTF-16BE without a BOM': (text) => utf16le(text).swap16(),
};

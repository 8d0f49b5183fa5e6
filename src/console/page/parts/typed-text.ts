// Reads the fields of a form as people mean them. What they paste from a mail or a chat often has spaces and invisible
// characters around it.

import { invalidInput } from './fields.tsx';

const padding =
  /^[\s\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069]+|[\s\u200b\u200e\u200f\u202a-\u202e\u2060-\u2069]+$/g;

/** A person's own password is taken as typed, and so is a value that they did not edit. */
export function readField(form: HTMLFormElement, data: FormData, name: string): string {
  const input = form.elements.namedItem(name);
  const isVerbatim = (text: string): boolean =>
    name === 'password' ||
    name === 'repeated' ||
    input instanceof HTMLSelectElement ||
    (input instanceof HTMLInputElement && text === input.defaultValue);
  const parse = (text: string): string =>
    input instanceof HTMLInputElement && input.inputMode === 'decimal' && (text !== '' || input.required)
      ? parseDecimal(text)
      : text;
  const texts = data.getAll(name).map(String);
  return texts.map((text) => (isVerbatim(text) ? text : parse(withoutPadding(text)))).join(' ');
}

export function withoutPadding(text: string): string {
  return text.replace(padding, '');
}

/** Accepts a decimal comma, but not `1,500` or `1.500`, which mean different numbers in different countries. */
function parseDecimal(text: string): string {
  const number = text.normalize('NFKC').replace(',', '.');
  if (/^(?![1-9]\d{0,2}\.\d{3}$)\d*\.?\d+$/.test(number)) return number;
  throw invalidInput(`“${text}” must be a number without a sign, unit or thousands separator, such as 1500 or 1.5`);
}

/** Accepts `Anna Berg <anna@example.org>` and `mailto:`, as mail programs copy them. */
export function mailAddressesOf(text: string): string[] {
  return text
    .replace(/(?:"[^"]*"|[^,;<>@"])*<([^<>]*)>/g, ' $1 ')
    .split(/[\s,;]+/)
    .map((each) => each.replace(/^mailto:/i, ''))
    .filter(Boolean);
}

/** Accepts a path that was typed without its first slash, or with the backslashes of Windows. */
export function clusterPathOf(text: string): string {
  const names = text.split(text.includes('/') ? '/' : '\\');
  return `/${names.filter(Boolean).join('/')}`;
}

// XML with namespaces, as WebDAV stores and writes it. Every element declares its own namespace, so that a stored
// element is valid in any response.

export interface DavElement {
  readonly space: string;
  readonly name: string;
  /** Namespace, name and value. */
  readonly attributes?: readonly (readonly [string, string, string])[];
  readonly children: readonly (DavElement | string)[];
}

export const davNamespace = 'DAV:';
export const xmlDeclaration = '<?xml version="1.0" encoding="utf-8"?>\n';

const xmlNamespace = 'http://www.w3.org/XML/1998/namespace';
const namePattern = /^[\p{L}_][\p{L}\p{N}\p{M}_.·-]*$/u;

/** A character that XML cannot represent becomes U+FFFD: a client's parser would fail on it. */
export function escapeXml(text: string): string {
  return text
    .replace(/[&<>"\r]/g, (character) => `&#${character.charCodeAt(0)};`)
    .replace(/[^\t\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
}

export function writeXml(node: DavElement | string): string {
  if (typeof node === 'string') return escapeXml(node);
  const attributes = (node.attributes ?? []).map(([space, name, value], at) => {
    const prefix =
      space === '' ? ' ' : space === xmlNamespace ? ' xml:' : ` xmlns:a${at}="${escapeXml(space)}" a${at}:`;
    return `${prefix}${name}="${escapeXml(value)}"`;
  });
  return `<${node.name} xmlns="${escapeXml(node.space)}"${attributes.join('')}>${node.children.map(writeXml).join('')}</${node.name}>`;
}

/** Stored elements are user input, so they are validated before they are written to a response. */
export function isElement(value: unknown, depth: number): value is DavElement {
  const { space, name, attributes = [], children } = Object(value) as Record<string, unknown>;
  const isAttribute = (each: unknown): boolean =>
    Array.isArray(each) &&
    each.length === 3 &&
    each.every((part) => typeof part === 'string') &&
    namePattern.test(each[1] ?? '') &&
    each[1] !== 'xmlns';
  return (
    depth > 0 &&
    typeof space === 'string' &&
    typeof name === 'string' &&
    namePattern.test(name) &&
    Array.isArray(attributes) &&
    attributes.every(isAttribute) &&
    new Set(attributes.map((each) => `${each[0]} ${each[1]}`)).size === attributes.length &&
    Array.isArray(children) &&
    children.every((each) => typeof each === 'string' || isElement(each, depth - 1))
  );
}

export function parseElements(json: string | undefined, depth: number): readonly DavElement[] {
  try {
    const value: unknown = JSON.parse(json ?? '[]');
    return Array.isArray(value) ? value.filter((each) => isElement(each, depth)) : [];
  } catch {
    return [];
  }
}

export function childElements(parent: DavElement | undefined): readonly DavElement[] {
  return (parent?.children ?? []).filter((each) => typeof each !== 'string');
}

/** The first child of this name in the namespace `DAV:`. */
export function davChild(parent: DavElement | undefined, name: string): DavElement | undefined {
  return childElements(parent).find((each) => each.space === davNamespace && each.name === name);
}

/** The element with the `xml:lang` that it inherits from these ancestors, nearest first (RFC 4918, 4.3). */
export function withLanguage(element: DavElement, ancestors: readonly (DavElement | undefined)[]): DavElement {
  const languageOf = (each: DavElement | undefined) =>
    each?.attributes?.find(([space, name]) => space === xmlNamespace && name === 'lang');
  const inherited = languageOf(element) === undefined ? ancestors.map(languageOf).find(Boolean) : undefined;
  return inherited === undefined ? element : { ...element, attributes: [...(element.attributes ?? []), inherited] };
}

export function textContent({ children }: DavElement): string {
  return children
    .filter((each) => typeof each === 'string')
    .join('')
    .trim();
}

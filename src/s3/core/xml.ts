// The XML subset that S3 uses: each element contains either text or other elements. Serializes documents and queries
// parsed ones.

import { memoizeLast } from '../../base/memoize-last.ts';
import type { Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';

/** `xml`: content that is already serialized and escaped. */
type Content = string | number | boolean | undefined | { readonly xml: string } | readonly (Element | undefined)[];
/** An element with undefined content is omitted. Attributes may follow its name. */
export type Element = readonly [name: string, content: Content];

const namespace = 'http://s3.amazonaws.com/doc/2006-03-01/';
export const xmlDeclaration = '<?xml version="1.0" encoding="UTF-8"?>\n';

export function toDocument([name, content]: Element): string {
  const isComplete = name === 'Error' || name === 'PostResponse' || name.includes(' xmlns=');
  return xmlDeclaration + toXml([isComplete ? name : `${name} xmlns="${namespace}"`, content]);
}

export function toXml(element: Element | undefined): string {
  if (element?.[1] === undefined) return '';
  const [name, content] = element;
  let text = `<${name}>`;
  if (typeof content !== 'object') text += typeof content === 'string' ? escapeText(content) : content;
  else if ('xml' in content) text += content.xml;
  else for (const child of content) text += toXml(child);
  const nameEnd = name.indexOf(' ');
  return `${text}</${nameEnd < 0 ? name : name.slice(0, nameEnd)}>`;
}

const escaped = /[^ !#-%'-;=?-\ufffd]/g;
const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Control characters become references, as on AWS; a client whose parser refuses those asks for `encoding-type=url`. */
export function escapeText(text: string): string {
  if (text.search(escaped) < 0) return text;
  return text.replace(escaped, (character) => entities[character] ?? `&#x${character.charCodeAt(0).toString(16)};`);
}

export function childrenOf(parent: Xml | undefined, name?: string): readonly Xml[] {
  const content = parent?.[1] ?? '';
  return typeof content === 'string' ? [] : content.filter(([childName]) => name === undefined || childName === name);
}

export function childOf(parent: Xml | undefined, name: string): Xml | undefined {
  return childrenOf(parent, name)[0];
}

export function textsOf(parent: Xml | undefined, name: string): readonly string[] {
  return childrenOf(parent, name).map(([, content]) => (typeof content === 'string' ? content : ''));
}

export function textOf(parent: Xml | undefined, name: string): string | undefined {
  return textsOf(parent, name)[0];
}

/** Throws `MalformedXML` if the text is not an integer. */
export function numberOf(parent: Xml | undefined, name: string): number | undefined {
  const text = textOf(parent, name)?.trim();
  if (text !== undefined && !/^-?\d{1,15}$/.test(text)) throw new S3Error('MalformedXML', `${name} must be an integer`);
  return text === undefined ? undefined : Number(text);
}

/** Throws `MalformedXML` for a child with any other name, so that unknown elements are never ignored. */
export function rejectUnknownChildren(parent: Xml | undefined, names: readonly string[]): void {
  const other = childrenOf(parent).find(([name]) => !names.includes(name));
  if (other !== undefined) throw new S3Error('MalformedXML', `${other[0]} is not supported in ${parent?.[0]}`);
}

/** ISO 8601, for any time that a file can have. */
export function formatIsoTime(ms: number): string {
  const time = Math.trunc(Math.min(Math.max(ms, -62_135_596_800_000), 253_402_300_799_000));
  const second = Math.floor(time / 1000);
  return `${secondText(second)}${String(time - 1000 * second).padStart(3, '0')}Z`;
}

const secondText = memoizeLast((second: number) => new Date(1000 * second).toISOString().slice(0, -4));

/** Undefined unless the text is an ISO 8601 time with a zone. */
export function parseTime(text: string): number | undefined {
  const ms = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}

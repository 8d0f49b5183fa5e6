// Parses the XML body of a request, regardless of its content type. It refuses a DOCTYPE, and with it all custom
// entities.

import { SaxesParser } from 'saxes';
import { limits } from '../base/limits.ts';
import { decodeTextFile } from '../base/text-file.ts';
import { type HttpRequest, readWholeBody } from '../http/request.ts';
import { type DavElement, davNamespace } from './core/xml.ts';
import { DavError } from './dav-error.ts';

const elementMemoryBytes = 200;

/** Undefined for an empty body. Throws 400 for invalid XML, or if the root element has another name. */
export async function readXml(request: HttpRequest, rootName: string): Promise<DavElement | undefined> {
  const bytes = await readWholeBody(request, limits.davXmlBytesMax);
  if (bytes.length === 0) return undefined;
  const parser = new SaxesParser({ xmlns: true });
  const stack: (DavElement | string)[][] = [[]];
  let [elements, nameChars] = [0, 0];
  const refuse = (reason: string): never => {
    throw new DavError(400, `Invalid XML: ${reason}`);
  };
  const addText = (text: string): void => void stack.at(-1)?.push(text);
  parser.on('error', ({ message }) => refuse(message.slice(0, 200)));
  parser.on('doctype', () => refuse('DOCTYPE declarations are not allowed'));
  parser.on('text', addText);
  parser.on('cdata', addText);
  parser.on('opentag', ({ uri: space, local: name, attributes: rawAttributes }) => {
    elements += 1;
    if (stack.length > limits.davXmlDepthMax || elements > limits.davXmlElementsMax)
      refuse('too many elements, or nested too deeply');
    const attributes = Object.values(rawAttributes)
      .filter((each) => each.prefix !== 'xmlns' && each.name !== 'xmlns')
      .map(({ uri, local, value }) => [uri, local, value] as const);
    // A namespace is declared once, but stored and written with each name.
    for (const [uri, local] of [[space, name], ...attributes]) nameChars += uri.length + local.length;
    if (nameChars > limits.davXmlBytesMax) refuse('the names and namespaces are too long');
    const children: (DavElement | string)[] = [];
    stack.at(-1)?.push({ space, name, children, ...(attributes.length === 0 ? {} : { attributes }) });
    stack.push(children);
  });
  parser.on('closetag', () => void stack.pop());
  parser.write(decodeTextFile(bytes) ?? Buffer.from(bytes).toString('latin1')).close();
  if (elements > limits.davPropertiesMax) request.reserve(elements * elementMemoryBytes);
  const root = stack[0]?.find((each) => typeof each !== 'string');
  return root?.space === davNamespace && root.name === rootName ? root : refuse(`the root element must be ${rootName}`);
}

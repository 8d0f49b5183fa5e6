// Parses the XML of a request into elements. Rejects a DOCTYPE, so the sender cannot define entities.

import { SaxesParser } from 'saxes';
import { limits } from '../base/limits.ts';
import { decodeUtf8 } from '../base/utf8.ts';
import type { Xml } from '../model/s3.ts';
import { S3Error } from './core/errors.ts';

interface OpenElement {
  readonly name: string;
  readonly children: Xml[];
  text: string;
}

/** Throws `MalformedXML` if the XML is invalid or its root element has none of these names. */
export function readXml(bytes: Uint8Array, ...names: readonly string[]): Xml {
  const parser = new SaxesParser();
  const stack: OpenElement[] = [{ name: '', children: [], text: '' }];
  let elements = 0;
  const refuse = (reason: string): never => {
    throw new S3Error('MalformedXML', `Invalid XML: ${reason}`);
  };
  const addText = (text: string): void => {
    const inner = stack.at(-1);
    if (inner !== undefined) inner.text += text;
  };
  parser.on('error', ({ message }) => refuse(message.slice(0, 200)));
  parser.on('doctype', () => refuse('DOCTYPE declarations are not allowed'));
  parser.on('text', addText);
  parser.on('cdata', addText);
  parser.on('opentag', ({ name }) => {
    elements += 1;
    if (stack.length > limits.s3XmlDepthMax || elements > limits.s3XmlElementsMax)
      refuse('too many elements, or nested too deeply');
    const local = name.slice(name.indexOf(':') + 1);
    stack.push({ name: /^\w{1,64}$/.test(local) ? local : refuse('unknown element'), children: [], text: '' });
  });
  parser.on('closetag', () => {
    const { name, children, text } = stack.pop() as OpenElement;
    stack.at(-1)?.children.push([name, children.length > 0 ? children : text]);
  });
  parser.write(decodeUtf8(bytes) ?? refuse('the encoding must be UTF-8')).close();
  const root = stack[0]?.children[0];
  return root !== undefined && names.includes(root[0]) ? root : refuse(`the root element must be ${names[0]}`);
}

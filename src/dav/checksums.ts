// ownCloud's `checksums` property, by which rclone compares files. A PUT with a checksum stores SHA-1 and MD5 in an
// extended attribute, together with the content id that they describe: a change through another interface must not
// leave wrong checksums behind.

import { createHash } from 'node:crypto';
import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { ExtendedChange } from '../model/operation.ts';
import { attributeText, hasAttribute, toAttribute } from '../model/s3.ts';
import type { DavCall } from './dav-call.ts';

export const ownCloudNamespace = 'http://owncloud.org/ns';
const attribute = 'offshore.checksums';
const storedPattern = /^([0-9a-f]{32}) (SHA1:[0-9a-f]{40} MD5:[0-9a-f]{32})$/;

export class OwnCloudChecksums {
  readonly #sha1 = createHash('sha1');
  readonly #md5 = createHash('md5');

  add(bytes: Uint8Array): void {
    this.#sha1.update(bytes);
    this.#md5.update(bytes);
  }

  text(): string {
    return `SHA1:${this.#sha1.copy().digest('hex')} MD5:${this.#md5.copy().digest('hex')}`;
  }

  toAttribute(contentId: string): ExtendedChange {
    return toAttribute(attribute, `${contentId.slice(0, 32)} ${this.text()}`);
  }
}

export function hasChecksums(node: NodeInfo | undefined): boolean {
  return node !== undefined && hasAttribute(node, attribute);
}

/**
 * Reports the checksums of files for one PROPFIND. Stale checksums are recomputed, within a budget: without checksums,
 * rclone would compare only sizes and miss the change that made them stale.
 */
export function checksumReader({
  request,
  deps: { files },
}: DavCall): (path: string, node: NodeInfo) => Promise<string | undefined> {
  let bytesLeft: number = limits.davRehashBytesMax;
  return async (path, node) => {
    const [, content, stored] = storedPattern.exec(attributeText(node, attribute) ?? '') ?? [];
    if (content === undefined || node.contentId === undefined) return undefined;
    if (node.contentId.startsWith(content)) return stored;
    if (node.bytes > bytesLeft) return undefined;
    bytesLeft -= node.bytes;
    try {
      const file = await files.open(path, request.signal);
      if (file.node.contentId !== node.contentId) return undefined;
      const checksums = new OwnCloudChecksums();
      for await (const part of request.read(file, { start: 0, end: node.bytes })) checksums.add(part);
      return checksums.text();
    } catch (error) {
      // One unreadable file must not break the listing.
      if (!isOffshoreError(error) || request.signal.aborted) throw error;
      return undefined;
    }
  };
}

// The part of a link that says what it allows and proves that a tracker said so: HMAC-SHA-256 over all of it. Only trackers make tokens and
// look into them; everybody else carries them.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { unreachable } from '../../base/assert.ts';
import { fromBase64Url, toBase64Url } from '../../base/base64.ts';
import { concatBytes, emptyBytes, fromHex, toHex } from '../../base/bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterAge, ContentId, Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import type { Share } from '../../model/share.ts';
import type { BoundLink } from '../../storage/meta/core/access/link-target.ts';
import { readVariant } from '../../storage/meta/core/records/record-parts.ts';
import type { ShareKey } from '../../storage/meta/core/shares.ts';

const format = 1;
const signatureBytes = 32;
/** The key may come to sign other things: they begin otherwise. */
const purpose = 'offshore/share/1';
/** Order is the number in a token: append only. */
const kinds = ['read', 'write', 'add'] as const satisfies readonly Share['kind'][];

/** A moment by both clocks of a leader: the one that counts while somebody leads, and the one on the wall. */
export interface ShareTime {
  readonly age: ClusterAge;
  readonly wallMs: WallMillis;
}

/** What the link was created for. It is stored last, where older trackers ignore it; their tokens have none. */
export type Binding = Pick<BoundLink, 'made' | 'target'>;

export function toToken(share: Share, ends: ShareTime, key: ShareKey, binding?: Binding): string {
  const writer = new ByteWriter().u8(format).varint(key.number).varint(ends.age).varint(ends.wallMs).u8(kinds.indexOf(share.kind)).text(share.path);
  if (share.kind === 'read') writer.bytes(share.contentId === undefined ? emptyBytes : fromHex(share.contentId));
  if (share.kind === 'write') writer.varint(share.replaces ?? 0);
  if (binding !== undefined) writer.varint(binding.made);
  if (binding?.target !== undefined) writer.varint(binding.target.folder).text(binding.target.path === share.path ? '' : binding.target.path);
  const body = writer.finish();
  return toBase64Url(concatBytes([body, sign(body, key)]));
}

/**
 * What the token allows now. Throws `link-refused` for one that no tracker made, and `link-over` once either clock is past the end: a wall clock that is
 * wrong can end a link too early, never too late.
 */
export function readToken(token: string, now: ShareTime, key: ShareKey | undefined): Share & { readonly binding?: Binding } {
  const bytes = fromBase64Url(token);
  if (bytes === undefined || bytes.length <= signatureBytes || key === undefined) throw new OffshoreError('link-refused');
  const body = bytes.subarray(0, -signatureBytes);
  try {
    const reader = new ByteReader(body);
    if (reader.u8() !== format) throw new OffshoreError('link-refused');
    const number = reader.varint();
    // Its key is forgotten, so nobody can tell whether it was ever right; it does not matter any more.
    if (number > 0 && number < key.number) throw new OffshoreError('link-over', {}, { message: 'This link was revoked' });
    if (!timingSafeEqual(sign(body, key), bytes.subarray(-signatureBytes))) throw new OffshoreError('link-refused');
    const share = readShare(reader, now);
    return reader.remaining === 0 ? share : { ...share, binding: readBinding(reader, share) };
  } catch (cause) {
    if (cause instanceof DecodeError) throw new OffshoreError('link-refused', {}, { cause });
    throw cause;
  }
}

function readShare(reader: ByteReader, now: ShareTime): Share {
  const ends = { age: reader.varint(), wallMs: reader.varint() };
  if (now.age >= ends.age || now.wallMs >= ends.wallMs) throw new OffshoreError('link-over', {}, { message: 'This link has expired' });
  const kind = readVariant(reader, kinds);
  const path = reader.text();
  switch (kind) {
    case 'read': {
      const pinned = reader.bytes();
      return { kind, path, ...(pinned.length === 0 ? {} : { contentId: toHex(pinned) as ContentId }) };
    }
    case 'write': {
      const replaces = reader.varint() as LogIndex;
      return { kind, path, ...(replaces === 0 ? {} : { replaces }) };
    }
    case 'add': return { kind, path };
    default: return unreachable(kind);
  }
}

function readBinding(reader: ByteReader, { path }: Share): Binding {
  const made = reader.varint() as LogIndex;
  return reader.remaining === 0 ? { made } : { made, target: { folder: reader.varint() as Ino, path: reader.text() || path } };
}

function sign(body: Uint8Array, key: ShareKey): Uint8Array {
  return createHmac('sha256', fromHex(key.secret)).update(purpose).update(body).digest();
}

/** By its form alone. Closing a cluster ends all of these. */
export function isSignedToken(token: string): boolean {
  return fromBase64Url(token)?.[0] === format;
}

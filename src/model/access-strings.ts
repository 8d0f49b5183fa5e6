// The strings that people copy: the secret of a cluster, invitations, and keys (docs/formats.md, "Strings of access").
// Each names the trackers and their certificate authority, so that its holder trusts no other machine.

import { fromBase64Url, toBase64Url } from '../base/base64.ts';
import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import { count, hexOf, listOf, oneOf, type Shape, struct, text } from '../base/shape.ts';
import { type Authority, nodeRoles } from './access.ts';

export const guestRoles = ['user', ...nodeRoles] as const;
export type GuestRole = (typeof guestRoles)[number];

export interface Invitation {
  readonly role: GuestRole;
  readonly name: string;
  readonly trackers: readonly { readonly name: string; readonly url: string }[];
  readonly authority: Authority;
  /** 32 random bytes, as hex digits. */
  readonly token: string;
}

export interface KeyPair {
  /** 20 capital letters and digits. */
  readonly id: string;
  /** 40 characters. */
  readonly secret: string;
}

/** All that a client needs to get into a closed cluster. */
export interface Credential extends KeyPair {
  readonly trackers: readonly string[];
  readonly authority: Authority;
}

export const keyIdForm = /^[A-Z2-7]{20}$/;

export interface StringForm<Value> {
  format(value: Value): string;
  /** Undefined for any other text. */
  parse(given: string): Value | undefined;
}

export const authorityShape = struct<Authority>({ number: count(), key: hexOf(33) });

/** The secret is 32 bytes, as hex digits. */
export const secretString = stringForm('OFS1.', hexOf(32));

export const invitationString = stringForm(
  'OFSJ1.',
  struct<Invitation>({
    role: oneOf(guestRoles),
    name: text,
    trackers: listOf(struct<Invitation['trackers'][number]>({ name: text, url: text })),
    authority: authorityShape,
    token: hexOf(32),
  }),
);

export const keyString = stringForm(
  'OFSK1.',
  struct<Credential>({ id: text, secret: text, trackers: listOf(text), authority: authorityShape }),
);

/** Lines with one of these strings are kept out of the shell's history. */
export function holdsSecret(line: string): boolean {
  return /\bOFS[JK]?1\.[\w-]{20}/.test(line);
}

function stringForm<Value>(prefix: string, shape: Shape<Value>): StringForm<Value> {
  return {
    format: (value) => {
      const writer = new ByteWriter();
      shape.write(writer, value);
      return prefix + toBase64Url(writer.finish());
    },
    parse: (given) => {
      // Mail programs break long lines.
      const joined = given.replace(/\s+/g, '');
      const bytes = joined.startsWith(prefix) ? fromBase64Url(joined.slice(prefix.length)) : undefined;
      if (bytes === undefined) return undefined;
      try {
        const reader = new ByteReader(bytes);
        const value = shape.read(reader);
        reader.end();
        return value;
      } catch (error) {
        if (error instanceof DecodeError) return undefined;
        throw error;
      }
    },
  };
}

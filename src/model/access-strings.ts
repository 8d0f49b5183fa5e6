// The strings that users copy: the cluster secret, invitations and keys (docs/formats.md, "Access strings").
// Invitations and keys name the trackers and their certificate authority, so that their holder trusts no other machine.

import { fromBase64Url, toBase64Url } from '../base/base64.ts';
import { DecodeError } from '../base/codec.ts';
import { count, decodeShape, encodeShape, hexOf, listOf, oneOf, type Shape, struct, text } from '../base/shape.ts';
import { type Authority, nodeRoles } from './access.ts';

export const inviteeRoles = ['user', ...nodeRoles] as const;
export type InviteeRole = (typeof inviteeRoles)[number];

export interface Invitation {
  readonly role: InviteeRole;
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

/** Everything that a client needs to connect and authenticate to a closed cluster. */
export interface Credential extends KeyPair {
  readonly trackers: readonly string[];
  readonly authority: Authority;
}

export const keyIdPattern = /^[A-Z2-7]{20}$/;

/** Of an S3 key, which may come from another system. It cannot contain the separators of an Authorization header. */
export const accessKeyPattern = /^[^\s\P{ASCII}\p{Cc}/,:=]{3,128}$/u;

export interface AccessStringCodec<Value> {
  format(value: Value): string;
  /** Finds the string in a text such as an email. Undefined if the text contains none, or several different ones. */
  parse(input: string): Value | undefined;
  /** One entry for each occurrence of the prefix; undefined for a string that is incomplete or damaged. */
  parseAll(input: string): readonly (Value | undefined)[];
}

/**
 * Sequences that mail programs insert into a long word: line breaks with quote marks, quoted-printable soft breaks, and
 * invisible break characters.
 */
const gap = String.raw`(?:=?\s[\s>|]*|[\u00ad\u200b]+)`;
const piecesMax = 256;
const occurrencesMax = 64;

export const authorityShape = struct<Authority>({ number: count(), key: hexOf(33) });

const [shortSecret, longSecret] = [accessStringCodec('OFS1.', hexOf(32)), accessStringCodec('OFS2.', hexOf(64))];

/** The secret is 32 bytes, as hex digits. The 32 bytes of an inherited lasting key may follow. */
export const secretString = withParse<string>({
  format: (hex) => (hex.length === 64 ? shortSecret : longSecret).format(hex),
  parseAll: (input) => [...shortSecret.parseAll(input), ...longSecret.parseAll(input)],
});

const invitationFields = {
  name: text,
  trackers: listOf(struct<Invitation['trackers'][number]>({ name: text, url: text })),
  authority: authorityShape,
  token: hexOf(32),
};

export const invitationString = accessStringCodec(
  'OFSJ1.',
  struct<Invitation>({ role: oneOf(inviteeRoles), ...invitationFields }),
);

/** `offshore serve` exchanges it for the invitations of the machine's nodes. */
export type MachineInvitation = Omit<Invitation, 'role'>;

export const machineInvitationString = accessStringCodec('OFSM1.', struct<MachineInvitation>(invitationFields));

export const keyString = accessStringCodec(
  'OFSK1.',
  struct<Credential>({ id: text, secret: text, trackers: listOf(text), authority: authorityShape }),
);

/** Lines with one of these strings are kept out of the shell's history. */
export function containsSecret(line: string): boolean {
  return /\bOFS[JKM]?[12]\.[\w-]{20}/.test(line);
}

/** Whether a text has a complete invitation, key or secret, so that no more lines need to be read. */
export function hasAccessString(input: string): boolean {
  return [invitationString, machineInvitationString, keyString, secretString].some((codec) =>
    codec.parseAll(input).some(Boolean),
  );
}

function accessStringCodec<Value>(prefix: string, shape: Shape<Value>): AccessStringCodec<Value> {
  const start = new RegExp([...prefix].map((letter) => `[${letter}]`).join(`${gap}?`), 'g');
  const format = (value: Value): string => prefix + toBase64Url(encodeShape(shape, value));
  const parseAll = (input: string): readonly (Value | undefined)[] =>
    input
      .split(start)
      .slice(1, 1 + occurrencesMax)
      .map((rest) => readWrapped(rest, shape));
  return withParse({ format, parseAll });
}

function withParse<Value>({ format, parseAll }: Omit<AccessStringCodec<Value>, 'parse'>): AccessStringCodec<Value> {
  return {
    format,
    parseAll,
    parse: (input) => {
      const found = parseAll(input).filter((value) => value !== undefined);
      return new Set(found.map(format)).size === 1 ? found[0] : undefined;
    },
  };
}

/**
 * Joins words until they decode. The encoding is self-delimiting, so the text that follows is not mistaken for a part
 * of the string.
 */
function readWrapped<Value>(rest: string, shape: Shape<Value>): Value | undefined {
  let digits = '';
  for (const piece of rest.split(new RegExp(gap), piecesMax)) {
    const [word = ''] = /^[\w-]*/.exec(piece) ?? [];
    digits += word;
    const value = decode(digits, shape);
    if (value !== undefined || word !== piece) return value;
  }
  return undefined;
}

function decode<Value>(digits: string, shape: Shape<Value>): Value | undefined {
  const bytes = fromBase64Url(digits);
  if (bytes === undefined) return undefined;
  try {
    return decodeShape(shape, bytes);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

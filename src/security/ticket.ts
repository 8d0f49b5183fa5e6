// Tickets: a tracker's statement about a client, for seeders and gateways. The client sends the ticket with a proof
// that is specific to one node, so a compromised node cannot replay what it receives to any other node.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import type { ClusterAge } from '../base/ids.ts';
import { day } from '../base/limits.ts';
import { count, oneOf, struct, text } from '../base/shape.ts';

export interface Ticket {
  /** The name of a user or a seeder. */
  readonly name: string;
  /** The id of a user's key, or a seeder's key in the node list. */
  readonly key: string;
  readonly party: 'link' | 'user' | 'operator' | 'root' | 'seeder';
  readonly chunks: 'read' | 'write';
  readonly made: ClusterAge;
  readonly ends: ClusterAge;
}

const codec = struct<Ticket>({
  name: text,
  key: text,
  party: oneOf(['link', 'user', 'operator', 'root', 'seeder']),
  chunks: oneOf(['read', 'write']),
  made: count(),
  ends: count(),
});

export function dayOf(age: ClusterAge): number {
  return Math.floor(age / day);
}

export function formatTicket(ticket: Ticket): string {
  const writer = new ByteWriter();
  codec.write(writer, ticket);
  return Buffer.from(writer.finish()).toString('base64url');
}

export function proofOf(ticket: string, key: Uint8Array): string {
  return createHmac('sha256', key).update(ticket).digest('base64url');
}

/**
 * Returns the ticket in a `TICKET.PROOF` header if the proof verifies with the key of the day it was issued. The caller
 * must check whether it has expired.
 */
export function readTicket(header: string, keyOf: (day: number) => Uint8Array | undefined): Ticket | undefined {
  const [, body, proof] = /^([\w-]{1,512})\.([\w-]{43})$/.exec(header) ?? [];
  if (body === undefined || proof === undefined) return undefined;
  try {
    const ticket = codec.read(new ByteReader(Buffer.from(body, 'base64url')));
    const key = keyOf(dayOf(ticket.made));
    return key !== undefined && timingSafeEqual(Buffer.from(proofOf(body, key)), Buffer.from(proof))
      ? ticket
      : undefined;
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

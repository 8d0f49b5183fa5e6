// The bytes of members and of the founding map (frozen: the cluster id is a hash over them). Decoding trusts nothing.

import { toHex } from '../../../base/bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from '../../../base/codec.ts';
import type { ClusterId, Incarnation, LogIndex, NodeId, NodeName, Term } from '../../../base/ids.ts';
import type { LogPlace } from '../log/log-store.ts';
import type { Member } from './members.ts';

const foundingMagic = 'offshore/founding/1';
const restoringMagic = 'offshore/restoring/1';

export function writeMember(writer: ByteWriter, member: Member): void {
  writer.varint(member.id).text(member.name).text(member.url).text(member.incarnation);
}

export function readMember(reader: ByteReader): Member {
  const id = readNodeId(reader);
  const name = reader.text() as NodeName;
  const url = reader.text();
  return { id, name, url, incarnation: readIncarnation(reader) };
}

export function writeMembers(writer: ByteWriter, members: readonly Member[]): void {
  writer.varint(members.length);
  for (const member of members) writeMember(writer, member);
}

export function readMembers(reader: ByteReader): readonly Member[] {
  const count = reader.count(4);
  return Array.from({ length: count }, () => readMember(reader));
}

export function readNodeId(reader: ByteReader): NodeId {
  const id = reader.varint();
  // The next one must be a number too.
  if (id === 0 || id === Number.MAX_SAFE_INTEGER) throw new DecodeError('Raft id is out of range');
  return id as NodeId;
}

export function readIncarnation(reader: ByteReader): Incarnation {
  const text = reader.text();
  if (!/^[0-9a-f]{32}$/.test(text)) throw new DecodeError('an incarnation must be 32 hex digits');
  return text as Incarnation;
}

/** Ids follow each other; later ones follow from these. */
function readFounders(reader: ByteReader): readonly Member[] {
  const members = readMembers(reader);
  const first = members[0]?.id ?? 1;
  if (members.some((member, at) => member.id !== first + at)) throw new DecodeError('initial trackers must be numbered consecutively');
  return members;
}

/** Entry 1 of every log: who founded the cluster, in the order of their ids. */
export function encodeFounding(members: readonly Member[]): Uint8Array {
  const writer = new ByteWriter();
  writer.text(foundingMagic);
  writeMembers(writer, members);
  return writer.finish();
}

export function decodeFounding(bytes: Uint8Array): readonly Member[] {
  const restored = decodeRestoring(bytes);
  if (restored !== undefined) return restored.members;
  const reader = new ByteReader(bytes);
  if (reader.text() !== foundingMagic) throw new DecodeError('not a list of initial trackers');
  const members = readFounders(reader);
  reader.end();
  return members;
}

/** What stands for the founding map in a cluster that was restored: its log begins after `at`, its first state is the backup. */
export interface Restoring {
  /** Founding map of the cluster that it goes on from. */
  readonly before: Uint8Array;
  readonly members: readonly Member[];
  /** Digest of the backup. */
  readonly backup: string;
  readonly at: LogPlace;
}

export function encodeRestoring(restoring: Restoring): Uint8Array {
  const writer = new ByteWriter().text(restoringMagic).bytes(restoring.before);
  writeMembers(writer, restoring.members);
  return writer.text(restoring.backup).varint(restoring.at.index).varint(restoring.at.term).finish();
}

/** Undefined for the founding map of a cluster that began empty. */
export function decodeRestoring(bytes: Uint8Array): Restoring | undefined {
  const reader = new ByteReader(bytes);
  if (reader.text() !== restoringMagic) return undefined;
  const before = reader.bytes();
  const members = readFounders(reader);
  const restoring = { before, members, backup: reader.text(), at: { index: reader.varint() as LogIndex, term: reader.varint() as Term } };
  reader.end();
  return restoring;
}

/** The cluster is named by what it was founded with first: a restored one is still the same. */
export function clusterIdOf(founding: Uint8Array, sha256: (bytes: Uint8Array) => Uint8Array): ClusterId {
  let first = founding;
  // A loop, because a stranger may say that it was restored a million times.
  for (let restoring = decodeRestoring(first); restoring !== undefined; restoring = decodeRestoring(first)) first = restoring.before;
  return toHex(sha256(first)) as ClusterId;
}

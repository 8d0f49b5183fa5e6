// Bytes of a log entry: format, times of the leader, then commands, each with its length. Frozen (docs/formats.md): append tags, never change one.
// An unknown format or tag is `version-unsupported`: the tracker must exit, because skipping a command would fork its state.

import { unreachable } from '../../../../base/assert.ts';
import { ByteReader, ByteWriter, DecodeError } from '../../../../base/codec.ts';
import { OffshoreError } from '../../../../base/errors.ts';
import type { ChunkId, ClusterAge, ClusterId, Incarnation, Ino, JobId, LogIndex, NodeName, PageId, SeederId, SessionId, WallMillis } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { FileContent, OperationId } from '../../../../model/operation.ts';
import { backupChangeShape } from '../backup/records.ts';
import type { BatchCommand, Command, ConfigSetting, CondemnItem, Entry, LayoutMove, RecoverStreamCommand, RemovedTree, SettleItem, SettleProof, SystemCommand } from '../command.ts';
import { encryptionChangeShape } from '../encryption/records.ts';
import { eventQueueChangeShape } from '../s3/event-queues.ts';
import { inspectionsShape } from '../sharing/records.ts';
import { readContent, writeContent } from './content-codec.ts';
import { readOperation, writeOperation } from './operation-codec.ts';
import { readClassCode, readHexField, readHexText, readSigned, readSince, readVariant, writeHex, writeSigned, writeSince } from '../records/record-parts.ts';
import { readSeederState, writeSeederState } from '../records/records-cluster.ts';
import { named, readJobProgress, readJobSpec, readMaybe, writeJobProgress, writeJobSpec, writeMaybe } from '../records/records-jobs.ts';
import { readRecordName, writeRecordName } from '../records/records-change.ts';
import { isConfigName } from '../settings.ts';
import type { TransientFile } from '../history/thinning.ts';
import { blob, count, listOf, maybe, oneOf, struct } from '../../../../base/shape.ts';
import { accessChangeShape, requesterShape } from '../access/change.ts';
import { clockReviewShape } from '../time/time-record.ts';

const entryFormat = 1;

/** Order is the wire number: append only. */
const commandKinds = [
  'batch', 'found', 'register-session', 'close-session', 'expire-sessions', 'register-seeder', 'seeder-state', 'set-layout', 'settle', 'condemn',
  'forget-condemned', 'expire-uploads', 'trim-feed', 'set-config', 'raise-level', 'restored', 'remove-seeder', 'label-seeder', 'prune', 'reap', 'collect-now',
  'start-job', 'steer-job', 'note-job', 'convert', 'split', 'forget-kept',
  'expire-locks', 'renew-share-key', 'give-up', 'thin', 'relocate', 'recall-leases', 'expire-leases', 'batch-of-holder', 'access', 'batch-of-user',
  'recover-stream', 'backup', 'events', 'encryption',
  'inspected-batch', 'clock',
] as const satisfies readonly (Command['kind'] | 'batch-of-holder' | 'batch-of-user' | 'inspected-batch')[];

const maybeAsker = maybe(requesterShape);
const recoveryShape = struct<Omit<RecoverStreamCommand, 'kind'>>({
  top: count(), file: count(), opened: count(), first: count(), records: listOf(blob), rest: oneOf(['some', 'none']),
});

const graces = ['kept', 'skipped'] as const;
const losses = ['moved', 'lost'] as const;
const collected = ['history', 'chunks'] as const;
const steers = ['running', 'paused', 'cancelled'] as const;
const notedStates = ['running', 'done', 'failed'] as const;

/** Head of an entry and commands encoded before, so that a leader measures a command once. */
export function encodeEntry(head: { readonly wallMs: WallMillis; readonly clusterAge: ClusterAge }, commands: readonly Uint8Array[]): Uint8Array {
  const bytes = commands.reduce((sum, command) => sum + command.length + 4, 32);
  const writer = new ByteWriter(bytes).u8(entryFormat);
  writeSigned(writer, head.wallMs);
  writer.varint(head.clusterAge).varint(commands.length);
  for (const command of commands) writer.bytes(command);
  return writer.finish();
}

/** Throws DecodeError on damage, `version-unsupported` on what a newer program wrote. */
export function decodeEntry(bytes: Uint8Array): Entry {
  const reader = new ByteReader(bytes);
  if (reader.u8() !== entryFormat) throw new OffshoreError('version-unsupported', { what: 'log entry' });
  const wallMs = readSigned(reader) as WallMillis;
  const clusterAge = reader.varint() as ClusterAge;
  const count = reader.count(2);
  if (count > limits.entryCommandsMax) throw new DecodeError('entry has too many commands');
  const commands = reader.items(count, () => decodeCommand(reader.bytes()));
  reader.end();
  return { wallMs, clusterAge, commands };
}

export function encodeCommand(command: Command): Uint8Array {
  const isHolders = command.kind === 'batch' && command.holder !== undefined;
  const writer = new ByteWriter(160);
  // The batch follows, with a tag of its own.
  if (command.kind === 'batch' && command.inspections !== undefined) inspectionsShape.write(writer.u8(commandKinds.indexOf('inspected-batch')), command.inspections);
  if (command.kind === 'batch' && command.by !== undefined) requesterShape.write(writer.u8(commandKinds.indexOf('batch-of-user')), command.by);
  writer.u8(commandKinds.indexOf(isHolders ? 'batch-of-holder' : command.kind));
  if (command.kind === 'batch') {
    if (command.holder !== undefined) writeHex(writer, command.holder);
    writer.u8(command.session === undefined ? 0 : 1);
    if (command.session !== undefined) writer.varint(command.session.id).varint(command.session.firstSequence).varint(command.session.firstUnacked);
    writeHex(writer, command.operation);
    writer.text(command.user).varint(command.operations.length);
    for (const operation of command.operations) writeOperation(writer, operation);
  } else {
    writeSystem(writer, command);
  }
  return writer.finish();
}

export function decodeCommand(bytes: Uint8Array): Command {
  const reader = new ByteReader(bytes);
  const kind = commandKinds[reader.u8()];
  if (kind === undefined) throw new OffshoreError('version-unsupported', { what: 'log command' });
  const command = readCommand(reader, kind);
  reader.end();
  return command;
}

function readCommand(reader: ByteReader, kind: (typeof commandKinds)[number]): Command {
  if (kind === 'inspected-batch') {
    const inspections = inspectionsShape.read(reader);
    if (commandKinds[reader.u8()] !== 'batch-of-user') throw new DecodeError('inspections must be followed by the batch of a user');
    return { inspections, ...(readCommand(reader, 'batch-of-user') as BatchCommand) };
  }
  if (kind === 'batch-of-user') {
    const by = requesterShape.read(reader);
    const inner = commandKinds[reader.u8()];
    if (inner !== 'batch' && inner !== 'batch-of-holder') throw new DecodeError('a credential must be followed by a batch');
    return { by, ...(readCommand(reader, inner) as BatchCommand) };
  }
  if (kind === 'batch-of-holder') return { holder: readHexField(reader, 16), ...readBatch(reader) };
  return kind === 'batch' ? readBatch(reader) : readSystem(reader, kind);
}

function readBatch(reader: ByteReader): BatchCommand {
  const inSession = readVariant(reader, ['none', 'named'] as const) === 'named';
  const session = inSession ? { id: reader.varint() as SessionId, firstSequence: reader.varint(), firstUnacked: reader.varint() } : undefined;
  const operation = readHexField(reader, 16) as OperationId;
  const user = reader.text();
  const count = reader.count(2);
  if (count > limits.entryCommandsMax) throw new DecodeError('batch has too many operations');
  const operations = reader.items(count, () => readOperation(reader));
  return session === undefined ? { kind: 'batch', operation, user, operations } : { kind: 'batch', session, operation, user, operations };
}

function writeSystem(writer: ByteWriter, command: SystemCommand): void {
  switch (command.kind) {
    case 'found':
      writer.text(command.cluster).varint(command.level);
      writeEach(writer, command.settings, (setting) => writeSetting(writer, setting));
      return;
    case 'register-session': writer.text(command.user); return;
    case 'close-session': writer.varint(command.session); return;
    case 'expire-sessions': writeEach(writer, command.sessions, (session) => writer.varint(session)); return;
    case 'register-seeder':
      writer.text(command.name).text(command.incarnation).text(command.url).text(command.zone).text(command.host).varint(command.capacityBytes);
      return;
    case 'seeder-state': writeSeederState(writer.varint(command.seeder), command.state); return;
    case 'remove-seeder': writer.varint(command.seeder).u8(losses.indexOf(command.data)); return;
    case 'label-seeder': writeMaybe(writer.varint(command.seeder), command.label); return;
    case 'set-layout':
      writer.u16(command.classCode).varint(command.partitions).varint(command.basedOn);
      writeEach(writer, command.moves, (move) => writeMove(writer, move));
      return;
    case 'split': writer.u16(command.classCode).varint(command.partitions); return;
    case 'settle': writeEach(writer, command.items, (item) => writeSettle(writer, item)); return;
    case 'condemn':
      writer.u8(graces.indexOf(command.grace));
      writeEach(writer, command.chunks, (item) => writeHex(writer.u16(item.classCode).varint(item.bytes), item.chunk));
      return;
    case 'forget-condemned': writeEach(writer, command.chunks, (item) => writeHex(writer.u16(item.classCode), item.chunk)); return;
    case 'expire-uploads': writeEach(writer, command.uploads, (upload) => writeHex(writer, upload)); return;
    case 'trim-feed': writeEach(writer, command.rows, (row) => writer.varint(row.index).varint(row.events)); return;
    case 'prune':
      writer.u8(graces.indexOf(command.age));
      writeEach(writer, command.changes, (change) => writeSince(writer, change));
      return;
    case 'reap': writeEach(writer, command.trees, (tree) => writeTree(writer, tree)); return;
    case 'give-up': writeEach(writer, command.versions, ({ ino, until }) => writeSince(writer.varint(ino), until)); return;
    case 'thin':
      writeEach(writer, command.versions, ({ ino, until }) => writeSince(writer.varint(ino), until));
      writeEach(writer, command.files, (file) => writeBriefFile(writer, file));
      return;
    case 'forget-kept':
      writeEach(writer, command.versions, ({ snapshot, version }) => {
        writeRecordName(writer.varint(snapshot), version.of);
        writeSince(writer, version.until);
      });
      return;
    case 'collect-now': writer.u8(collected.indexOf(command.what)); return;
    case 'start-job': writeJobSpec(writer.text(command.user), command.spec); return;
    case 'steer-job': writer.varint(command.job).u8(steers.indexOf(command.to)); return;
    case 'note-job': writeMaybe(writeJobProgress(writer.varint(command.job).u8(notedStates.indexOf(command.state)), command.progress), command.problem); return;
    case 'convert': writeContent(writer.varint(command.ino).varint(command.version), command.content); return;
    case 'relocate':
      writeHex(writer.u16(command.classCode).varint(command.bundle.bytes), command.bundle.chunk);
      writeEach(writer.varint(command.stamp), command.files, ({ content, from, offset }) => writeHex(writer.varint(content).varint(offset), from));
      return;
    case 'recall-leases':
    case 'expire-leases': writeEach(writer, command.tops, (top) => writer.varint(top)); return;
    case 'backup': backupChangeShape.write(writer, command.change); return;
    case 'events': eventQueueChangeShape.write(writer, command.change); return;
    case 'encryption': encryptionChangeShape.write(writer, command.change); return;
    case 'recover-stream': recoveryShape.write(writer, command); return;
    case 'expire-locks': writeEach(writer, command.paths, (path) => writer.text(path)); return;
    case 'renew-share-key': writeHex(writer.varint(command.replaces), command.secret); return;
    case 'access':
      maybeAsker.write(writer, command.by);
      accessChangeShape.write(writer, command.change);
      return;
    case 'set-config': writeSetting(writer, command.setting); return;
    case 'raise-level': writer.varint(command.level); return;
    case 'clock': clockReviewShape.write(writer, command.review); return;
    case 'restored': writer.varint(command.from); return;
    default: return unreachable(command);
  }
}

function readSystem(reader: ByteReader, kind: SystemCommand['kind']): SystemCommand {
  switch (kind) {
    case 'found': return {
      kind, cluster: readHexText(reader, 64) as ClusterId, level: reader.varint(), settings: reader.list(2, () => readSetting(reader)),
    };
    case 'register-session': return { kind, user: reader.text() };
    case 'close-session': return { kind, session: reader.varint() as SessionId };
    case 'expire-sessions': return { kind, sessions: reader.list(1, () => reader.varint() as SessionId) };
    case 'register-seeder': return {
      kind, name: reader.text() as NodeName, incarnation: readHexText(reader, 32) as Incarnation, url: reader.text(), zone: reader.text(),
      host: reader.text(), capacityBytes: reader.varint(),
    };
    case 'seeder-state': return { kind, seeder: reader.varint() as SeederId, state: readPresentState(reader) };
    case 'remove-seeder': return { kind, seeder: reader.varint() as SeederId, data: readVariant(reader, losses) };
    case 'label-seeder': return { kind, seeder: reader.varint() as SeederId, ...named('label', readMaybe(reader)) };
    case 'set-layout': return {
      kind, classCode: readClassCode(reader), partitions: reader.varint(), basedOn: reader.varint() as LogIndex,
      moves: reader.list(2, () => readMove(reader)),
    };
    case 'split': return { kind, classCode: readClassCode(reader), partitions: reader.varint() };
    case 'settle': return { kind, items: reader.list(4, () => readSettle(reader)) };
    case 'condemn': return { kind, grace: readVariant(reader, graces), chunks: reader.list(35, () => readCondemn(reader)) };
    case 'forget-condemned': return {
      kind, chunks: reader.list(34, () => ({ classCode: readClassCode(reader), chunk: readHexField(reader, 32) as ChunkId })),
    };
    case 'expire-uploads': return { kind, uploads: reader.list(16, () => readHexField(reader, 16)) };
    case 'trim-feed': return { kind, rows: reader.list(2, () => ({ index: reader.varint() as LogIndex, events: reader.varint() })) };
    case 'prune': return { kind, age: readVariant(reader, graces), changes: reader.list(2, () => readSince(reader)) };
    case 'reap': return { kind, trees: reader.list(4, () => readTree(reader)) };
    case 'give-up': return { kind, versions: reader.list(3, () => ({ ino: reader.varint() as Ino, until: readSince(reader) })) };
    case 'thin': return {
      kind, versions: reader.list(3, () => ({ ino: reader.varint() as Ino, until: readSince(reader) })), files: reader.list(4, () => readBriefFile(reader)),
    };
    case 'forget-kept': return { kind, versions: reader.list(5, () => ({ snapshot: reader.varint() as LogIndex, version: { of: readRecordName(reader), until: readSince(reader) } })) };
    case 'collect-now': return { kind, what: readVariant(reader, collected) };
    case 'start-job': return { kind, user: reader.text(), spec: readJobSpec(reader) };
    case 'steer-job': return { kind, job: reader.varint() as JobId, to: readVariant(reader, steers) };
    case 'note-job': {
      const head = { kind, job: reader.varint() as JobId, state: readVariant(reader, notedStates) };
      return { ...head, progress: readJobProgress(reader), ...named('problem', readMaybe(reader)) };
    }
    case 'convert': return { kind, ino: reader.varint() as Ino, version: reader.varint() as LogIndex, content: readChunked(reader) };
    case 'relocate': {
      const head = { kind, classCode: readClassCode(reader) };
      const bytes = reader.varint();
      const bundle = { bytes, chunk: readHexField(reader, 32) as ChunkId };
      const stamp = reader.varint() as LogIndex;
      return { ...head, bundle, stamp, files: reader.list(34, () => ({ content: reader.varint(), offset: reader.varint(), from: readHexField(reader, 32) as PageId })) };
    }
    case 'recall-leases':
    case 'expire-leases': return { kind, tops: reader.list(1, () => reader.varint() as Ino) };
    case 'backup': return { kind, change: backupChangeShape.read(reader) };
    case 'events': return { kind, change: eventQueueChangeShape.read(reader) };
    case 'encryption': return { kind, change: encryptionChangeShape.read(reader) };
    case 'recover-stream': return { kind, ...recoveryShape.read(reader) };
    case 'expire-locks': return { kind, paths: reader.list(1, () => reader.text()) };
    case 'renew-share-key': return { kind, replaces: reader.varint(), secret: readHexField(reader, 32) };
    case 'access': {
      const by = maybeAsker.read(reader);
      return { kind, ...(by === undefined ? {} : { by }), change: accessChangeShape.read(reader) };
    }
    case 'set-config': return { kind, setting: readSetting(reader) };
    case 'raise-level': return { kind, level: reader.varint() };
    case 'clock': return { kind, review: clockReviewShape.read(reader) };
    case 'restored': return { kind, from: reader.varint() as LogIndex };
    default: return unreachable(kind);
  }
}

function readPresentState(reader: ByteReader): Extract<SystemCommand, { kind: 'seeder-state' }>['state'] {
  const state = readSeederState(reader);
  if (state === 'removed') throw new DecodeError('removing a seeder requires the remove-seeder command');
  return state;
}

function writeBriefFile(writer: ByteWriter, { ino, since, again }: TransientFile): void {
  writeSince(writer.varint(ino), since);
  writer.u8(again === undefined ? 0 : 1);
  if (again !== undefined) writeSince(writer, again);
}

function readBriefFile(reader: ByteReader): TransientFile {
  const file = { ino: reader.varint() as Ino, since: readSince(reader) };
  return readVariant(reader, ['taken', 'left'] as const) === 'taken' ? file : { ...file, again: readSince(reader) };
}

function writeTree(writer: ByteWriter, tree: RemovedTree): void {
  writeSince(writer, tree.since);
  writer.varint(tree.ino);
  writeEach(writer, tree.below, ({ parent, name }) => writer.varint(parent).text(name));
}

function readTree(reader: ByteReader): RemovedTree {
  return { since: readSince(reader), ino: reader.varint() as Ino, below: reader.list(2, () => ({ parent: reader.varint() as Ino, name: reader.text() })) };
}

function readChunked(reader: ByteReader): Extract<FileContent, { kind: 'chunked' }> {
  const content = readContent(reader);
  if (content.kind !== 'chunked') throw new DecodeError('converted content must be chunked');
  return content;
}

function writeEach<Item>(writer: ByteWriter, items: readonly Item[], write: (item: Item) => unknown): void {
  writer.varint(items.length);
  for (const item of items) write(item);
}

function writeSetting(writer: ByteWriter, setting: ConfigSetting): void {
  writer.text(setting.name).text(setting.value);
}

function readSetting(reader: ByteReader): ConfigSetting {
  const name = reader.text();
  const value = reader.text();
  if (!isConfigName(name)) throw new OffshoreError('version-unsupported', { what: 'setting in the log', name });
  return { name, value };
}

function writeMove(writer: ByteWriter, move: LayoutMove): void {
  writer.varint(move.partition);
  writeEach(writer, move.now, (seeder) => writer.varint(seeder));
}

function readMove(reader: ByteReader): LayoutMove {
  return { partition: reader.varint(), now: reader.list(1, () => reader.varint() as SeederId) };
}

function writeSettle(writer: ByteWriter, item: SettleItem): void {
  writer.u16(item.classCode).varint(item.partition).varint(item.since);
  writeEach(writer, item.proofs, (proof) => writer.varint(proof.seeder).varint(proof.index).varint(proof.deletionsPending));
}

function readSettle(reader: ByteReader): SettleItem {
  const head = { classCode: readClassCode(reader), partition: reader.varint(), since: reader.varint() as LogIndex };
  const proofs = reader.list(3, (): SettleProof => ({
    seeder: reader.varint() as SeederId, index: reader.varint() as LogIndex, deletionsPending: reader.varint(),
  }));
  return { ...head, proofs };
}

function readCondemn(reader: ByteReader): CondemnItem {
  const classCode = readClassCode(reader);
  const bytes = reader.varint();
  if (bytes > limits.chunkBytesMax) throw new DecodeError('chunk is larger than the limit');
  return { classCode, bytes, chunk: readHexField(reader, 32) as ChunkId };
}

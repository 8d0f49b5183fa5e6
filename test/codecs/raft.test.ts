// Every format of the trackers' logs and of what they tell each other.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { emptyBytes } from '../../src/base/bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from '../../src/base/codec.ts';
import { crc32c } from '../../src/base/crc32c.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { ClusterId, Incarnation, LogIndex, NodeId, NodeName } from '../../src/base/ids.ts';
import { confChangeOf, encodeConfChange } from '../../src/raft/core/conf-change-codec.ts';
import type { ConfChange, ConfChangeV2, Entry } from '../../src/raft/core/types.ts';
import { decodeClusterConfig, decodeNewMembers, encodeClusterConfig, encodeNewMembers } from '../../src/raft/driver/members/cluster-config.ts';
import { readConfState, writeConfState } from '../../src/raft/driver/members/conf-state-codec.ts';
import { readEntry, writeEntry } from '../../src/raft/driver/log/entry-codec.ts';
import { FrameReader } from '../../src/raft/driver/transport/frame-reader.ts';
import { decodeIdentityAnswer, encodeIdentityAnswer, type IdentityAnswer } from '../../src/raft/driver/members/identity-answer.ts';
import { type Identity, markJoined, openIdentity } from '../../src/raft/driver/members/identity-file.ts';
import { toBlocks } from '../../src/raft/driver/log/log-blocks.ts';
import {
  blockKey, decodeBlock, decodeBoundary, decodeHead, decodeLogIdentity, decodeRow, decodeState, encodeBlock, encodeBoundary, encodeHead, encodeLogIdentity,
  encodeRow, encodeState, keys, rowKey, type Head, type Row,
} from '../../src/raft/driver/log/log-records.ts';
import type { InstalledState, LogIdentity } from '../../src/raft/driver/log/log-store.ts';
import { decodeFounding, decodeRestoring, encodeFounding, encodeRestoring, type Restoring } from '../../src/raft/driver/members/member-codec.ts';
import { decodeSnapshotPage, encodeSnapshotPage, type SnapshotPage } from '../../src/raft/driver/snapshots/snapshot-page.ts';
import { decodeTicket, encodeTicket, type SnapshotTicket } from '../../src/raft/driver/snapshots/snapshot-ticket.ts';
import { encodeFrame, frameHeaderBytes, type Frame } from '../../src/raft/driver/transport/wire.ts';
import { bytes, hex, list, number, plain, text, u32 } from '../support/arbitraries.ts';
import { codecLaws, resealRecord } from '../support/codec-laws.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryFileIo } from '../support/memory-file-io.ts';
import { runs } from '../support/properties.ts';
import { clusterConfig, confChange, confChangeV2, confState, entries, frame, member, nodeId, place } from '../support/raft-arbitraries.ts';

codecLaws<Frame>(test, { name: 'frame', values: frame, encode: encodeFrame, decode: decodeFrame, reseal: resealFrame });

function decodeFrame(stream: Uint8Array): Frame {
  const [first, ...more] = new FrameReader().push(stream);
  // A reader that waits for more has shown nothing, which is as good as a refusal.
  if (first === undefined || more.length > 0 || first.bytes + frameHeaderBytes !== stream.length) throw new DecodeError('not one frame');
  return first.frame;
}

function resealFrame(stream: Uint8Array): Uint8Array {
  const body = stream.subarray(frameHeaderBytes);
  return new ByteWriter().u32(body.length).u32(crc32c(body)).raw(body).finish();
}

/** A codec that is part of others, read to the end of its bytes. */
function whole<T>(read: (reader: ByteReader) => T): (input: Uint8Array) => T {
  return (input) => {
    const reader = new ByteReader(input);
    const value = read(reader);
    reader.end();
    return value;
  };
}

function mustBe<T>(value: T | undefined): T {
  if (value === undefined) throw new DecodeError('something else');
  return value;
}

/** No bytes are the short form of one value; all others are what is tried. */
function notEmpty<T>(decode: (input: Uint8Array) => T): (input: Uint8Array) => T {
  return (input) => {
    if (input.length === 0) throw new DecodeError('empty');
    return decode(input);
  };
}

/** Checksums cover the key, hence a record that names another one cannot come from our hand; its reader compares them all the same. */
function under<T>(first: (value: T) => number, expected: number, decode: (input: Uint8Array) => T): (input: Uint8Array) => T {
  return (input) => {
    const value = decode(input);
    if (first(value) !== expected) throw new DecodeError('another record');
    return value;
  };
}

function written<T>(write: (writer: ByteWriter, value: T) => void): (value: T) => Uint8Array {
  return (value) => {
    const writer = new ByteWriter(1);
    write(writer, value);
    return writer.finish();
  };
}

codecLaws<Entry>(test, {
  name: 'entry', values: entries(1).map(([entry]) => ({ ...entry as Entry, index: 7 })),
  encode: written(writeEntry), decode: whole((reader) => readEntry(reader, 7)),
});
const founders = fc.tuple(list(member), fc.nat(2 ** 40)).map(([all, before]) => all.map((each, at) => ({ ...each, id: (before + at + 1) as NodeId })));
codecLaws(test, { name: 'Raft configuration', values: confState, encode: written(writeConfState), decode: whole(readConfState) });
codecLaws(test, { name: 'cluster configuration', values: clusterConfig, encode: encodeClusterConfig, decode: notEmpty(decodeClusterConfig) });
codecLaws(test, { name: 'new members', values: list(member), encode: encodeNewMembers, decode: notEmpty(decodeNewMembers) });
codecLaws(test, { name: 'founding map', values: founders, encode: encodeFounding, decode: decodeFounding });
codecLaws<Restoring>(test, {
  name: 'founding map of a restored cluster', values: plain({ before: bytes, members: founders, backup: text, at: place }), encode: encodeRestoring, decode: (input) => mustBe(decodeRestoring(input)),
});
codecLaws<ConfChange>(test, {
  name: 'change of one member', values: confChange, encode: encodeConfChange, decode: (data) => confChangeOf({ type: 'conf-change', data }) as ConfChange,
});
codecLaws<ConfChangeV2>(test, {
  name: 'change of members', values: confChangeV2, encode: encodeConfChange, decode: notEmpty((data) => confChangeOf({ type: 'conf-change-v2', data }) as ConfChangeV2),
});

const head = plain<Head>({ seq: number, rowFirst: number, last: place, hardState: plain({ term: number, vote: number, commit: number }) });
const row = plain<Row>({ n: fc.constant(9), crc: u32, crcBefore: u32 });
const state = plain<InstalledState>({ folder: text, at: place });
const identity = plain<LogIdentity>({ cluster: text, id: nodeId, incarnation: hex(16), founding: bytes });
const block = entries(1).map((all) => toBlocks(all.map((entry, at) => ({ ...entry, index: 40 + at })))[0]).filter((each) => each !== undefined);

codecLaws(test, { name: 'head of the log', values: head, encode: encodeHead, decode: decodeHead, reseal: resealRecord(keys.head) });
codecLaws(test, { name: 'row of the chain', values: row, encode: encodeRow, decode: under((each) => each.n, 9, (data) => decodeRow(rowKey(9), data)), reseal: resealRecord(rowKey(9)) });
codecLaws(test, { name: 'boundary of the log', values: place, encode: encodeBoundary, decode: decodeBoundary, reseal: resealRecord(keys.boundary) });
codecLaws(test, { name: 'state of the log', values: state, encode: encodeState, decode: decodeState, reseal: resealRecord(keys.state) });
codecLaws(test, { name: 'identity of the log', values: identity, encode: encodeLogIdentity, decode: decodeLogIdentity, reseal: resealRecord(keys.identity) });
codecLaws(test, {
  name: 'block of the log', values: block, encode: encodeBlock,
  decode: under((each) => each.first, 40, (data) => decodeBlock(blockKey(40 as LogIndex), data)), reseal: resealRecord(blockKey(40 as LogIndex)),
});

const who = { name: text, incarnation: hex(16) };
const answer: fc.Arbitrary<IdentityAnswer> = fc.oneof(
  plain<IdentityAnswer & { readonly kind: 'empty' }>({ kind: fc.constant('empty'), ...who, initial: list(plain({ name: text, url: text })), drawnMs: number, backup: hex(32) }, 'backup'),
  plain<IdentityAnswer & { readonly kind: 'member' }>({ kind: fc.constant('member'), ...who, cluster: text, founding: bytes, members: list(member) }),
);
const ticket = plain<SnapshotTicket>({ id: fc.stringMatching(/^[0-9a-z-]{1,80}$/), config: bytes });
const page = plain<SnapshotPage>({ entries: list(plain({ key: bytes, value: bytes })), place: fc.constantFrom('more', 'end') });

codecLaws(test, { name: 'answer to who are you', values: answer, encode: encodeIdentityAnswer, decode: decodeIdentityAnswer });
codecLaws(test, { name: 'ticket for a state', values: ticket, encode: encodeTicket, decode: decodeTicket });
codecLaws(test, { name: 'page of a state', values: page, encode: encodeSnapshotPage, decode: decodeSnapshotPage, reseal: resealRecord(emptyBytes) });

const seat = plain<{ readonly cluster: ClusterId; readonly id: NodeId }>({ cluster: hex(32), id: nodeId });

test('identity file: who a tracker is comes back, and damage is never taken for another', async () => {
  await fc.assert(fc.asyncProperty(text, hex(16), seat, fc.nat(), fc.option(fc.nat()), async (name, incarnation, place, wallMs, where) => {
    const files = new MemoryFileIo();
    const open = (): Promise<Identity> => openIdentity({ folder: 'data', name: name as NodeName }, { files, drawIncarnation: () => incarnation as Incarnation, clock: new ManualClock({ wallMs }) });
    const joined = await markJoined('data', await open(), place, files);
    assert.equal(joined, { name, incarnation, drawnMs: wallMs, stage: { kind: 'joined', ...place } });
    const length = mustExist(await files.readFile('data/identity'), 'it was written').length;
    if (where !== null) files.flipBit('data/identity', where % length, where % 8);
    const found = await open().catch((error: unknown) => error);
    if (where === null) assert.equal(found, joined);
    else assert.ok(isOffshoreError(found, 'log-damaged'), String(found));
  }), runs(200));
});

test.run();

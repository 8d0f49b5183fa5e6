// Frames in a stream: read whatever way the bytes are cut, in lanes by what they carry. What holds for their bytes is in test/codecs.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../../../test/support/properties.ts';
import { frame, message } from '../../../../test/support/raft-arbitraries.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { DecodeError } from '../../../base/codec.ts';
import { makeMessage } from '../../core/message.ts';
import type { Message } from '../../core/types.ts';
import { FrameReader } from './frame-reader.ts';
import { encodeFrame, laneOf, type Frame } from './wire.ts';

test('frames come out as they went in, wherever the stream is cut', () => {
  fc.assert(fc.property(fc.array(frame, { maxLength: 6 }), fc.array(fc.nat(), { maxLength: 8 }), (frames, cuts) => {
    const stream = concatBytes(frames.map(encodeFrame));
    const places = [...cuts.map((cut) => cut % (stream.length + 1)), stream.length].sort((left, right) => left - right);
    const reader = new FrameReader();
    let at = 0;
    const found: Frame[] = [];
    for (const place of places) {
      for (const read of reader.push(stream.subarray(at, place))) found.push(read.frame);
      at = place;
    }
    assert.equal(found, frames);
  }), runs(300));
});

test('a message of the local threads does not travel', () => {
  const local: Message = {
    type: 'MsgStorageAppend', from: 1, to: 2, term: 1, logTerm: 1, index: 1, commit: 1, vote: 0, entries: [], reject: false, rejectHint: 0,
    snapshot: undefined, context: new Uint8Array(0), responses: [],
  };
  assert.throws(() => new FrameReader().push(encodeFrame({ kind: 'message', message: local })), (error: unknown) => error instanceof DecodeError);
});

test('only entries and states take the bulk lane', () => {
  fc.assert(fc.property(message, (sent) => assert.is(laneOf(sent), sent.type === 'MsgSnap' || (sent.type === 'MsgApp' && sent.entries.length > 0) ? 'bulk' : 'control')), runs(100));
});

test('reads travel with the heartbeats, not behind entries', () => {
  const entries = [{ index: 0, term: 0, type: 'normal' as const, data: new Uint8Array(8) }];
  assert.equal([laneOf(makeMessage('MsgReadIndex', { entries })), laneOf(makeMessage('MsgReadIndexResp', { entries }))], ['control', 'control']);
  assert.equal([laneOf(makeMessage('MsgApp', { entries })), laneOf(makeMessage('MsgApp', {}))], ['bulk', 'control']);
});

test.run();

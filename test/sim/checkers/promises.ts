// Promises that leave a tracker, read off the wire: a vote or an acknowledgement must already be what a crash would leave, nobody votes
// for two in one term, crashes or not (Raft 5.2, 5.4; pitfalls P1, P2, P6). Who leads is `elections.ts`.

import { assert } from '../../../src/base/assert.ts';
import { decodeFrameBody, frameHeaderBytes } from '../../../src/raft/driver/transport/wire.ts';
import type { Message } from '../../../src/raft/core/types.ts';
import { describeMessage } from '../../../src/raft/core/describe.ts';
import type { DurableLog } from './durable-log.ts';
import { Elections, type Candidate } from './elections.ts';

export class Promises {
  readonly #votes = new Map<string, number>();
  readonly #elections = new Elections();

  /** Answers the message in words, for traces. */
  sent(frame: Uint8Array, sender: Candidate): Message | undefined {
    const read = decodeFrameBody(frame.subarray(frameHeaderBytes));
    if (read.kind !== 'message') return undefined;
    const { message } = read;
    if (message.type === 'MsgVoteResp' && !message.reject) {
      this.#voted(message, sender.log);
      this.#elections.voted(frame, message);
    }
    if (message.type === 'MsgAppResp' && !message.reject) acknowledged(message, sender.log);
    if (message.type === 'MsgApp' || message.type === 'MsgHeartbeat' || message.type === 'MsgSnap') this.#elections.leads(message, sender);
    return message;
  }

  arrived(frame: Uint8Array): void {
    this.#elections.arrived(frame);
  }

  #voted(message: Message, log: DurableLog): void {
    const { term, vote } = log.hardState;
    assert(term > message.term || (term === message.term && vote === message.to), `a vote leaves when it is durable: ${describeMessage(message)}, on disk term ${term} vote ${vote}`);
    const ballot = `${message.from}/${message.term}`;
    const before = this.#votes.get(ballot) ?? message.to;
    assert(before === message.to, `one vote a term: ${message.from} votes for ${before} and ${message.to} in term ${message.term}`);
    this.#votes.set(ballot, message.to);
  }
}

/** The log may have been cut since by a later term; then the promise was kept until the disk moved on. */
function acknowledged(message: Message, log: DurableLog): void {
  const { hardState, last } = log;
  assert(hardState.term >= message.term, `an acknowledgement leaves when its term is durable: ${describeMessage(message)}, on disk ${hardState.term}`);
  assert(hardState.term > message.term || last.index >= message.index, `an acknowledgement leaves when the log is durable: ${describeMessage(message)}, on disk up to ${last.index}`);
}

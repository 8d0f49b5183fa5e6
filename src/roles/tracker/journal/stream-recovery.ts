// The leader copies the records of witnessed streams into the log (docs/decisions/0297). It closes a stream and then
// reads from a majority of the voters. Every acknowledged record is stored on a majority too, so the leader finds all
// of them.

import { concatBytes } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { WitnessedStream } from '../../../model/tree-lease.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { Send } from '../../../protocol/send.ts';
import { type NumberedRecord, type WitnessedRequest, witnessedAnswer } from '../../../protocol/witness-api.ts';
import { mustSucceed, sendWithin } from '../../../rpc/send-within.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { journalTable } from '../../../storage/meta/core/journal/records.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import type { Witness } from './witness.ts';

export interface StreamRecoveryDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one' | 'propose' | 'pauseWitnesses'>;
  readonly witness: Pick<Witness, 'read'>;
  readonly send: Send;
  readonly clock: Clock;
}

export class StreamRecovery {
  readonly #deps: StreamRecoveryDeps;

  constructor(deps: StreamRecoveryDeps) {
    this.#deps = deps;
  }

  /** Recovers the streams of one lease. A live holder notices only that its next `fsync` must publish. */
  async recover(top: Ino, signal: AbortSignal): Promise<void> {
    const marks = metaMachine(this.#deps.raft).rows.get(journalTable, top)?.witnessed ?? [];
    await Promise.all(marks.map(({ file, opened }) => this.#recoverStream({ top, file, opened }, signal)));
  }

  /** Starts `work` once the state has every acknowledged record, and opens no witnessed stream until it finishes. */
  withAllInLog<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { raft, proposer } = this.#deps;
    return proposer.pauseWitnesses(async () => {
      if (raft.leadership() === undefined) await raft.readBarrier(signal);
      const { term } = mustLead(raft);
      // An entry that opens a stream may be in flight.
      const mayOpen = metaMachine(raft).level() >= 5 && metaMachine(raft).treeLeases().length > 0;
      if (mayOpen) await proposer.propose([], signal, 'frees');
      const leases = metaMachine(raft).treeLeases();
      await Promise.all(leases.map(({ top }) => this.recover(top, signal)));
      // Another leader may have opened one in between.
      if (mustLead(raft).term !== term) throw new OffshoreError('no-leader');
      return work();
    });
  }

  async #recoverStream(stream: WitnessedStream, signal: AbortSignal): Promise<void> {
    const { proposer } = this.#deps;
    await proposer.one({ kind: 'recover-stream', ...stream, first: 1, records: [], rest: 'some' }, signal, 'frees');
    for (const command of recoveryCommands(stream, await this.#collect(stream, signal)))
      await proposer.one(command, signal, 'frees');
  }

  /** The records of the first majority that responds, by number. */
  #collect(stream: WitnessedStream, signal: AbortSignal): Promise<ReadonlyMap<number, Uint8Array>> {
    const { id: self, members, voters } = this.#deps.raft.status();
    const found = new Map<number, Uint8Array>();
    let responses = 0;
    return new Promise((resolve, reject) => {
      const reads = members
        .filter(({ id }) => voters.includes(id))
        .map(async ({ id, url }) => {
          const request = { ...stream, id };
          const records = await (id === self
            ? this.#deps.witness.read(request, signal)
            : this.#fetchRecords(url, request, signal));
          for (const { number, record } of records) found.set(number, record);
          responses += 1;
          if (2 * responses > voters.length) resolve(new Map(found));
        });
      void Promise.allSettled(reads).then((results) => {
        const cause = results.find((result) => result.status === 'rejected')?.reason;
        reject(
          new OffshoreError('unreachable', { reason: 'too few trackers have sent their journal records' }, { cause }),
        );
      });
    });
  }

  async #fetchRecords(url: string, request: WitnessedRequest, signal: AbortSignal): Promise<readonly NumberedRecord[]> {
    const headers = { [headerNames.contentType]: jsonType };
    const message = {
      to: url,
      method: 'POST',
      path: pathTo('witnessed'),
      headers,
      body: [encodeJson(request)],
    } as const;
    const response = mustSucceed(await sendWithin(message, limits.trackerReadMs, this.#deps, signal), url);
    return witnessedAnswer.decode(concatBytes(response.body));
  }
}

/** The commands that copy these records into the log, and close their stream. */
export function* recoveryCommands(stream: WitnessedStream, found: ReadonlyMap<number, Uint8Array>): Iterable<Command> {
  const command = { kind: 'recover-stream', ...stream } as const;
  let part = { first: 1, records: [] as Uint8Array[], bytes: 0 };
  // A holder sends a record only after the previous one is acknowledged, so no record follows a gap.
  for (let number = 1, record = found.get(1); record !== undefined; record = found.get(++number)) {
    if (part.bytes + record.length > limits.recoveredBytesMax) {
      yield { ...command, first: part.first, records: part.records, rest: 'some' };
      part = { first: number, records: [], bytes: 0 };
    }
    part.records.push(record);
    part.bytes += record.length;
  }
  yield { ...command, first: part.first, records: part.records, rest: 'none' };
}

// This tracker as a witness: it stores journal records that are not in the log (docs/decisions/0297). It accepts a
// record only while its own state says that the stream is open, and returns records only after the stream is closed.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import type { WitnessedStream } from '../../../model/tree-lease.ts';
import type { NumberedRecord, WitnessAnswer, WitnessedRequest, WitnessRequest } from '../../../protocol/witness-api.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { OpenKv } from '../../../storage/kv/kv.ts';
import { openGuardedKv } from '../../../storage/kv/kv-guarded.ts';
import { markOf } from '../../../storage/meta/core/journal/records.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { WitnessStore } from './witness-store.ts';

export interface WitnessDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'readBarrier' | 'status' | 'useMachine'>;
  readonly openKv: OpenKv;
  readonly files: Pick<FileIo, 'syncFolder'>;
  /** A storage error must stop the process (G7). */
  readonly fail: (error: unknown) => void;
}

export interface RecordSender {
  readonly holder: string | undefined;
  readonly user: string;
}

export class Witness {
  readonly #data: string;
  readonly #deps: WitnessDeps;
  #opening: Promise<WitnessStore> | undefined;
  #store: WitnessStore | undefined;
  #isClosed = false;
  /** Cached until another entry is applied. `response` is undefined if this tracker cannot be a witness. */
  #cached: { readonly index: LogIndex; readonly response: WitnessAnswer | undefined } | undefined;

  constructor({ data }: { readonly data: string }, deps: WitnessDeps) {
    this.#data = data;
    this.#deps = deps;
  }

  /** Creating the store takes as long as dozens of records, so it is opened before the first one. */
  open(): Promise<WitnessStore> {
    const { openKv, files } = this.#deps;
    if (this.#isClosed) return Promise.reject(new OffshoreError('stopping'));
    const open = async (): Promise<WitnessStore> => {
      const kv = await openGuardedKv(openKv, `${this.#data}/witness`);
      await files.syncFolder(this.#data);
      this.#store = await WitnessStore.open(kv);
      return this.#store;
    };
    this.#opening ??= open().catch(this.#onStoreError);
    return this.#opening;
  }

  /** Throws `busy` if the stream accepts no more records. */
  async store(request: WitnessRequest, sender: RecordSender, signal: AbortSignal): Promise<WitnessAnswer> {
    const { raft } = this.#deps;
    if (metaMachine(raft).progress().index < request.opened) await raft.readBarrier(signal);
    const store = this.#store ?? (await this.open());
    // Nothing may be awaited between these checks and the write.
    const response = this.#response();
    if (response === undefined || !this.#isOpenFor(request, sender)) throw busyError('the stream is closed');
    if (!store.hasCapacity(request)) throw busyError('the journal is full');
    await store.put(request).catch(this.#onStoreError);
    return response;
  }

  /** The caller has committed the entry that closes the stream. */
  async read(request: WitnessedRequest, signal: AbortSignal): Promise<readonly NumberedRecord[]> {
    const { raft } = this.#deps;
    if (raft.status().id !== request.id) throw new OffshoreError('not-found', { tracker: request.id });
    await raft.readBarrier(signal);
    // The stream must stay closed after a crash.
    await raft.useMachine((machine) => machine.flush());
    return (await this.open()).read(request).catch(this.#onStoreError);
  }

  /** Removes the records of streams that have been superseded or recovered. */
  dropEnded(): void {
    if (this.#store === undefined) return;
    const machine = metaMachine(this.#deps.raft);
    const hasEnded = (stream: WitnessedStream): boolean =>
      machine.progress().index >= stream.opened && markOf(machine.rows, stream) === undefined;
    this.#store
      .drop(hasEnded)
      ?.catch(this.#onStoreError)
      .catch(() => undefined);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const store = await this.#opening?.catch(() => undefined);
    this.#store = undefined;
    await store?.close();
  }

  #isOpenFor(stream: WitnessedStream, { holder, user }: RecordSender): boolean {
    const machine = metaMachine(this.#deps.raft);
    const lease = machine.treeLeases().find(({ top }) => top === stream.top);
    if (lease === undefined || lease.holder !== holder || lease.user !== user) return false;
    return lease.recalled === undefined && machine.clusterAge() < (markOf(machine.rows, stream)?.until ?? 0);
  }

  #response(): WitnessAnswer | undefined {
    const { raft } = this.#deps;
    const { index } = metaMachine(raft).progress();
    if (this.#cached?.index === index) return this.#cached.response;
    const { id, members, voters, isJoint, disk } = raft.status();
    const urls = members.filter((member) => voters.includes(member.id)).map(({ url }) => url);
    const isWitness = id !== undefined && voters.includes(id) && isJoint === undefined && disk === 'ample';
    this.#cached = { index, response: isWitness ? { id, voters: urls } : undefined };
    return this.#cached.response;
  }

  readonly #onStoreError = (error: unknown): never => {
    if (this.#isClosed) throw new OffshoreError('stopping');
    if (!isOffshoreError(error, 'overloaded')) this.#deps.fail(error);
    throw error;
  };
}

function busyError(reason: string): OffshoreError {
  return new OffshoreError('busy', { reason });
}

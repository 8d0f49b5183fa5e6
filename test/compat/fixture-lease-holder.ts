// The holder of a lease that is stored in a fixture. It always uses the same holder id, like a mount that keeps running
// while the trackers restart with another version.

import { mustExist } from '../../src/base/assert.ts';
import type { Ino, LogIndex, WallMillis } from '../../src/base/ids.ts';
import { randomId } from '../../src/base/random-id.ts';
import { Witnesses } from '../../src/client/trees/witnesses.ts';
import { ClientSession } from '../../src/client/wire/session.ts';
import type { JournalOperation, Operation, OperationId, Outcome } from '../../src/model/operation.ts';
import type { JournaledFile } from '../../src/model/tree-lease.ts';
import type { HttpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { nodeRng } from '../../src/platform/node-rng.ts';
import { nodeAnswer } from '../../src/protocol/namespace-api.ts';
import { ClusterIdentity } from '../../src/rpc/cluster-identity.ts';
import { TrackerClient } from '../../src/rpc/tracker-client.ts';
import { processSend } from '../support/process-client.ts';

const { signal } = new AbortController();

/** A lease as recorded in a fixture's `leases.json`. */
export interface StoredLease {
  readonly path: string;
  readonly top: Ino;
  readonly granted: LogIndex;
  /** The next inode number that the holder can assign. */
  readonly next: Ino;
}

export class FixtureLeaseHolder {
  readonly #rng = nodeRng();
  readonly #send: HttpSend;
  readonly #trackers: TrackerClient;
  readonly #session: ClientSession;

  constructor(urls: readonly string[]) {
    this.#send = processSend(urls);
    const deps = { identity: new ClusterIdentity(), send: this.#send, clock: nodeClock, rng: this.#rng };
    this.#trackers = new TrackerClient({ trackers: urls, timeoutMs: 30_000 }, deps);
    this.#trackers.holdAs('5ea5'.repeat(8));
    this.#session = new ClientSession({ trackers: this.#trackers, closing: signal });
  }

  /** Creates a directory and takes a lease on it. */
  async acquire(path: string): Promise<StoredLease> {
    await this.#mustRun({ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' });
    const { version, ino } = await this.#mustRun({ kind: 'take-lease', path });
    const { node } = await this.#trackers.read('node', { path, follow: 'never' }, nodeAnswer, signal);
    return {
      path,
      top: node.ino,
      granted: mustExist(version, 'a lease has a version'),
      next: mustExist(ino, 'a lease reserves inode numbers'),
    };
  }

  /** Flushes a new file in the leased tree, as if it had been created at `wallMs`. */
  async flushNewFile({ path, next }: StoredLease, name: string, wallMs: number): Promise<LogIndex> {
    const content = { kind: 'inline', bytes: new TextEncoder().encode(`${name}\n`) } as const;
    const { index } = await this.#mustRun({
      kind: 'together',
      operations: [{ kind: 'publish', path: `${path}/${name}`, content, attributes: {}, parents: 'must-exist' }],
      done: [{ wallMs: wallMs as WallMillis, ino: next }],
    });
    return index;
  }

  async journal({ top, granted }: StoredLease, append: Pick<JournalOperation, 'file' | 'record'>): Promise<void> {
    await this.#mustRun({ kind: 'journal', top, granted, ...append });
  }

  /** Opens a witnessed stream with the first record, and stores the second on the witness, outside the log. */
  async witness({ top, granted }: StoredLease, file: JournaledFile, records: [Uint8Array, Uint8Array]): Promise<void> {
    const { index } = await this.#mustRun({ kind: 'journal', top, granted, file, record: records[0], witnessed: true });
    const witnesses = new Witnesses({ trackers: this.#trackers, clock: nodeClock });
    await witnesses.store({ top, file: file.ino, opened: index, number: 1, record: records[1] }, signal);
  }

  async renew({ top, granted }: StoredLease): Promise<void> {
    await this.#mustRun({ kind: 'renew-lease', top, granted });
  }

  async release({ top }: StoredLease): Promise<void> {
    await this.#mustRun({ kind: 'drop-lease', top });
  }

  /** Closes the connections without releasing any lease. */
  close(): void {
    this.#send.close();
  }

  async #mustRun(operation: Operation): Promise<Outcome & { readonly ok: true }> {
    const [outcome] = await this.#session.run([operation], {
      operationId: randomId(this.#rng) as OperationId,
      signal,
    });
    if (outcome?.ok !== true) throw new Error(`${operation.kind}: ${JSON.stringify(outcome)}`);
    return outcome;
  }
}

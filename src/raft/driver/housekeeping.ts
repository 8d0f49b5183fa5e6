// What the loop looks after at every tick beside the core's own time: room and health of the disk, states held for followers, the
// length of the log. It hands leadership over when this tracker's disk should not lead.

import type { LogIndex, NodeId } from '../../base/ids.ts';
import type { RawNode } from '../core/raw-node.ts';
import type { Message } from '../core/types.ts';
import type { AppendThread } from './log/append-thread.ts';
import { compactionPoint } from './log/compaction.ts';
import type { DiskFloors } from './disk/disk-floors.ts';
import type { DiskWatchdog } from './disk/disk-watchdog.ts';
import type { FloorWatch } from './disk/floor-watch.ts';
import type { LogStore } from './log/log-store.ts';
import type { RaftEvent } from './raft-events.ts';
import type { LogTail } from './raft-options.ts';
import type { SnapshotSender } from './snapshots/snapshot-sender.ts';
import { decodeTicket } from './snapshots/snapshot-ticket.ts';
import { bestSuccessor } from './members/successor.ts';
import type { Transport } from './transport/transport.ts';

export interface HousekeepingDeps {
  readonly core: Pick<RawNode, 'status' | 'transferLeader' | 'reportSnapshot'>;
  readonly store: LogStore;
  readonly append: AppendThread;
  readonly snapshots: SnapshotSender;
  readonly transport: Transport;
  readonly diskFloors: DiskFloors;
  readonly floors: FloorWatch;
  readonly watchdog: DiskWatchdog;
  /** Durably. */
  readonly applied: () => LogIndex;
  readonly observe: (event: RaftEvent) => void;
  /** Runs a call on the core outside a turn. */
  readonly outsideTurn: (call: () => void) => void;
  readonly failed: (error: unknown) => void;
}

/** What the log forgets when it is told to. */
export interface Trimmed {
  readonly through: LogIndex;
  readonly entries: number;
  readonly bytes: number;
}

export class Housekeeping {
  readonly #tail: LogTail;
  readonly #deps: HousekeepingDeps;
  /** Asked of the append thread already. */
  #compactedTo = 0 as LogIndex;
  /** What the length of the log was judged by last: while nothing is new there, going through its blocks again tells nothing. */
  #judged: { readonly applied: LogIndex; readonly keepAfter: LogIndex | undefined } = { applied: 0 as LogIndex, keepAfter: undefined };

  constructor(options: { readonly tail: LogTail }, deps: HousekeepingDeps) {
    this.#tail = options.tail;
    this.#deps = deps;
  }

  tick(): void {
    for (const peer of this.#deps.snapshots.tick(this.#deps.store.boundary().index)) this.#deps.core.reportSnapshot(peer, 'failed');
    this.#releaseSnapshots();
    this.lookAtDisk();
    this.#watchDisk();
    this.#maybeCompact();
  }

  get diskHangs(): boolean {
    return this.#deps.watchdog.hung;
  }

  /** Without the tail that is usually kept; a follower that answers still gets its entries, and one that fetches a state what follows it. */
  compactNow(): Trimmed {
    const { core, store, snapshots } = this.#deps;
    const boundary = store.boundary().index;
    const needed = [...core.status().progress.values()].filter((progress) => progress.recentActive && progress.state === 'replicate').map((progress) => progress.match);
    const through = Math.max(boundary, Math.min(this.#deps.applied(), snapshots.keepAfter(boundary) ?? Infinity, ...needed)) as LogIndex;
    const trimmed = { through, entries: through - boundary, bytes: store.bytesThrough(through) };
    if (through > boundary) this.#compactTo(through);
    return trimmed;
  }

  /** What of these messages may leave: a leader whose disk hangs must not keep its followers quiet. Offers of a state are noted. */
  leaving(messages: readonly Message[]): readonly Message[] {
    for (const { to, snapshot } of messages) {
      if (snapshot === undefined) continue;
      this.#deps.snapshots.told(to as NodeId, decodeTicket(snapshot.data).id);
      this.#deps.observe({ kind: 'snapshot-offered', peer: to as NodeId, index: snapshot.meta.index as LogIndex });
    }
    if (!this.#deps.watchdog.hung) return messages;
    return messages.filter((message) => message.type !== 'MsgHeartbeat' && message.type !== 'MsgApp');
  }

  lookAtDisk(): void {
    const { diskFloors, floors } = this.#deps;
    diskFloors.look().then(() => {
      if (!floors.setOwn(diskFloors.floor)) return;
      this.#deps.outsideTurn(() => this.#floorChanged());
    }).catch((error: unknown) => this.#deps.failed(error));
  }

  #floorChanged(): void {
    const floor = this.#deps.floors.own;
    this.#deps.observe({ kind: 'disk-floor', floor });
    this.#deps.transport.tellFloor(floor);
    if (floor === 'critical') this.#handOver();
  }

  /** A follower that replicates again needs no state any more. */
  #releaseSnapshots(): void {
    if (this.#deps.snapshots.size === 0) return;
    for (const [peer, progress] of this.#deps.core.status().progress) {
      if (progress.state === 'replicate') this.#deps.snapshots.finished(peer as NodeId);
    }
  }

  #watchDisk(): void {
    const ageMs = this.#deps.append.headAgeMs();
    if (this.#deps.watchdog.look(ageMs) !== 'just-hung') return;
    this.#deps.observe({ kind: 'disk-hung', ms: ageMs ?? 0 });
    this.#handOver();
  }

  #handOver(): void {
    const successor = bestSuccessor(this.#deps.core.status(), (peer) => this.#deps.floors.of(peer));
    if (successor !== undefined) this.#deps.core.transferLeader(successor);
  }

  #maybeCompact(): void {
    const { store, snapshots, floors } = this.#deps;
    const boundary = store.boundary().index;
    const applied = this.#deps.applied();
    // On a disk that runs full the log is worth less than the space: followers start anew.
    const keepAfter = floors.own === 'ample' ? snapshots.keepAfter(boundary) : undefined;
    if (applied === this.#judged.applied && keepAfter === this.#judged.keepAfter) return;
    this.#judged = { applied, keepAfter };
    const point = compactionPoint({ boundary, applied, keepAfter, tail: this.#tail, indexWithTail: (bytes) => store.indexWithTail(bytes) });
    if (point !== undefined && point > this.#compactedTo) this.#compactTo(point);
  }

  #compactTo(point: LogIndex): void {
    this.#compactedTo = point;
    this.#deps.append.compact(point);
    this.#deps.observe({ kind: 'log-compacted', first: (point + 1) as LogIndex });
  }
}

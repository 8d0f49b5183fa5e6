// Tracks each client's latest requests, because WebDAV programs spread one action over several. Consecutive requests
// that only add, or only remove, are one operation in the log: a tree that Explorer copies in 2,000 requests is one
// line and one `undo`. An overwrite is a separate operation, as is a change to Finder's or Explorer's extra files.
// Word and KeePass save by writing a new file, moving or deleting the old one, and moving the new one to its name.
// That last step counts as replacing the old file.

import type { Clock } from '../base/clock.ts';
import { baseName } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { orderedId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import { isOsMetadataFile } from '../model/console.ts';
import type { OwnedNode } from '../model/permission.ts';

export type RequestGroupKind = 'add' | 'remove' | 'separate';

/** The record of one client: a key, or an address in an open cluster. */
export interface ClientChanges {
  operationId(kind: RequestGroupKind, path: string): string;
  recordWrite(path: string): void;
  /** The file was deleted or moved away. */
  recordRemoval(path: string, file: OwnedNode): void;
  /** The file that had the name `to`, if moving `from` there completes a save. */
  replacedBySave(move: { readonly from: string; readonly to: string }): OwnedNode | undefined;
}

interface RequestGroup {
  readonly kind: RequestGroupKind;
  readonly id: string;
  readonly startedMs: number;
  readonly lastMs: number;
}

interface PathEvent {
  readonly path: string;
  /** Undefined for a file that was written. */
  readonly removedFile: OwnedNode | undefined;
  readonly atMs: number;
}

interface ClientActivity {
  group?: RequestGroup;
  events: readonly PathEvent[];
  usedMs: number;
}

export class RecentChanges {
  readonly #deps: { readonly clock: Clock; readonly rng: Rng };
  /** Least recently used first. Entries only expire, so no client can evict another. */
  readonly #byClient = new Map<string, ClientActivity>();

  constructor(deps: { readonly clock: Clock; readonly rng: Rng }) {
    this.#deps = deps;
  }

  of(client: string): ClientChanges {
    return {
      operationId: (kind, path) => this.#operationId(this.#touch(client), kind, path),
      recordWrite: (path) => addEvent(this.#touch(client), path, undefined),
      recordRemoval: (path, { kind, mode, uid, gid }) => addEvent(this.#touch(client), path, { kind, mode, uid, gid }),
      replacedBySave: ({ from, to }) => {
        const { events, usedMs } = this.#touch(client);
        const [source, target] = [from, to].map((path) =>
          events.find((event) => event.path === path && usedMs - event.atMs < limits.davSaveMsMax),
        );
        return source !== undefined && source.removedFile === undefined ? target?.removedFile : undefined;
      },
    };
  }

  #operationId(activity: ClientActivity, kind: RequestGroupKind, path: string): string {
    const { rng, clock } = this.#deps;
    if (isOsMetadataFile(baseName(path))) return orderedId(rng, clock);
    const { group: last, usedMs: nowMs } = activity;
    const continues =
      kind !== 'separate' &&
      last?.kind === kind &&
      nowMs - last.lastMs < limits.davOperationGapMs &&
      nowMs - last.startedMs < limits.davOperationMsMax;
    activity.group = { ...(continues ? last : { kind, id: orderedId(rng, clock), startedMs: nowMs }), lastMs: nowMs };
    return activity.group.id;
  }

  #touch(client: string): ClientActivity {
    const usedMs = this.#deps.clock.monotonicMs();
    for (const [name, each] of this.#byClient) {
      if (usedMs - each.usedMs < limits.davSaveMsMax) break;
      this.#byClient.delete(name);
    }
    const activity = this.#byClient.get(client) ?? { events: [], usedMs };
    activity.usedMs = usedMs;
    this.#byClient.delete(client);
    this.#byClient.set(client, activity);
    return activity;
  }
}

function addEvent(activity: ClientActivity, path: string, removedFile: OwnedNode | undefined): void {
  const others = activity.events.filter((event) => event.path !== path);
  activity.events = [...others, { path, removedFile, atMs: activity.usedMs }].slice(-limits.davRecentChangesMax);
}

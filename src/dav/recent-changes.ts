// Tracks each client's latest requests, because WebDAV programs spread one action over several. Consecutive requests
// that only add, or only remove, are one operation in the log: a folder that Explorer copies in 2,000 requests is one
// line and one `undo`. An overwrite is a separate operation, as is a change to Finder's or Explorer's extra files.
// Word and KeePass save by writing a new file, moving or deleting the old one, and moving the new one to its name.
// That last step counts as replacing the old file.

import type { Clock } from '../base/clock.ts';
import { baseName } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { randomId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import { isExtraFile } from '../model/console.ts';
import type { Owned } from '../model/permission.ts';

export type RunKind = 'add' | 'remove' | 'alone';

/** The record of one client: a key, or an address in an open cluster. */
export interface ClientChanges {
  operationId(kind: RunKind, path: string): string;
  noteWritten(path: string): void;
  /** The file was deleted or moved away. */
  noteVacated(path: string, file: Owned): void;
  /** The file that had the name `to`, if moving `from` there completes a save. */
  savedOver(move: { readonly from: string; readonly to: string }): Owned | undefined;
}

interface Run {
  readonly kind: RunKind;
  readonly id: string;
  readonly beganMs: number;
  readonly lastMs: number;
}

interface Note {
  readonly path: string;
  /** Undefined for a file that was written. */
  readonly vacatedBy: Owned | undefined;
  readonly atMs: number;
}

interface Recent {
  run?: Run;
  notes: readonly Note[];
  usedMs: number;
}

export class RecentChanges {
  readonly #deps: { readonly clock: Clock; readonly rng: Rng };
  /** Least recently used first. Entries only expire, so no client can evict another. */
  readonly #byClient = new Map<string, Recent>();

  constructor(deps: { readonly clock: Clock; readonly rng: Rng }) {
    this.#deps = deps;
  }

  of(client: string): ClientChanges {
    return {
      operationId: (kind, path) => this.#operationId(this.#use(client), kind, path),
      noteWritten: (path) => addNote(this.#use(client), path, undefined),
      noteVacated: (path, { kind, mode, uid, gid }) => addNote(this.#use(client), path, { kind, mode, uid, gid }),
      savedOver: ({ from, to }) => {
        const { notes, usedMs } = this.#use(client);
        const [source, target] = [from, to].map((path) =>
          notes.find((note) => note.path === path && usedMs - note.atMs < limits.davSaveMsMax),
        );
        return source !== undefined && source.vacatedBy === undefined ? target?.vacatedBy : undefined;
      },
    };
  }

  #operationId(recent: Recent, kind: RunKind, path: string): string {
    const { rng } = this.#deps;
    if (isExtraFile(baseName(path))) return randomId(rng);
    const { run: last, usedMs: nowMs } = recent;
    const continues =
      kind !== 'alone' &&
      last?.kind === kind &&
      nowMs - last.lastMs < limits.davRunPauseMs &&
      nowMs - last.beganMs < limits.davRunMsMax;
    recent.run = { ...(continues ? last : { kind, id: randomId(rng), beganMs: nowMs }), lastMs: nowMs };
    return recent.run.id;
  }

  #use(client: string): Recent {
    const usedMs = this.#deps.clock.monotonicMs();
    for (const [name, each] of this.#byClient) {
      if (usedMs - each.usedMs < limits.davSaveMsMax) break;
      this.#byClient.delete(name);
    }
    const recent = this.#byClient.get(client) ?? { notes: [], usedMs };
    recent.usedMs = usedMs;
    this.#byClient.delete(client);
    this.#byClient.set(client, recent);
    return recent;
  }
}

function addNote(recent: Recent, path: string, vacatedBy: Owned | undefined): void {
  const others = recent.notes.filter((note) => note.path !== path);
  recent.notes = [...others, { path, vacatedBy, atMs: recent.usedMs }].slice(-limits.davSaveNotesMax);
}

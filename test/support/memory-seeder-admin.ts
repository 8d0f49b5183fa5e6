// Three seeders that exist only as a list: what the shell's tests of `seeder` change.

import type { OffshoreError } from '../../src/base/errors.ts';
import type { NodeName, SeederId } from '../../src/base/ids.ts';
import type { SeederAdmin } from '../../src/client/admin/seeder-admin.ts';
import type { SeederChange, SeederChangeAnswer, SeederChangeRequest, SeederRow } from '../../src/protocol/seeder-admin-api.ts';
import type { MemoryJobAdmin } from './memory-job-admin.ts';

export class MemorySeederAdmin implements SeederAdmin {
  readonly asked: SeederChangeRequest[] = [];
  /** Thrown by the next changes. */
  refusal: OffshoreError | undefined;
  /** What the next plans say. */
  plan: Omit<SeederChangeAnswer, 'state'> = { moves: 12, bytes: 3 << 20, ms: 65_000, risk: [], pillars: [] };
  rows: SeederRow[] = [1, 2, 3].map((id) => rowOf(id, `seeder-${id}`));
  readonly #jobs: MemoryJobAdmin;

  constructor(jobs: MemoryJobAdmin) {
    this.#jobs = jobs;
  }

  async list(signal: AbortSignal): Promise<readonly SeederRow[]> {
    signal.throwIfAborted();
    return this.rows;
  }

  async change(request: SeederChangeRequest, signal: AbortSignal): Promise<SeederChangeAnswer> {
    signal.throwIfAborted();
    this.asked.push(request);
    if (this.refusal !== undefined) throw this.refusal;
    if (request.mode === 'plan') return { ...this.plan, state: 'planned' };
    const { change } = request;
    this.rows = change.kind === 'remove' ? this.rows.filter((row) => row.id !== change.seeder) : this.rows.map((row) => (row.id === change.seeder ? changed(row, change) : row));
    return { ...this.plan, state: 'done', ...(change.kind === 'drain' ? { job: (await this.#jobs.start({ kind: 'drain', seeder: change.seeder })).id } : {}) };
  }

  async successor(old: SeederRow, { onProgress }: Parameters<SeederAdmin['successor']>[1]): Promise<SeederRow> {
    await onProgress?.(undefined, []);
    const next = { ...old, id: (old.id + 10) as SeederId, state: 'up' as const, wantedBytes: 1 << 20 };
    await onProgress?.({ ...next, unsettled: 4 }, []);
    return next;
  }
}

function rowOf(id: number, name: string): SeederRow {
  return {
    id: id as SeederId, name: name as NodeName, url: `http://s${id}`, state: 'up', zone: 'default', zoneFrom: 'itself', capacityBytes: 8 << 20, usedBytes: 2 << 20, freeBytes: 6 << 20,
    condition: 'open', partitions: 4, unsettled: 0, leaving: 0, wantedChunks: 0, wantedBytes: 0, silentMs: 400,
  };
}

function changed(row: SeederRow, change: Exclude<SeederChange, { kind: 'remove' }>): SeederRow {
  switch (change.kind) {
    case 'drain': return { ...row, state: 'draining' };
    case 'maintenance': return { ...row, state: change.to === 'on' ? 'cordoned' : 'up' };
    case 'label': return { ...row, zone: change.label ?? 'default', zoneFrom: change.label === undefined ? 'itself' : 'label' };
  }
}

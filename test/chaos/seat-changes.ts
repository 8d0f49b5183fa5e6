// Changes of who takes part, as an administrator makes them: by the client library, while everything else goes on.

import { isOffshoreError } from '../../src/base/errors.ts';
import type { NodeId, NodeName } from '../../src/base/ids.ts';
import type { TrackerAdmin } from '../../src/client/admin/tracker-admin.ts';
import type { TrackerChange } from '../../src/protocol/membership-api.ts';
import type { ChaosCluster } from './cluster.ts';
import type { TrackerProcess } from './tracker-process.ts';
import type { AccessAdmin } from '../../src/client/admin/access-admin.ts';

/** By the clock, and so much more than it takes. */
const changeMsMax = 600_000;
const retryMs = 500;
/** A removed tracker hears of it from the others when it calls them next. */
const retireMsMax = 300_000;

export interface SeatChangesDeps {
  readonly cluster: ChaosCluster;
  readonly admin: TrackerAdmin;
  /** Of a closed cluster. */
  readonly access?: AccessAdmin | undefined;
  readonly wrong: (what: string) => void;
}

export class SeatChanges {
  readonly #deps: SeatChangesDeps;

  constructor(deps: SeatChangesDeps) {
    this.#deps = deps;
  }

  /** Its disk is gone, and an empty tracker takes its place under the same name. */
  async replace(victim: TrackerProcess): Promise<void> {
    const old = await this.#deps.cluster.idOf(victim);
    if (old === undefined) return this.#deps.wrong(`${victim.name} did not report its id`);
    await this.#begin(victim);
    await this.#change({ kind: 'replace', old, name: victim.name as NodeName, url: victim.url });
  }

  /** One more joins, then one goes. */
  async exchange(leaving: TrackerProcess): Promise<void> {
    const { cluster, wrong } = this.#deps;
    const joining = cluster.spare;
    await this.#begin(joining);
    await this.#change({ kind: 'add', name: joining.name as NodeName, url: joining.url });
    const id = await cluster.idOf(leaving);
    if (id === undefined) return wrong(`${leaving.name} did not report its id`);
    const retired = leaving.retire(retireMsMax);
    await this.#change({ kind: 'remove', id });
    cluster.exchanged(leaving);
    await retired;
  }

  /** Whoever is behind, or begins, then gets a whole state and not the log. */
  async forgetLogs(): Promise<void> {
    await this.#try('log compaction', (signal) => this.#deps.admin.compact(signal));
  }

  async transfer(from: TrackerProcess, to: TrackerProcess): Promise<void> {
    const [fromId, toId] = [await this.#deps.cluster.idOf(from), await this.#deps.cluster.idOf(to)];
    if (fromId === undefined || toId === undefined) return;
    await this.#try('transfer of leadership', (signal) => this.#deps.admin.transfer({ from: fromId as NodeId, to: toId }, signal));
  }

  #change(change: TrackerChange): Promise<void> {
    return this.#try(`${change.kind} of a tracker`, (signal) => this.#deps.admin.change({ change, mode: 'run', thinner: 'accept' }, { signal }));
  }

  /** An empty tracker that waits to be let in. */
  async #begin(tracker: TrackerProcess): Promise<void> {
    await tracker.wipe();
    const { access } = this.#deps;
    const request = { role: 'tracker', name: tracker.name, lastsMs: changeMsMax } as const;
    if (access !== undefined) await this.#try('an invitation', async (signal) => tracker.give('invitation', (await access.invite(request, signal)).invitation));
    tracker.start();
    await this.#deps.cluster.untilReached(tracker);
  }

  /** What is refused, or remains unknown, depends on who answers at the moment. An administrator looks, and repeats it; this repeats it. */
  async #try(what: string, call: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    const deadline = AbortSignal.timeout(changeMsMax);
    for (;;) {
      try {
        return void await call(deadline);
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        if (deadline.aborted) return this.#deps.wrong(`${what} failed: ${error.code} ${error.message} ${JSON.stringify(error.details)}`);
        await new Promise((settle) => setTimeout(settle, retryMs));
      }
    }
  }
}

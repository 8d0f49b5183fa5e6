// The trackers of a chaos run: real processes on real disks, each behind its gate, and one place more than there are members, for one that
// joins. It knows who takes part, who runs and who leads; it decides no faults.

import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { NodeId } from '../../src/base/ids.ts';
import { sendWithin } from '../../src/rpc/send-within.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import type { TrackerSelf } from '../../src/protocol/membership-api.ts';
import { parseJson } from '../../src/protocol/problem.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import type { Answer, Send } from '../../src/protocol/send.ts';
import { notTrusted } from '../../src/roles/access/dialer.ts';
import { freePorts } from '../support/free-ports.ts';
import { HelperProcess } from './helper-process.ts';
import type { Network } from './network-orders.ts';
import { Patience } from './patience.ts';
import { TrackerProcess } from './tracker-process.ts';
import type { ClusterSecret } from '../../src/security/cluster-secret.ts';

/** A machine that is busy with other things is no fault of the cluster. */
const answerMs = 3000;
const startMsMax = 60_000;
const pollMs = 50;

export interface ChaosClusterDeps {
  readonly send: Send;
  readonly wrong: (what: string) => void;
  readonly onFailure: (error: Error) => void;
}

export class ChaosCluster implements AsyncDisposable {
  readonly network: Network;
  readonly #places: readonly TrackerProcess[];
  readonly #send: Send;
  #spare: TrackerProcess;

  /** With a secret it is closed. */
  static async start(options: { readonly trackers: number; readonly dir: string; readonly secret?: ClusterSecret | undefined }, deps: ChaosClusterDeps): Promise<ChaosCluster> {
    // Whoever builds the program meanwhile must not change what a tracker is when it comes back.
    await cp('dist', join(options.dir, 'program'), { recursive: true });
    const cluster = new ChaosCluster({ dir: options.dir, places: options.trackers + 1, port: await freePorts(2 * options.trackers + 2) }, deps);
    for (const { place: { name, gatePort, trackerPort } } of cluster.#places) await cluster.network.ask({ kind: 'gate', name, port: gatePort, trackerPort });
    for (const tracker of cluster.trackers) {
      if (options.secret !== undefined) tracker.give('secrets/1', options.secret.reveal());
      tracker.start();
    }
    // A new client gives up after a few seconds without a connection, and a start on a busy machine takes longer.
    await Promise.all(cluster.trackers.map((tracker) => cluster.untilReached(tracker)));
    return cluster;
  }

  private constructor({ dir, places, port }: { readonly dir: string; readonly places: number; readonly port: number }, deps: ChaosClusterDeps) {
    this.#send = deps.send;
    this.network = new HelperProcess('network-process', deps);
    this.#places = Array.from({ length: places }, (_, i) => new TrackerProcess({ name: `tracker-${i + 1}`, trackerPort: port + 2 * i, gatePort: port + 2 * i + 1 }, dir, {
      network: this.network, wrong: deps.wrong, peers: () => this.trackers.map((each) => `${each.name}=${each.url}`).join(','),
    }));
    this.#spare = mustExist(this.#places.at(-1), 'there is a place more than members');
    process.once('exit', () => this.#killNow());
  }

  /** Those that take part, whether they run or not. */
  get trackers(): readonly TrackerProcess[] {
    return this.#places.filter((place) => place !== this.#spare);
  }

  /** Of everyone that takes part now or later. */
  get urls(): readonly string[] {
    return this.#places.map((place) => place.url);
  }

  /** Everyone that ever wrote a log. */
  get places(): readonly TrackerProcess[] {
    return this.#places;
  }

  /** Where one may join: nobody takes part there. */
  get spare(): TrackerProcess {
    return this.#spare;
  }

  /** The one at the spare place took the seat of `gone`. */
  exchanged(gone: TrackerProcess): void {
    this.#spare = gone;
  }

  /** Whoever leads in the newest term, as the trackers say themselves; waits until one does. */
  async leader(patienceMs: number): Promise<TrackerProcess | undefined> {
    const patience = new Patience(patienceMs);
    while (!patience.isOver) {
      const answers = await Promise.all(this.trackers.map(async (tracker) => ({ tracker, self: await this.#self(tracker) })));
      const leaders = answers.filter(({ self }) => self?.role === 'leader').sort((left, right) => (right.self?.term ?? 0) - (left.self?.term ?? 0));
      if (leaders[0] !== undefined) return leaders[0].tracker;
      await new Promise((settle) => setTimeout(settle, pollMs));
    }
    return undefined;
  }

  /** As a member; undefined when it does not answer. */
  async idOf(tracker: TrackerProcess): Promise<NodeId | undefined> {
    // A kept connection is refused once when its certificate is from before a rotation of the secret. Clients then connect again.
    return ((await this.#self(tracker)) ?? (await this.#self(tracker)))?.id;
  }

  /** Until others can ask it something; not longer than a start may take. */
  async untilReached(tracker: TrackerProcess): Promise<void> {
    const patience = new Patience(startMsMax);
    while (!patience.isOver && !(await this.#listens(tracker))) {
      await new Promise((settle) => setTimeout(settle, pollMs));
    }
  }

  /** Trackers that cannot serve, and why; nobody when every tracker answers and knows a leader. */
  async unready(): Promise<readonly string[]> {
    const answers = await Promise.all(this.trackers.map(async (tracker) => ({ tracker, answer: await this.#ask(tracker, pathTo('readyz')) })));
    return answers.flatMap(({ tracker, answer }) => (answer?.status === 200 ? [] : [`${tracker.name} ${answer === undefined ? 'is not responding' : JSON.stringify(parseJson(answer))}`]));
  }

  /** Ends every process, whatever state it is in. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#places.map((tracker) => tracker.end('SIGKILL')));
    this.network[Symbol.dispose]();
  }

  #killNow(): void {
    for (const tracker of this.#places) tracker.killNow();
  }

  async #self(tracker: TrackerProcess): Promise<TrackerSelf | undefined> {
    const answer = await this.#ask(tracker, pathTo('trackerSelf'));
    return answer?.status === 200 ? (parseJson(answer) as TrackerSelf) : undefined;
  }

  /** Until a new tracker has the state, a client from before a rotation of the secret cannot verify it. */
  #listens({ url }: TrackerProcess): Promise<boolean> {
    return this.#get(url, pathTo('version')).then(() => true, (error) => isOffshoreError(error, 'unreachable') && error.details['reason'] === notTrusted);
  }

  /** Past its gate. Undefined when it does not answer. */
  #ask(tracker: TrackerProcess, path: string): Promise<Answer | undefined> {
    return this.#get(tracker.directUrl, path).catch(() => undefined);
  }

  #get(url: string, path: string): Promise<Answer> {
    const message = { to: url, method: 'GET', path, headers: {}, body: [] } as const;
    return sendWithin(message, answerMs, { send: this.#send, clock: nodeClock }, new AbortController().signal);
  }
}

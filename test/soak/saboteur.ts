// Does harm to nodes, any of them at any time, and makes good for it after a while: kills them with SIGKILL, holds them with SIGSTOP, stops them as an
// operator would. Sometimes several are away at once. A node that ends without this is a finding.

import { setTimeout as sleep } from 'node:timers/promises';
import { randomInt, type Rng } from '../../src/base/rng.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export type Fault = 'kill' | 'freeze' | 'stop';

/** Shorter than the time after which a silent seeder is replaced (`down`), so that most of the work is catching up. */
const awayMsMax: Readonly<Record<Fault, number>> = { kill: 12_000, freeze: 8_000, stop: 12_000 };

/** So many of the trackers are made the leader before they are harmed. */
const leadsFirstShare = 0.6;
const transferMsMax = 5000;

interface SaboteurOptions {
  readonly nodes: readonly string[];
  readonly faults: readonly Fault[];
  readonly awayMax: number;
}

interface SaboteurDeps {
  readonly cluster: LiveCluster;
  readonly rng: Rng;
  readonly say: (line: string) => void;
  readonly wrong: (what: string) => void;
  readonly count: (fault: Fault) => void;
}

export class Saboteur {
  readonly #options: SaboteurOptions;
  readonly #deps: SaboteurDeps;
  readonly #away = new Set<string>();

  constructor(options: SaboteurOptions, deps: SaboteurDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Returns when everybody is back, soon after the signal. */
  async run(signal: AbortSignal): Promise<void> {
    const { rng } = this.#deps;
    const { nodes, faults, awayMax } = this.#options;
    const harms = new Set<Promise<void>>();
    while (!signal.aborted) {
      await rest(randomInt(rng, 1500, 6000), signal);
      const [node, fault] = [nodes[randomInt(rng, 0, nodes.length - 1)], faults[randomInt(rng, 0, faults.length - 1)]];
      if (signal.aborted || node === undefined || fault === undefined || this.#away.has(node) || this.#away.size >= awayMax) continue;
      const harm = this.#harm(node, fault, signal).catch((error: unknown) => this.#deps.wrong(`${fault} ${node}: ${String(error)}`)).finally(() => harms.delete(harm));
      harms.add(harm);
    }
    await Promise.all(harms);
  }

  async #harm(node: string, fault: Fault, signal: AbortSignal): Promise<void> {
    const { cluster, rng, say, count } = this.#deps;
    const pid = cluster.pid(node);
    if (pid === undefined || !isRunning(pid)) throw new Error('it had exited unexpectedly');
    const ms = randomInt(rng, 100, awayMsMax[fault]);
    this.#away.add(node);
    count(fault);
    // Whoever is spared would soon lead for ever, and no leader would be harmed any more.
    if (node.startsWith('tracker') && rng() < leadsFirstShare) await cluster.run(['tracker', 'transfer', node], { timeoutMs: transferMsMax });
    say(`${fault} ${node} for ${(ms / 1000).toFixed(1)} s; ${this.#away.size} away`);
    if (fault === 'stop') await cluster.cluster('stop', node);
    else process.kill(pid, fault === 'kill' ? 'SIGKILL' : 'SIGSTOP');
    await rest(ms, signal);
    if (fault === 'freeze') process.kill(pid, 'SIGCONT');
    // Readiness may take longer than the command waits when others are away too.
    else await cluster.cluster('start', node);
    this.#away.delete(node);
  }
}

export function isRunning(pid: number | undefined): boolean {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Ends early with the signal. */
export function rest(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}

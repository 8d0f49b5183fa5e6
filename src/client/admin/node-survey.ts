// Port: every node by itself, as an administrator looks at them; and the cluster's implementation. A node that does not answer is part of the result.

import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { concatBytes } from '../../base/bytes.ts';
import type { RecordsWanted } from '../../observe/log-memory.ts';
import { type LoggedRecord, logsAnswer } from '../../protocol/log-api.ts';
import { pathTo, type RouteName } from '../../protocol/routes.ts';
import type { Answer } from '../../protocol/send.ts';
import { versionAnswer } from '../../protocol/status-api.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { readMetrics, sumOfMetric, type MetricSample } from '../core/metric-text.ts';
import { findNodes, reasonOf, type FoundNode, type PingDeps } from './node-ping.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';
import { type DayAnswer, dayAnswer } from '../../protocol/console-api.ts';

export interface NodeFacts extends FoundNode {
  /** Absent when it did not answer; then `error` says why. */
  readonly version?: string;
  readonly revision?: string;
  readonly protocol?: number;
  readonly roundTripMs?: number;
  /** How far its clock is ahead of ours; a second more or less says nothing. */
  readonly aheadMs?: number;
  readonly error?: string;
}

/** Counts since the node began; two of them make a rate. */
export interface NodeLoad extends FoundNode {
  readonly atMs: number;
  readonly requests?: number;
  readonly bytesIn?: number;
  readonly bytesOut?: number;
  readonly cpuSeconds?: number;
  readonly memoryBytes?: number;
  readonly error?: string;
}

export interface NodeMetrics extends FoundNode {
  readonly samples?: readonly MetricSample[];
  readonly error?: string;
}

export interface NodeLog extends FoundNode {
  /** Where to go on with this node; pass it as it is. */
  readonly mark?: { readonly began: number; readonly after: number };
  /** Oldest first. */
  readonly records?: readonly LoggedRecord[];
  readonly error?: string;
}

export interface LogQuery extends Pick<RecordsWanted, 'scope' | 'level' | 'limit'> {
  /** By URL: only what came behind these marks. */
  readonly marks: ReadonlyMap<string, NodeLog['mark']>;
}

export interface NodeSurvey {
  facts(signal: AbortSignal): Promise<readonly NodeFacts[]>;
  loads(signal: AbortSignal): Promise<readonly NodeLoad[]>;
  metrics(signal: AbortSignal): Promise<readonly NodeMetrics[]>;
  day(signal: AbortSignal): Promise<readonly (FoundNode & Partial<DayAnswer>)[]>;
  /** What nodes remember of their logs. */
  logs(query: LogQuery, signal: AbortSignal): Promise<readonly NodeLog[]>;
}

export class ClusterNodes implements NodeSurvey {
  readonly #deps: PingDeps;

  constructor(deps: PingDeps) {
    this.#deps = deps;
  }

  async facts(signal: AbortSignal): Promise<readonly NodeFacts[]> {
    const { clock } = this.#deps;
    return this.#each('version', signal, (answer, node, sentMs) => {
      const { version, revision, protocol } = mustParse(answer, versionAnswer, node.name);
      const roundTripMs = clock.monotonicMs() - sentMs;
      const thereMs = Date.parse(answer.headers['date'] ?? '');
      // The header has whole seconds: half a one is what it is off by on average.
      return { version, revision, protocol, roundTripMs, ...(Number.isNaN(thereMs) ? {} : { aheadMs: thereMs + 500 - (clock.wallMs() - roundTripMs / 2) }) };
    });
  }

  async loads(signal: AbortSignal): Promise<readonly NodeLoad[]> {
    const { clock } = this.#deps;
    const loads = await this.#each('metrics', signal, (answer) => {
      const text = decodeUtf8(concatBytes(answer.body)) ?? '';
      const found = {
        requests: sumOfMetric(text, 'offshore_requests_total'), bytesIn: sumOfMetric(text, 'offshore_body_bytes_total', 'direction="in"'), bytesOut: sumOfMetric(text, 'offshore_body_bytes_total', 'direction="out"'),
        cpuSeconds: sumOfMetric(text, 'process_cpu_seconds_total'), memoryBytes: sumOfMetric(text, 'process_resident_memory_bytes'),
      };
      return { atMs: clock.monotonicMs(), ...Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined)) };
    });
    return loads.map((load) => ({ atMs: clock.monotonicMs(), ...load }));
  }

  metrics(signal: AbortSignal): Promise<readonly NodeMetrics[]> {
    return this.#each('metrics', signal, (answer) => ({ samples: readMetrics(decodeUtf8(concatBytes(answer.body)) ?? '') }));
  }

  day(signal: AbortSignal): Promise<readonly (FoundNode & Partial<DayAnswer>)[]> {
    return this.#each('day', signal, (answer, node) => mustParse(answer, dayAnswer, node.name));
  }

  logs({ marks, ...wanted }: LogQuery, signal: AbortSignal): Promise<readonly NodeLog[]> {
    return this.#each('logs', signal, (answer, node) => {
      const { began, records } = mustParse(answer, logsAnswer, node.name);
      const before = marks.get(node.url);
      return { records, mark: { began, after: records.at(-1)?.number ?? (before?.began === began ? before.after : 0) } };
    }, ({ url }) => ({ ...wanted, ...marks.get(url) }));
  }

  async #each<Found extends object>(
    route: RouteName, signal: AbortSignal, read: (answer: Answer, node: FoundNode, sentMs: number) => Found, queryOf: (node: FoundNode) => Readonly<Record<string, string | number>> = () => ({}),
  ): Promise<readonly (FoundNode & (Found | { readonly error: string }))[]> {
    const { identity, clock } = this.#deps;
    return mapLimit(await findNodes(this.#deps, signal), limits.pingsInFlight, async (node, inner) => {
      const sentMs = clock.monotonicMs();
      try {
        const message = { to: node.url, method: 'GET', path: pathTo(route, {}, queryOf(node)), headers: identity.headers(), body: [] } as const;
        return { ...node, ...read(mustSucceed(await sendWithin(message, limits.pingMs, this.#deps, inner), node.name), node, sentMs) };
      } catch (error) {
        if (!isOffshoreError(error) || inner.aborted) throw error;
        return { ...node, error: reasonOf(error) };
      }
    }, signal);
  }
}

// The metrics port, and prom-client behind it. Names and labels come from the catalogue; nothing else may be counted.
// prom-client is loaded when a daemon opens its metrics, never by one-shot commands.

import type { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { unreachable } from '../base/assert.ts';
import { limits } from '../base/limits.ts';
import { metricRows, type MetricName, type MetricRow } from './catalogue.ts';
import type { DelaySummary, TimerDelays } from './timer-delays.ts';
import type { MinuteMetrics } from './last-day.ts';

type NamesOf<Kind extends string> = { [Name in MetricName]: (typeof metricRows)[Name]['kind'] extends Kind ? Name : never }[MetricName];
type Labels<Name extends MetricName> = { readonly [Label in (typeof metricRows)[Name]['labels'][number]]: string | number };

export interface Metrics {
  /** Adds `by` (default 1) to a counter. */
  count<Name extends NamesOf<'counter'>>(name: Name, labels: Labels<Name>, by?: number): void;
  set<Name extends NamesOf<'gauge'>>(name: Name, labels: Labels<Name>, value: number): void;
  /** Removes all series of a gauge whose labels come and go. */
  reset?(name: NamesOf<'gauge'>): void;
  observe<Name extends NamesOf<'histogram'>>(name: Name, labels: Labels<Name>, value: number): void;
}

export interface OpenMetrics extends Metrics {
  /** Prometheus text format, the process's own metrics included. */
  text(): Promise<string>;
  readonly contentType: string;
  readonly lastDay?: () => readonly MinuteMetrics[];
}

interface Sample {
  readonly name: MetricName;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

export const noMetrics: Metrics = { count: () => {}, set: () => {}, observe: () => {} };

/** Their collectors cannot be stopped, so roles that start again share them. */
let processMetrics: Registry | undefined;

/** Exports what all roles measure, and what one role does once that role has measured anything: no tracker says that it has 0 bytes free for chunks. */
export async function openMetrics(delays?: TimerDelays): Promise<OpenMetrics> {
  const prom = await import('prom-client');
  const registry = new prom.Registry();
  const ofProcess = processMetrics ??= collectProcessMetrics(prom);
  if (delays !== undefined) exportDelays(prom, registry, delays);
  const made = new Map<MetricName, Counter | Gauge | Histogram>();
  const begin = (role: Role): void => {
    for (const name of Object.keys(metricRows) as MetricName[]) if (roleOf(name) === role) made.set(name, makeMetric(prom, registry, name));
  };
  const metricOf = (name: MetricName): Counter | Gauge | Histogram | undefined => {
    if (!made.has(name)) begin(roleOf(name));
    return made.get(name);
  };
  begin(undefined);
  // Samples reach prom-client in batches, so that its code does not pass through the processor's caches with every request.
  let samples: Sample[] = [];
  const flush = (): void => {
    const taken = samples;
    samples = [];
    for (const { name, labels, value } of taken) {
      const metric = metricOf(name);
      if (metric instanceof prom.Counter) metric.inc(labels, value);
      else if (metric instanceof prom.Gauge) metric.set(labels, value);
      else metric?.observe(labels, value);
    }
  };
  const add = (name: MetricName, labels: Sample['labels'], value = 1): void => {
    if (samples.push({ name, labels, value }) >= limits.metricSamplesMax) flush();
  };
  return {
    count: add,
    set: add,
    observe: add,
    reset: (name) => {
      flush();
      metricOf(name)?.reset();
    },
    text: () => {
      flush();
      return prom.Registry.merge([ofProcess, registry]).metrics();
    },
    contentType: registry.contentType,
  };
}

function collectProcessMetrics(prom: typeof import('prom-client')): Registry {
  const registry = new prom.Registry();
  // prom-client would wake the process 100 times a second to measure its event loop: the delays of our own timers take the place of those metrics.
  prom.collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 24 * 3_600_000 });
  for (const name of delayNames) registry.removeSingleMetric(nameOfDelay(name));
  return registry;
}

const delayNames = ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const;

function nameOfDelay(name: (typeof delayNames)[number]): string {
  return `nodejs_eventloop_lag_${name}_seconds`;
}

function exportDelays(prom: typeof import('prom-client'), registry: Registry, delays: TimerDelays): void {
  const gauges: Partial<Record<keyof DelaySummary, Gauge>> = {};
  const [first] = delayNames;
  for (const name of delayNames) {
    // The first one's collection sets all of them, so that they are of one moment.
    const collect = name === first ? { collect: setAll } : {};
    gauges[name] = new prom.Gauge({ name: nameOfDelay(name), help: `Event loop delay, measured on timers: ${name}.`, registers: [registry], ...collect });
  }

  function setAll(): void {
    const summary = delays.summary();
    for (const name of delayNames) gauges[name]?.set(summary[name]);
  }
}

type Role = MetricRow['role'];

function roleOf(name: MetricName): Role {
  const row: MetricRow = metricRows[name];
  return row.role;
}

function makeMetric(prom: typeof import('prom-client'), registry: Registry, name: MetricName): Counter | Gauge | Histogram {
  const row = metricRows[name];
  const common = { name, help: row.help, labelNames: [...row.labels], registers: [registry] };
  switch (row.kind) {
    case 'counter': return new prom.Counter(common);
    case 'gauge': return unmeasured(new prom.Gauge(common), row.labels.length);
    case 'histogram': return new prom.Histogram({ ...common, buckets: [...row.buckets] });
    default: return unreachable(row);
  }
}

/** A count begins at 0; what there is now is unknown before it was measured, and prom-client would say 0. */
function unmeasured(gauge: Gauge, labels: number): Gauge {
  if (labels === 0) gauge.remove();
  return gauge;
}

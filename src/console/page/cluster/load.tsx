// The load of the last day in six charts. Each also has a table of its numbers, for accessibility.

import { numberText, sizeText } from '../../../base/human-format.ts';
import { Loading, Page, Table, ErrorMessage } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import type { Item } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';

type Minute = NonNullable<Item<'load'>[number]['minutes']>[number];

interface ChartMetric {
  readonly title: string;
  readonly role: string;
  /** Computes one bar from its minutes, grouped by node. */
  readonly value: (nodes: readonly (readonly Minute[])[]) => number;
  readonly text: (value: number) => string;
}

const sum = (nodes: readonly (readonly Minute[])[], field: Exclude<keyof Minute, 'freeBytes'>): number =>
  nodes.flat().reduce((total, each) => total + each[field], 0);
const meanMs: ChartMetric['value'] = (nodes) => (1000 * sum(nodes, 'seconds')) / Math.max(1, sum(nodes, 'requests'));
const metrics: readonly ChartMetric[] = [
  { title: 'Data written', role: 'seeder', value: (nodes) => sum(nodes, 'bytesIn'), text: sizeText },
  { title: 'Data read', role: 'seeder', value: (nodes) => sum(nodes, 'bytesOut'), text: sizeText },
  {
    title: 'Average tracker latency',
    role: 'tracker',
    value: meanMs,
    text: (ms) => `${ms.toFixed(1)} ms`,
  },
  {
    title: 'Average latency of this gateway',
    role: 'gateway',
    value: meanMs,
    text: (ms) => `${ms.toFixed(1)} ms`,
  },
  {
    title: 'Free disk space',
    role: 'seeder',
    value: (nodes) =>
      nodes.reduce(
        (total, minutes) => total + (minutes.findLast(({ freeBytes }) => freeBytes !== undefined)?.freeBytes ?? 0),
        0,
      ),
    text: sizeText,
  },
  { title: 'Copies repaired', role: 'seeder', value: (nodes) => sum(nodes, 'repaired'), text: numberText },
];
const bars = 60;

export function Load() {
  const { item: nodes, failure } = useQuery('load', {}, 30_000);
  const bounds =
    nodes?.flatMap(({ minutes = [] }) =>
      [minutes[0]?.minute, minutes.at(-1)?.minute].filter((minute) => minute !== undefined),
    ) ?? [];
  const last = Math.max(0, ...bounds);
  const barMinutes = Math.max(1, Math.min(24, Math.ceil((last - Math.min(last, ...bounds) + 1) / bars)));
  const starts = Array.from({ length: bars }, (_, index) => last + 1 - (bars - index) * barMinutes);
  return (
    <Page
      title="Load"
      description={
        nodes &&
        `Showing the last ${barMinutes === 1 ? 'hour' : `${barMinutes} hours`}. Each bar covers ${barMinutes === 1 ? 'one minute' : `${barMinutes} minutes`}. A node’s statistics are reset when it restarts.`
      }
    >
      {nodes === undefined ? (
        failure ? (
          <ErrorMessage failure={failure} />
        ) : (
          <Loading />
        )
      ) : (
        <div class="charts">
          {metrics.map((metric) => {
            const nodeMinutes = nodes.filter(({ role }) => role === metric.role).map(({ minutes = [] }) => minutes);
            const points = starts.map((start) => ({
              ms: start * 60_000,
              value: metric.value(
                nodeMinutes.map((minutes) =>
                  minutes.filter(({ minute }) => minute >= start && minute < start + barMinutes),
                ),
              ),
            }));
            return <Chart key={metric.title} metric={metric} points={points} />;
          })}
        </div>
      )}
    </Page>
  );
}

function Chart({
  metric: { title, text },
  points,
}: {
  readonly metric: ChartMetric;
  readonly points: readonly { readonly ms: number; readonly value: number }[];
}) {
  const peak = Math.max(...points.map(({ value }) => value));
  const summary = peak === 0 ? 'none' : `peak ${text(peak)}`;
  return (
    <section>
      <h2>
        {title} <span class="muted">{summary}</span>
      </h2>
      <svg role="img" aria-label={`${title}: ${summary}`} viewBox={`0 0 ${bars} 1`} preserveAspectRatio="none">
        <path d={points.map(({ value }, x) => (value === 0 ? '' : `M${x} 1h.8v${-value / peak}h-.8z`)).join('')} />
      </svg>
      <div class="neighbours muted">
        <span>{clockText(points[0]?.ms ?? 0)}</span>
        <span>Now</span>
      </div>
      <details>
        <summary>
          Show values<span class="sr-only"> for {title}</span>
        </summary>
        <Table
          query={{ isDone: true }}
          rows={points.filter(({ value }) => value > 0).reverse()}
          empty="All values are zero."
          columns={[
            { head: 'Time', kind: 'main', cell: ({ ms }) => clockText(ms) },
            { head: title, kind: 'number', cell: ({ value }) => text(value) },
          ]}
        />
      </details>
    </section>
  );
}

// Per-minute values of a few metrics over the last day, for the console's charts. It needs no timer: a minute without
// events has no row.

import type { Clock } from '../base/clock.ts';
import { day, minute } from '../base/limits.ts';
import type { OpenMetrics } from './metrics.ts';

export interface MinuteMetrics {
  readonly minute: number;
  requests: number;
  /** The total duration of the requests, excluding long polls. */
  seconds: number;
  bytesIn: number;
  bytesOut: number;
  repaired: number;
  freeBytes?: number;
}

const longPollRoutes: ReadonlySet<unknown> = new Set(['watch', 'feed', 'lease', 'live']);

export function withLastDay(metrics: OpenMetrics, clock: Clock): OpenMetrics {
  const minutes: MinuteMetrics[] = [];
  const currentRow = (): MinuteMetrics => {
    const number = Math.max(0, Math.floor(clock.wallMs() / minute));
    const last = minutes.at(-1);
    if (last?.minute === number) return last;
    const row = { minute: number, requests: 0, seconds: 0, bytesIn: 0, bytesOut: 0, repaired: 0 };
    if (minutes.push(row) > day / minute) minutes.shift();
    return row;
  };
  return {
    ...metrics,
    lastDay: () => minutes,
    count: (name, labels, by = 1) => {
      metrics.count(name, labels, by);
      if (name === 'offshore_chunks_repaired_total') currentRow().repaired += by;
      if (name === 'offshore_body_bytes_total')
        currentRow()['direction' in labels && labels.direction === 'in' ? 'bytesIn' : 'bytesOut'] += by;
    },
    set: (name, labels, value) => {
      metrics.set(name, labels, value);
      if (name === 'offshore_store_free_bytes') currentRow().freeBytes = value;
    },
    observe: (name, labels, value) => {
      metrics.observe(name, labels, value);
      if (name !== 'offshore_request_seconds' || ('route' in labels && longPollRoutes.has(labels.route))) return;
      const row = currentRow();
      row.requests += 1;
      row.seconds += value;
    },
  };
}

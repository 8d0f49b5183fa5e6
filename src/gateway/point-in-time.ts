// Parses a point in time from a URL: a log index, an ISO 8601 time (UTC unless it has a zone), or a snapshot name.

import type { WallMillis, LogIndex } from '../base/ids.ts';
import type { When } from '../model/when.ts';

export function parsePointInTime(text: string): When {
  if (/^\d{1,15}$/.test(text)) return { kind: 'index', index: Number(text) as LogIndex };
  const [, date, time = 'T00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  const wallMs = date === undefined ? Number.NaN : Date.parse(date + time + zone);
  return Number.isNaN(wallMs) ? { kind: 'snapshot', name: text } : { kind: 'time', wallMs: wallMs as WallMillis };
}

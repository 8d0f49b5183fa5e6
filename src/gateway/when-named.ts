// A moment of the past as a URL names it: an index of the log, a time in ISO 8601 (UTC unless it has a zone), or the name of a snapshot.

import type { WallMillis, LogIndex } from '../base/ids.ts';
import type { When } from '../model/when.ts';

export function whenNamed(text: string): When {
  if (/^\d{1,15}$/.test(text)) return { kind: 'index', index: Number(text) as LogIndex };
  const [, date, time = 'T00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  const wallMs = date === undefined ? Number.NaN : Date.parse(date + time + zone);
  return Number.isNaN(wallMs) ? { kind: 'snapshot', name: text } : { kind: 'time', wallMs: wallMs as WallMillis };
}

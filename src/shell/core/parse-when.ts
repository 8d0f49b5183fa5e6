// Moments of the past as people name them: an index of the log, any time, or a snapshot.

import type { LogIndex, WallMillis } from '../../base/ids.ts';
import type { When } from '../../model/when.ts';
import type { ZoneOffset } from './format.ts';
import { parseTime } from './parse-time.ts';

/** Undefined when the text is none. */
export function parseWhen(text: string, world: { readonly nowMs: number; readonly zone: ZoneOffset }): When | undefined {
  if (/^\d{1,15}$/.test(text)) return { kind: 'index', index: Number(text) as LogIndex };
  // The trackers' own present: clocks differ.
  if (text === 'now') return { kind: 'now' };
  if (/^[A-Za-z][A-Za-z0-9._-]{0,62}$/.test(text)) return { kind: 'snapshot', name: text };
  const wallMs = parseTime(text, world);
  return wallMs === undefined ? undefined : { kind: 'time', wallMs: wallMs as WallMillis };
}

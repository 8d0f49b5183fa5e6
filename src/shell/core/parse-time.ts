// Times as people write them: ISO dates with or without a zone, `@seconds`, `now`, `10 min ago`, `yesterday 18:00`.

import { parseMillis } from '../../base/units.ts';
import { formatTime, type ZoneOffset } from './format.ts';

/** Milliseconds since 1970; a time without a zone is local. Undefined when it is no time. */
export function parseTime(text: string, world: { readonly nowMs: number; readonly zone: ZoneOffset }): number | undefined {
  const trimmed = text.trim();
  if (trimmed === 'now') return Math.floor(world.nowMs);
  const seconds = /^@(-?\d{1,12})(?:\.(\d{1,3}))?$/.exec(trimmed);
  if (seconds !== null) return Number(seconds[1]) * 1000 + Number((seconds[2] ?? '').padEnd(3, '0'));
  return parseAgo(trimmed, world.nowMs) ?? parseDay(trimmed, world) ?? parseIso(trimmed, world.zone);
}

/** `touch -t`: [[CC]YY]MMDDhhmm[.ss], local time (POSIX). */
export function parseStamp(text: string, world: { readonly nowMs: number; readonly zone: ZoneOffset }): number | undefined {
  const match = /^(?:(\d\d)?(\d\d))?(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d\d))?$/.exec(text);
  if (match === null) return undefined;
  const [, century, years, month, day, hour, minute, second = '00'] = match;
  const year = years === undefined ? formatTime(world.nowMs, { style: 'iso', zone: world.zone, nowMs: world.nowMs }).slice(0, 4) : `${century ?? (Number(years) < 69 ? '20' : '19')}${years}`;
  return parseIso(`${year}-${month}-${day}T${hour}:${minute}:${second}`, world.zone);
}

function parseAgo(text: string, nowMs: number): number | undefined {
  const length = /^(.*[a-z]) ago$/i.exec(text)?.[1] ?? /^last (?:hour|week|month|year)$/i.exec(text)?.[0].replace(/^last/i, '1');
  const ms = length === undefined ? undefined : parseMillis(length);
  return ms === undefined ? undefined : Math.floor(nowMs - ms);
}

/** `today` and `yesterday` keep the present time of day unless one follows, as in GNU date. A time of day alone is today's. */
function parseDay(text: string, { nowMs, zone }: { readonly nowMs: number; readonly zone: ZoneOffset }): number | undefined {
  const [, day, time] = /^(today|yesterday)?(?:(?:^| | at )(\d\d?:\d\d(?::\d\d)?))?$/i.exec(text) ?? [];
  if (day === undefined && time === undefined) return undefined;
  const backMs = day?.toLowerCase() === 'yesterday' ? 86_400_000 : 0;
  if (time === undefined) return Math.floor(nowMs - backMs);
  const date = formatTime(nowMs + zone(nowMs) * 60_000 - backMs, { style: 'iso', zone: () => 0, nowMs }).slice(0, 10);
  return parseIso(`${date} ${time}`, zone);
}

/** Also as this program prints times: `2026-01-31 12:00:00.000 +0100`. Dates that begin with the day or the month are ambiguous, and refused. */
function parseIso(text: string, zone: ZoneOffset): number | undefined {
  const match = /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:[T ](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,3})\d{0,6})?)?)? ?(Z|UTC|GMT|[+-]\d\d:?\d\d)?$/i.exec(text);
  if (match === null) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map((part) => Number(part ?? 0)) as [number, number, number, number, number, number];
  if (month < 1 || month > 12 || day < 1 || day > daysIn(year, month) || hour > 23 || minute > 59 || second > 60) return undefined;
  const milli = Number((match[7] ?? '').padEnd(3, '0'));
  const asUtc = (daysFromCivil(year, month, day) * 86_400 + hour * 3600 + minute * 60 + second) * 1000 + milli;
  const offset = match[8] === undefined ? zone(asUtc - zone(asUtc) * 60_000) : toOffset(match[8]);
  return asUtc - offset * 60_000;
}

function toOffset(text: string): number {
  if (!/^[+-]/.test(text)) return 0;
  const minutes = Number(text.slice(1, 3)) * 60 + Number(text.slice(-2));
  return text.startsWith('-') ? -minutes : minutes;
}

function daysIn(year: number, month: number): number {
  if (month === 2) return (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0 ? 29 : 28;
  return month === 4 || month === 6 || month === 9 || month === 11 ? 30 : 31;
}

/** Days since 1970-01-01 (Howard Hinnant, days_from_civil). */
function daysFromCivil(year: number, month: number, day: number): number {
  const shifted = month <= 2 ? year - 1 : year;
  const era = Math.floor(shifted / 400);
  const yearOfEra = shifted - era * 400;
  const dayOfYear = Math.floor((153 * (month > 2 ? month - 3 : month + 9) + 2) / 5) + day - 1;
  return era * 146_097 + yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear - 719_468;
}

// HTTP dates (RFC 9110, section 5.6.7): the preferred format, and the two obsolete formats that must still be accepted.

import { memoizeLast } from '../base/memoize-last.ts';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const time = String.raw`(?<hour>\d\d):(?<minute>\d\d):(?<second>\d\d)`;
const formats = [
  // Sun, 06 Nov 1994 08:49:37 GMT
  new RegExp(String.raw`^[A-Z][a-z]{2}, (?<day>\d\d) (?<month>[A-Z][a-z]{2}) (?<year>\d{4}) ${time} GMT$`),
  // Sunday, 06-Nov-94 08:49:37 GMT
  new RegExp(String.raw`^[A-Z][a-z]{5,8}, (?<day>\d\d)-(?<month>[A-Z][a-z]{2})-(?<year>\d\d) ${time} GMT$`),
  // Sun Nov  6 08:49:37 1994
  new RegExp(String.raw`^[A-Z][a-z]{2} (?<month>[A-Z][a-z]{2}) (?<day>[ \d]\d) ${time} (?<year>\d{4})$`),
];

/** Undefined if the year does not fit in four digits. */
export function formatHttpDate(ms: number): string | undefined {
  return formatSecond(Math.floor(Math.trunc(ms) / 1000));
}

const formatSecond = memoizeLast((second: number) => {
  const date = new Date(1000 * second);
  const year = date.getUTCFullYear();
  return year >= 0 && year <= 9999 ? date.toUTCString() : undefined;
});

/** Returns milliseconds since 1970, or undefined for an invalid date, which is treated as a missing header. */
export function parseHttpDate(text: string, nowMs: number): number | undefined {
  const groups = formats.map((format) => format.exec(text)?.groups).find((found) => found !== undefined);
  if (groups === undefined) return undefined;
  const { year = '', month = '', day, hour, minute, second } = groups;
  const at = new Date(0);
  at.setUTCFullYear(
    year.length === 4 ? Number(year) : fullYear(Number(year), nowMs),
    months.indexOf(month),
    Number(day),
  );
  at.setUTCHours(Number(hour), Number(minute), Number(second));
  return months.includes(month) ? at.getTime() : undefined;
}

/** A two-digit year means the latest matching year that is at most 50 years in the future. */
function fullYear(digits: number, nowMs: number): number {
  const latest = new Date(nowMs).getUTCFullYear() + 50;
  return latest - ((latest - digits) % 100);
}

// Human-friendly times in the browser's time zone, with the exact time as the tooltip. `Intl` would delay the first
// paint.

const weekdays = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const months = 'January February March April May June July August September October November December'.split(' ');
const twoDigits = (number: number): string => String(number).padStart(2, '0');

export function clockText(ms: number): string {
  const time = new Date(ms);
  return `${twoDigits(time.getHours())}:${twoDigits(time.getMinutes())}`;
}

export function exactText(ms: number): string {
  const time = new Date(ms);
  if (Number.isNaN(time.getTime())) return 'unknown';
  return `${weekdays[time.getDay()]}, ${time.getDate()} ${months[time.getMonth()]} ${time.getFullYear()} at ${clockText(ms)}:${twoDigits(time.getSeconds())}`;
}

export function timeText(ms: number): string {
  const [then, now] = [new Date(ms), new Date()];
  const daysAgo = Math.round((new Date(now).setHours(12, 0, 0, 0) - new Date(ms).setHours(12, 0, 0, 0)) / 86_400_000);
  if (Number.isNaN(daysAgo)) return 'unknown';
  const day =
    ['tomorrow', 'today', 'yesterday'][daysAgo + 1] ??
    (daysAgo > 0 && daysAgo < 7 ? weekdays[then.getDay()] : undefined);
  if (day !== undefined) return `${day} ${clockText(ms)}`;
  return `${then.getDate()} ${months[then.getMonth()]}${then.getFullYear() === now.getFullYear() ? '' : ` ${then.getFullYear()}`}`;
}

export function Time({ ms }: { readonly ms: number | undefined }) {
  return ms === undefined ? <span>Never</span> : <span title={exactText(ms)}>{timeText(ms)}</span>;
}

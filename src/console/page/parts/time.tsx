// Times as people say them, in the browser's zone; the exact one is the title.

const format = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat => new Intl.DateTimeFormat('en-GB', options);
const formats = {
  clock: format({ hour: '2-digit', minute: '2-digit' }),
  weekday: format({ weekday: 'long' }),
  day: format({ day: 'numeric', month: 'long' }),
  year: format({ day: 'numeric', month: 'short', year: 'numeric' }),
  exact: format({ dateStyle: 'full', timeStyle: 'medium' }),
};

export function clockText(ms: number): string {
  return formats.clock.format(ms);
}

export function exactText(ms: number): string {
  return Number.isNaN(new Date(ms).getTime()) ? 'unknown' : formats.exact.format(ms);
}

export function timeText(ms: number): string {
  const [then, now] = [new Date(ms), new Date()];
  const daysAgo = Math.round((new Date(now).setHours(12, 0, 0, 0) - new Date(ms).setHours(12, 0, 0, 0)) / 86_400_000);
  if (Number.isNaN(daysAgo)) return 'unknown';
  const day =
    { 0: 'today', 1: 'yesterday', '-1': 'tomorrow' }[daysAgo] ??
    (daysAgo > 0 && daysAgo < 7 ? formats.weekday.format(ms) : undefined);
  if (day !== undefined) return `${day} ${clockText(ms)}`;
  return (then.getFullYear() === now.getFullYear() ? formats.day : formats.year).format(ms);
}

export function Time({ ms }: { readonly ms: number | undefined }) {
  return ms === undefined ? <span>never</span> : <span title={exactText(ms)}>{timeText(ms)}</span>;
}

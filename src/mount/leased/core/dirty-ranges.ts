// Tracks the ranges written since a file was last published, so that they can be reapplied to another client's version.

export interface DirtySpan {
  readonly start: number;
  readonly end: number;
}

export interface DirtyRanges {
  readonly spans: readonly DirtySpan[];
  /** The smallest size that the file was truncated to. Nothing beyond it comes from the previous version. */
  readonly truncatedTo?: number | undefined;
  /** The size set by the last resize. The file must be at least this long. */
  readonly bytesMin: number;
  /** `end`: all writes were appends. */
  readonly at: 'none' | 'end' | 'offsets';
}

export const noDirtyRanges: DirtyRanges = { spans: [], bytesMin: 0, at: 'none' };

/** Beyond this count, the spans are merged into one that includes the gaps. */
const spansMax = 256;

export function afterWrite(before: DirtyRanges, span: DirtySpan, at: number | 'end'): DirtyRanges {
  const last = before.spans.at(-1);
  const isContiguous = last !== undefined && span.start >= last.start && span.start <= last.end;
  const spans = before.spans.slice(0, isContiguous ? -1 : undefined);
  spans.push(isContiguous ? { start: last.start, end: Math.max(last.end, span.end) } : span);
  return {
    truncatedTo: before.truncatedTo,
    bytesMin: before.bytesMin,
    spans: spans.length > spansMax ? [enclosingSpan(spans)] : spans,
    at: at === 'end' && before.at !== 'offsets' ? 'end' : 'offsets',
  };
}

export function afterResize(before: DirtyRanges, from: number, to: number): DirtyRanges {
  if (to >= from) return { ...before, bytesMin: to, at: 'offsets' };
  const spans = before.spans
    .filter(({ start }) => start < to)
    .map(({ start, end }) => ({ start, end: Math.min(end, to) }));
  return { spans, truncatedTo: Math.min(before.truncatedTo ?? to, to), bytesMin: to, at: 'offsets' };
}

function enclosingSpan(spans: readonly DirtySpan[]): DirtySpan {
  return { start: Math.min(...spans.map(({ start }) => start)), end: Math.max(...spans.map(({ end }) => end)) };
}

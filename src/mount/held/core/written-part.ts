// What was written of a file since it was published last, so that it can be written again over the version of another client.

export interface ByteSpan {
  readonly start: number;
  readonly end: number;
}

export interface WrittenPart {
  readonly spans: readonly ByteSpan[];
  /** The shortest that it was made; nothing behind it is from the version before. */
  readonly cutTo?: number | undefined;
  /** It was made at least so long. */
  readonly bytesMin: number;
  /** `end`: everything was written to the end, wherever that is. */
  readonly at: 'nowhere' | 'end' | 'places';
}

export const nothingWritten: WrittenPart = { spans: [], bytesMin: 0, at: 'nowhere' };

/** More spans than these become one, with what is between them. */
const spansMax = 256;

export function afterWrite(before: WrittenPart, span: ByteSpan, at: number | 'end'): WrittenPart {
  const last = before.spans.at(-1);
  const isNext = last !== undefined && span.start >= last.start && span.start <= last.end;
  const spans = before.spans.slice(0, isNext ? -1 : undefined);
  spans.push(isNext ? { start: last.start, end: Math.max(last.end, span.end) } : span);
  return {
    cutTo: before.cutTo,
    bytesMin: before.bytesMin,
    spans: spans.length > spansMax ? [joined(spans)] : spans,
    at: at === 'end' && before.at !== 'places' ? 'end' : 'places',
  };
}

export function afterResize(before: WrittenPart, from: number, to: number): WrittenPart {
  if (to >= from) return { ...before, bytesMin: to, at: 'places' };
  const spans = before.spans
    .filter(({ start }) => start < to)
    .map(({ start, end }) => ({ start, end: Math.min(end, to) }));
  return { spans, cutTo: Math.min(before.cutTo ?? to, to), bytesMin: to, at: 'places' };
}

function joined(spans: readonly ByteSpan[]): ByteSpan {
  return { start: Math.min(...spans.map(({ start }) => start)), end: Math.max(...spans.map(({ end }) => end)) };
}

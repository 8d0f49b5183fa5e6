// The route for many small reads in one call. Readers verify the bytes, so the seeder does not read the blocks around them.

import type { Hono } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import type { ChunkId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { bytesType, headerNames } from '../../../protocol/headers.ts';
import { type ReadRangesRequest, readRangesRequest } from '../../../protocol/seeder-api.ts';
import { answer, mount, readJson } from '../../http/exchange.ts';
import type { Station } from '../station.ts';
import { parseClass } from './chunks.ts';

/** One disk read. */
interface Span {
  readonly chunk: ChunkId;
  start: number;
  end: number;
  bytes?: Uint8Array | undefined;
}

export function mountRangesApi(app: Hono, deps: { readonly station: () => Pick<Station, 'store'> }): void {
  mount(app, 'readRanges', async (c, signal) => {
    const { storageClass, ranges } = await readJson(c, readRangesRequest, limits.jsonBodyBytesMax, signal);
    if (ranges.reduce((sum, { bytes }) => sum + bytes, 0) > limits.sharedBodyBytesMax)
      throw new OffshoreError('bad-request', {
        field: 'ranges',
        problem: `must not exceed ${limits.sharedBodyBytesMax} bytes in total`,
      });
    const classCode = parseClass(storageClass);
    const { store } = deps.station();
    const spans = spansOf(ranges);
    await Promise.all(
      [...new Set(spans)].map(async (span) => {
        span.bytes = await store.readUnchecked({ classCode, chunk: span.chunk, shard: 0 }, span);
      }),
    );
    const body = ranges.map(({ offset, bytes }, at) => {
      const from = offset - (spans[at]?.start ?? 0);
      return spans[at]?.bytes?.subarray(from, from + bytes) ?? new Uint8Array(bytes);
    });
    return answer(c, { status: 200, headers: { [headerNames.contentType]: bytesType }, body });
  });
}

/** Returns the span of each range. Files written together tend to be read together, so nearby ranges share a span. */
function spansOf(ranges: ReadRangesRequest['ranges']): readonly Span[] {
  const last = new Map<ChunkId, Span>();
  return ranges.map(({ chunk, offset, bytes }) => {
    const near = last.get(chunk);
    const [start, end] = [Math.min(offset, near?.start ?? offset), Math.max(offset + bytes, near?.end ?? 0)];
    if (near !== undefined && end - start <= limits.sharedSpanBytesMax) return Object.assign(near, { start, end });
    const span = { chunk, start: offset, end: offset + bytes };
    last.set(chunk, span);
    return span;
  });
}

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits, MiB } from '../../base/limits.ts';
import { afterTravel, firstWindow, type TravelWindow } from './travel-window.ts';

/** Chunks that take as long as a link makes them: a distance, and the bytes of all that are under way. */
function travel(window: TravelWindow, link: { readonly awayMs: number; readonly msPerMiB: number }, chunks: number): TravelWindow {
  let now = window;
  for (let i = 0; i < chunks; i += 1) now = afterTravel(now, { bytes: 4 * MiB, ms: Math.max(link.awayMs, (now.bytes / MiB) * link.msPerMiB) });
  return now;
}

test('the window fills a long and fast link', () => {
  assert.is(travel(firstWindow, { awayMs: 200, msPerMiB: 1 }, 200).bytes, limits.travelBytesMax);
});

test('on a short link it stays near what the link holds', () => {
  const { bytes } = travel(firstWindow, { awayMs: 30, msPerMiB: 3 }, 500);
  assert.ok(bytes >= limits.travelBytesFast && bytes <= 28 * MiB, String(bytes / MiB));
});

test('it shrinks when everything becomes slow, and grows again', () => {
  const wide = travel(firstWindow, { awayMs: 200, msPerMiB: 1 }, 200);
  const busy = travel(wide, { awayMs: 200, msPerMiB: 50 }, 40);
  assert.ok(busy.bytes <= 16 * MiB, String(busy.bytes / MiB));
  assert.is(travel(busy, { awayMs: 200, msPerMiB: 1 }, 300).bytes, limits.travelBytesMax);
});

test('on a slow link it shrinks to one chunk', () => {
  assert.is(travel(firstWindow, { awayMs: 100, msPerMiB: 8000 }, 2).bytes, limits.chunkBytesMax);
});

test('at 100 Mbit/s it holds four chunks after two, and keeps them', () => {
  for (const chunks of [2, 50, 51]) assert.ok(travel(firstWindow, { awayMs: 40, msPerMiB: 84 }, chunks).bytes >= 16 * MiB);
});

test.run();

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import { QuietHeartbeats } from './quiet-heartbeats.ts';

/** Starts a long-poll heartbeat, `idleMs` after the last heartbeat that reported a change. */
async function holdAfter(idleMs: number) {
  const clock = new ManualClock();
  const state = { news: 'none', isHeld: false };
  const round = (signal: AbortSignal, held?: object) =>
    new Promise((resolve, reject) => {
      if (held === undefined) resolve(1);
      signal.addEventListener('abort', () => reject(signal.reason));
    });
  const heartbeat = { round, news: () => state.news, isQuiet: true } as never;
  const beats = new QuietHeartbeats({ heartbeat, clock, onCheck: () => undefined });
  await beats.send(new AbortController().signal);
  await clock.advance(idleMs);
  state.isHeld = true;
  void beats.send(new AbortController().signal).then(() => (state.isHeld = false));
  const msUntilEnd = async () => {
    let ms = 0;
    for (; state.isHeld && ms < 60_000; ms += 500) await clock.advance(500);
    return ms;
  };
  return { beats, state, msUntilEnd };
}

for (const [idleMs, checkMs] of [
  [limits.idleSeederAfterMs - 1, limits.heartbeatMs],
  [limits.idleSeederAfterMs, limits.idleSeederCheckMs],
] as const) {
  test(`after ${idleMs} ms idle, a change ends the long poll in ${checkMs} ms, and an interrupt in a second`, async () => {
    const [changed, interrupted] = [await holdAfter(idleMs), await holdAfter(idleMs)];
    changed.state.news = 'a damaged copy';
    interrupted.beats.interrupt();

    assert.equal([await changed.msUntilEnd(), await interrupted.msUntilEnd()], [checkMs, limits.heartbeatMs]);
  });
}

test.run();

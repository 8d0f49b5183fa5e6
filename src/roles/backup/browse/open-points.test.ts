import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import { OpenPoints } from './open-points.ts';

const never = new AbortController().signal;

function gateway() {
  const [clock, events] = [new ManualClock(), [] as string[]];
  const points = new OpenPoints({ clock, stopping: never });
  const acquire = (key: string, signal = never, ready: Promise<unknown> = Promise.resolve()) =>
    points.acquire(
      key,
      async () => {
        events.push(`load ${key}`);
        await ready;
        return { close: async () => void events.push(`close ${key}`) };
      },
      signal,
    );
  return { clock, events, acquire };
}

test('a point is refused while all places are in use, and otherwise evicts an unused one', async () => {
  const { events, acquire } = gateway();
  const held = await Promise.all(Array.from({ length: limits.backupOpenPointsMax }, (_, at) => acquire(String(at))));

  assert.match(await acquire('more').then(String, String), 'already reading');
  held[1]?.release();
  await acquire('more');

  assert.equal(
    events.filter((each) => each.startsWith('close')),
    ['close 1'],
  );
});

test('a point goes on loading after its request is cancelled, and closes once it is idle', async () => {
  const { clock, events, acquire } = gateway();
  const request = new AbortController();
  const cancelled = acquire('a', request.signal, new Promise(setImmediate)).catch(() => undefined);
  request.abort();
  await cancelled;

  (await acquire('a')).release();
  await new Promise(setImmediate);
  await clock.advance(limits.backupOpenPointIdleMs);

  assert.equal(events, ['load a', 'close a']);
});

test.run();

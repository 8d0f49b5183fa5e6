import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Clients } from './clients.ts';

test('aborting a command also kills its child processes', async () => {
  const stop = new AbortController();
  const startMs = performance.now();
  const running = new Clients(stop.signal).run({ program: 'sh', args: ['-c', 'sleep 60 & wait'] });
  setTimeout(() => stop.abort(new Error('enough')), 200);

  const failure = await running.then(
    () => undefined,
    (error: unknown) => error,
  );

  assert.is(failure instanceof Error && failure.message, 'enough');
  assert.ok(performance.now() - startMs < 30_000);
});

test.run();

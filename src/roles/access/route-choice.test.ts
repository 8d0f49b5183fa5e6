import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { onAbort } from '../../async/abort.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits as generalLimits } from '../../base/limits.ts';
import { tunnelLimits as limits } from '../../base/limits/tunnels.ts';
import type { Answer, Message } from '../../protocol/send.ts';
import { type NetworkRoute, RouteChoice } from './route-choice.ts';

/** `silent` drops packets. `cut` does too, but leaves connections that look open. */
type RouteState = 'works' | 'refused' | 'silent' | 'cut';

function network(states: Record<NetworkRoute, RouteState>, usual: NetworkRoute = 'direct') {
  const clock = new ManualClock();
  const world = { states, clock, addresses: ['10.0.0.2'], dialled: [] as NetworkRoute[], written: [] as string[] };
  const choice = new RouteChoice({
    clock,
    ownAddresses: () => world.addresses,
    usualRoute: () => usual,
    onChosen: () => undefined,
    explain: (_, errors) => errors.direct,
    connect: (route, _, onAdmitted) => {
      const pending = new Set<() => void>();
      let isConnected = false;
      const send = (message: Message, signal: AbortSignal): Promise<Answer> =>
        new Promise((resolve, reject) => {
          const state = states[route] === 'cut' && !isConnected ? 'silent' : states[route];
          const cancel = state === 'silent' ? clock.schedule(generalLimits.connectTimeoutMs, () => fail()) : undefined;
          const fail = (): void => {
            cancel?.();
            reject(new OffshoreError('unreachable', { reason: state === 'refused' ? 'ECONNREFUSED' : state }));
          };
          world.dialled.push(route);
          pending.add(fail);
          onAbort(signal, fail);
          if (state === 'refused') fail();
          if (state === 'refused' || state === 'silent') return;
          isConnected = true;
          onAdmitted(message);
          if (message.method === 'POST') world.written.push(route);
          if (state === 'works') resolve({ status: 200, headers: { route }, body: [] });
        });
      return Object.assign(send, { close: () => pending.forEach((fail) => void fail()) });
    },
  });
  /** The route of the response or the error's code, and `pending` if there is neither within `ms`. */
  const send = async (ms = 0, to = 'http://a:1'): Promise<string> => {
    let outcome = 'pending';
    choice.send({ to, method: 'POST', path: '/v1/batch', headers: {}, body: [] }, new AbortController().signal).then(
      ({ headers }) => (outcome = String(headers['route'])),
      (error: OffshoreError) => (outcome = error.code),
    );
    await clock.advance(ms);
    return outcome;
  };
  return Object.assign(world, { choice, send });
}

test('at home the gateway is never contacted, and no timer is left', async () => {
  const { send, dialled, clock } = network({ direct: 'works', tunnel: 'works' });
  assert.equal(
    [await send(60_000), await send(), dialled, clock.pending],
    ['direct', 'direct', ['direct', 'direct'], 0],
  );
});

test('a message moves into the tunnel after the head start, is written once, and later ones do not wait', async () => {
  const { send, written } = network({ direct: 'silent', tunnel: 'works' });
  assert.equal(
    [await send(limits.directHeadStartMs), await send(), written],
    ['tunnel', 'tunnel', ['tunnel', 'tunnel']],
  );
});

test('a client that begins on the wrong route loses no time if it fails at once, or if it is the tunnel', async () => {
  assert.is(await network({ direct: 'refused', tunnel: 'works' }).send(), 'tunnel');
  assert.is(await network({ direct: 'works', tunnel: 'silent' }, 'tunnel').send(), 'direct');
});

test('a written message is failed, not repeated, soon after its route is cut', async () => {
  const { send, states, written } = network({ direct: 'works', tunnel: 'works' });
  await send();
  states.direct = 'cut';
  assert.is(await send(limits.routeDoubtMs + generalLimits.connectTimeoutMs), 'unreachable');
  assert.equal([await send(), written], ['tunnel', ['direct', 'direct', 'tunnel']]);
});

test('a slow request is not failed while the tunnel does not work either', async () => {
  const { send, states } = network({ direct: 'works', tunnel: 'refused' });
  await send();
  states.direct = 'cut';
  assert.is(await send(20_000), 'pending');
});

test('the direct route is taken again after a while, and sooner on a new address', async () => {
  for (const [addresses, waitMs] of [
    [['10.0.0.2'], limits.directRetryMs],
    [['10.1.0.2'], generalLimits.networkCheckMs],
  ] as const) {
    const world = network({ direct: 'refused', tunnel: 'works' });
    await world.send(waitMs);
    [world.states.direct, world.addresses] = ['works', [...addresses]];
    await world.send();
    assert.is(await world.send(), 'direct');
  }
});

test('a node that is down fails quickly, even if the gateway is out of reach', async () => {
  const { send } = network({ direct: 'refused', tunnel: 'silent' });
  assert.equal([await send(limits.downNodeWaitMs), await send()], ['unreachable', 'unreachable']);
});

test('closing ends the tests of routes', async () => {
  const { send, choice, clock } = network({ direct: 'silent', tunnel: 'works' }, 'tunnel');
  await send();
  choice.close();
  await clock.advance(0);
  assert.is(clock.pending, 0);
});

test.run();

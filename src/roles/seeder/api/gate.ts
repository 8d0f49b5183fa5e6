// What every request for chunks passes first. Nothing is offered before the chunks here were checked against the trackers: a seeder that was
// away does not know what became of them. Requests of clients are counted, so that background work leaves them room, and damage that a
// request met is told to the log.

import type { Hono } from 'hono';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { Logger } from '../../../observe/log.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { type Handler, servingOf } from '../../http/exchange.ts';
import type { Station } from '../station.ts';

/** Before the routes it guards. Whoever is told `starting` finds other copies; no seeder needs another one to get through its first round. */
export function mountChunkGate(app: Hono, deps: { readonly station: () => Pick<Station, 'isOpen' | 'pace'>; readonly log: Logger }): void {
  const around = (handler: Handler): Handler => async (c, signal) => {
    const station = deps.station();
    if (!station.isOpen()) throw new OffshoreError('starting');
    try {
      return await (c.req.header(headerNames.purpose) === 'upkeep' ? handler(c, signal) : station.pace.serve(() => handler(c, signal)));
    } catch (error) {
      if (isOffshoreError(error, 'chunk-corrupt')) deps.log.warn('chunk.corrupt', error.details);
      throw error;
    }
  };
  servingOf(app).guards.push({ prefix: '/v1/chunks/', around });
}

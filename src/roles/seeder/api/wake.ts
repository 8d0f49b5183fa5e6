// The route by which a new leader wakes a seeder whose heartbeat may still be held by the old leader.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import type { Station } from '../station.ts';

export function mountWakeApi(app: Hono, deps: { readonly station: () => Pick<Station, 'wake'> }): void {
  mount(app, 'wake', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    deps.station().wake();
    return answerJson(c, {});
  });
}

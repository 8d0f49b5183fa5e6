// The route by which a reader says that it got wrong bytes of a chunk, or none. It is answered at once; the seeder looks itself, in its own time.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { doubtRequest } from '../../../protocol/seeder-api.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import type { SecondLook } from '../duties/look-again.ts';
import { parseClass } from './chunks.ts';

export function mountDoubtApi(app: Hono, deps: { readonly station: () => { readonly secondLook: Pick<SecondLook, 'doubt'> } }): void {
  mount(app, 'doubt', async (c, signal) => {
    const request = await readJson(c, doubtRequest, limits.jsonBodyBytesMax, signal);
    deps.station().secondLook.doubt({ classCode: parseClass(request.storageClass), chunk: request.chunk }, frameOf(c).caller.user);
    return answerJson(c, {}, 202);
  });
}

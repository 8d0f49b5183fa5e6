// Routes for parts of chunks. They read small files out of a bundle for programs that do not support bundles, and build
// new bundles for the leader.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { bytesType, headerNames } from '../../../protocol/headers.ts';
import { bundleRequest, readPartsRequest } from '../../../protocol/seeder-api.ts';
import { answer, answerJson, mount, readJson } from '../../http/exchange.ts';
import type { Station } from '../station.ts';
import { parseClass, parseWriteRequest } from './chunks.ts';

export function mountPartsApi(app: Hono, deps: { readonly station: () => Pick<Station, 'parts'> }): void {
  mount(app, 'readParts', async (c, signal) => {
    const { storageClass, chunks } = await readJson(c, readPartsRequest, limits.jsonBodyBytesMax, signal);
    const bytes = await deps.station().parts.read(parseClass(storageClass), chunks, signal);
    return answer(c, { status: 200, headers: { [headerNames.contentType]: bytesType }, body: [bytes] });
  });
  mount(app, 'bundle', async (c, signal) => {
    const { from, to, chunks } = await readJson(c, bundleRequest, limits.jsonBodyBytesMax, signal);
    const request = parseWriteRequest(c, parseClass(to));
    return answerJson(c, await deps.station().parts.bundle(parseClass(from), chunks, request, signal), 201);
  });
}

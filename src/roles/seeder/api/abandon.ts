// The route by which a failed upload frees its chunks. It deletes nothing (G4): the seeder reports the caller's own
// unreferenced chunks to the leader, the log condemns them unless a file references them, and the collector deletes
// them.

import type { Hono } from 'hono';
import { orAborted } from '../../../async/abort.ts';
import { limits } from '../../../base/limits.ts';
import { abandonRequest } from '../../../protocol/seeder-api.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import type { Station } from '../station.ts';
import { mustMayWrite, parseClass, senderOf } from './chunks.ts';

export interface AbandonApiDeps {
  /** Throws `starting` until the store is open. */
  readonly station: () => Pick<Station, 'unnamed' | 'abandoned' | 'collector'>;
}

export function mountAbandonApi(app: Hono, deps: AbandonApiDeps): void {
  mount(app, 'abandon', async (c, signal) => {
    mustMayWrite(c);
    const { storageClass, chunks } = await readJson(c, abandonRequest, limits.jsonBodyBytesMax, signal);
    const classCode = parseClass(storageClass);
    const { unnamed, abandoned, collector } = deps.station();
    const names = chunks.map((chunk) => ({ classCode, chunk }));
    for (const name of names) if (!unnamed.isLive(name)) abandoned.abandon(name);
    // The last chunks of an interrupted upload may still be queued for the disk.
    await orAborted(unnamed.waitForWrites(names), signal);
    const exclusiveChunks = names.flatMap((name) => unnamed.findExclusive(senderOf(c), name) ?? []);
    await collector.reportAbandoned(exclusiveChunks, signal);
    return answerJson(c, {});
  });
}

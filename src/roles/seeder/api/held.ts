// Routes that say what this seeder holds, live or not: the other side of `fsck` and `explain`. They read and never change; a copy that turns
// out damaged when it is read is missing from then on, as with any read.

import type { Context, Hono } from 'hono';
import { Mutex } from '../../../async/mutex.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { fromClassCode, slotsOf } from '../../../model/storage-class.ts';
import type { HeldPart } from '../../../model/held-part.ts';
import { findHeldRequest, type HeldAnswer, heldQuery } from '../../../protocol/seeder-api.ts';
import type { ChunkInfo, ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import { answerJson, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { Uploader } from '../unreferenced-chunks.ts';
import { parseClass, senderOf } from './chunks.ts';

export interface HeldApiDeps {
  /** Throws `starting` until the store is open. */
  readonly station: () => { readonly store: ChunkStore };
  readonly clock: Clock;
}

export function mountHeldApi(app: Hono, deps: HeldApiDeps): void {
  mount(app, 'held', (c, signal) => held(c, deps, signal));
  const turns = new Map<Uploader, Mutex>();
  mount(app, 'findHeld', (c, signal) => findHeld(c, { ...deps, turns }, signal));
}

async function held(c: Context, deps: HeldApiDeps, signal: AbortSignal): Promise<Response> {
  const query = readQuery(c, heldQuery);
  const { store } = deps.station();
  const found = await store.held({ classCode: parseClass(query.class), partition: 0, of: 1 }, query.after, limits.heldPageMax);
  const last = found.at(-1)?.key.chunk;
  const isPage = found.length === limits.heldPageMax;
  // The shards of one chunk come in one page: the next one begins behind a chunk.
  const whole = isPage ? found.filter(({ key }) => key.chunk !== last) : found;
  const wanted = whole.filter(({ key }) => query.through === undefined || key.chunk <= query.through);
  const shown = query.verify === 'bytes' ? affordable(wanted) : wanted;
  const goesOn = shown.length < wanted.length || (isPage && wanted.length === whole.length);
  const next = goesOn ? shown.at(-1)?.key.chunk : undefined;
  return answerJson(c, { ...(await toAnswer(shown, query.verify, deps, signal)), ...(next === undefined ? {} : { next }) } satisfies HeldAnswer);
}

async function findHeld(c: Context, deps: HeldApiDeps & { readonly turns: Map<Uploader, Mutex> }, signal: AbortSignal): Promise<Response> {
  const { storageClass, chunks, verify } = await readJson(c, findHeldRequest, limits.jsonBodyBytesMax, signal);
  const code = parseClass(storageClass);
  const { store } = deps.station();
  const shards = Array.from({ length: slotsOf(fromClassCode(code)) }, (_, shard) => shard);
  const found = chunks.flatMap((chunk) => shards.flatMap((shard) => store.lookup({ classCode: code, chunk, shard }) ?? []));
  if (verify === 'bytes' && affordable(found).length < found.length) throw new OffshoreError('bad-request', { field: 'chunks', problem: `must not exceed ${limits.verifyBytesMax} bytes in total when their content is verified` });
  const sender = senderOf(c);
  if (verify === 'nothing' || sender === undefined) return answerJson(c, await toAnswer(found, verify, deps, signal));
  // A request of a few bytes has the seeder read and hash megabytes, so each user gets one at a time.
  const turn = deps.turns.get(sender) ?? new Mutex({ waitersMax: limits.verifyWaitersMax });
  deps.turns.set(sender, turn);
  try {
    return answerJson(c, await turn.run(signal, () => toAnswer(found, verify, deps, signal)));
  } finally {
    if (!turn.locked) deps.turns.delete(sender);
  }
}

/** As many as one request may have read, and always the first chunk; never a part of a chunk's shards. */
function affordable(infos: readonly ChunkInfo[]): readonly ChunkInfo[] {
  let bytes = 0;
  const beyond = infos.find((info, i) => {
    bytes += info.bytes;
    return bytes > limits.verifyBytesMax && i > 0 && info.key.chunk !== infos[0]?.key.chunk;
  });
  return beyond === undefined ? infos : infos.slice(0, infos.findIndex(({ key }) => key.chunk === beyond.key.chunk));
}

async function toAnswer(infos: readonly ChunkInfo[], verify: 'nothing' | 'bytes', deps: HeldApiDeps, signal: AbortSignal): Promise<HeldAnswer> {
  if (verify === 'nothing') return { held: infos.map(toListedPart), damaged: 0 };
  const { store } = deps.station();
  const parts: HeldPart[] = [];
  let damaged = 0;
  for (const info of infos) {
    signal.throwIfAborted();
    const state = await store.verify(info.key);
    if (state === 'intact') parts.push(toPart(info, deps.clock.wallMs()));
    if (state === 'damaged') damaged += 1;
  }
  return { held: parts, damaged };
}

/** A copy of the first release keeps the time at which that release checked it, so that an upgrade makes no `fsck` fail. */
function toListedPart(info: ChunkInfo): HeldPart {
  return info.checksummedMs === undefined ? toPart(info, info.verifiedMs) : { ...toPart(info, info.checksummedMs), unhashed: true };
}

function toPart({ key, bytes, liveness }: ChunkInfo, verifiedMs: number): HeldPart {
  return { chunk: key.chunk, shard: key.shard, bytes, liveness, verifiedMs };
}

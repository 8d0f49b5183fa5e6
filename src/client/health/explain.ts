// explain: for each chunk of a file who holds it, since when that is known, what it survives now, and what is done about what is missing.

import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId, NodeName } from '../../base/ids.ts';
import { listsOf, seederById, zoneOf, type Layout, type SeederState } from '../../model/layout.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { fromClassCode, slotsHolding, widthOf } from '../../model/storage-class.ts';
import { lossesPromised } from '../../model/survival.ts';
import { nodeAnswer } from '../../protocol/namespace-api.ts';
import { judgeChunk, type ChunkRef, type ChunkStanding, type FoundPart } from '../core/chunk-standing.ts';
import { filesBelow } from './file-chunks.ts';
import type { CheckDeps } from './fsck.ts';
import { SeederSurvey } from './seeder-survey.ts';
import { probeWithheld } from './withheld-file.ts';

export interface PartPlace {
  readonly seeder: NodeName;
  readonly zone: string;
  readonly shard: number;
  /** 0 when nobody knows. */
  readonly verifiedMs: number;
}

/** A seeder of the chunk's list without its part. `here`: it answers, so it fetches the part. */
export interface LackingPlace {
  readonly seeder: NodeName;
  readonly why: 'here' | 'silent' | Exclude<SeederState, 'up'>;
}

export interface ExplainedChunk extends Pick<ChunkStanding, 'state' | 'losses'> {
  readonly kind: 'chunk';
  readonly chunk: ChunkId;
  readonly bytes: number;
  readonly lossesPromised: number;
  readonly parts: readonly PartPlace[];
  readonly lacking: readonly LackingPlace[];
  /** Places of the list for which there is no seeder. */
  readonly vacant: number;
}

export type ExplainEvent =
  /** First; a file without a chunk lives at the trackers, or is empty. */
  | { readonly kind: 'file'; readonly path: string; readonly node: NodeInfo }
  /** In place of its chunk, for a small file that shares it with files of other users. */
  | { readonly kind: 'bundled'; readonly state: 'readable' | 'unreadable' }
  | ExplainedChunk;

export async function* explain(path: string, deps: CheckDeps, signal: AbortSignal): AsyncGenerator<ExplainEvent, void, undefined> {
  const survey = new SeederSurvey({ verify: 'nothing' }, deps);
  const { node } = await deps.trackers.read('node', { path, follow: 'final-symlink' }, nodeAnswer, signal);
  if (node.kind === 'directory') throw new OffshoreError('is-a-directory', { path });
  for await (const file of filesBelow(path, deps.trackers, signal)) {
    const state = file.isWithheld ? await probeWithheld(path, deps, signal) : undefined;
    if (state === 'denied') throw new OffshoreError('permission-denied', { path });
    yield { kind: 'file', path, node: file.node };
    if (state !== undefined) yield { kind: 'bundled', state };
    const layout = await deps.layouts.refresh(signal);
    for await (const refs of file.chunks(signal)) {
      const parts = await survey.find(refs, layout, signal);
      for (const ref of refs) yield toExplained(ref, parts.get(ref.chunk) ?? [], { layout, isAway: survey.isAway });
    }
  }
}

function toExplained(ref: ChunkRef, found: readonly FoundPart[], by: Parameters<typeof judgeChunk>[2]): ExplainedChunk {
  const { layout } = by;
  const storageClass = fromClassCode(ref.classCode);
  const { state, losses, parts, away } = judgeChunk(ref, found, by);
  const list = (listsOf(layout, ref.classCode, ref.chunk)?.now ?? []).slice(0, slotsHolding(storageClass, ref.bytes));
  const lacking = list.filter((seeder, slot) => !parts.some((part) => part.seeder === seeder && (storageClass.kind === 'copies' || part.shard === slot)));
  return {
    kind: 'chunk', chunk: ref.chunk, bytes: ref.bytes, state, losses, lossesPromised: lossesPromised(storageClass),
    parts: parts.map(({ seeder, shard, verifiedMs }) => ({ ...placeOf(layout, seeder), shard, verifiedMs })),
    lacking: lacking.map((seeder) => ({ seeder: placeOf(layout, seeder).seeder, why: whyLacking(layout, seeder, away.includes(seeder)) })),
    vacant: Math.max(0, Math.min(widthOf(storageClass), slotsHolding(storageClass, ref.bytes)) - list.length),
  };
}

function placeOf(layout: Layout, id: FoundPart['seeder']): { readonly seeder: NodeName; readonly zone: string } {
  const seeder = seederById(layout, id);
  return seeder === undefined ? { seeder: `#${id}` as NodeName, zone: '' } : { seeder: seeder.name, zone: zoneOf(seeder) };
}

function whyLacking(layout: Layout, id: FoundPart['seeder'], isAway: boolean): LackingPlace['why'] {
  const state = seederById(layout, id)?.state ?? 'removed';
  if (!isAway) return 'here';
  return state === 'up' ? 'silent' : state;
}

// what-if: what would happen if these nodes were lost now. Inventory answers for partitions that were proved; of the others the seeders that are
// left are asked. Files are counted and named by a walk over the tree, which begins only when some would be worse off.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId, NodeName, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { partitionOf } from '../../model/chunk.ts';
import { zoneOf, type Layout } from '../../model/layout.ts';
import { formatStorageClass, fromClassCode, type ClassCode } from '../../model/storage-class.ts';
import { type ClusterStatus, clusterStatus } from '../../protocol/status-api.ts';
import { inventoryAnswer, liveListing } from '../../protocol/inventory-api.ts';
import { judgeChunk, type ChunkRef } from '../core/chunk-standing.ts';
import { troubleKey } from '../core/check-tally.ts';
import { isSafe, lossesAfter, planRepair, toOutlook, type ClassHolders, type Gone, type Outlook, type RepairPlan } from '../core/loss-plan.ts';
import { filesBelow } from './file-chunks.ts';
import type { CheckDeps } from './fsck.ts';
import { SeederSurvey } from './seeder-survey.ts';

export interface FileCount {
  readonly files: number;
  readonly bytes: number;
}

export interface LossResult {
  readonly seeders: readonly NodeName[];
  readonly trackers: readonly NodeName[];
  /** Trackers that vote and would answer, of how many; and how many more may then go. Below 0: nothing works until one is back. */
  readonly voters: { readonly left: number; readonly of: number; readonly lossesSurvived: number };
  /** Absent when no file would be worse off than its class promises: then nobody counted them. */
  readonly files?: Readonly<Record<Outlook, FileCount>>;
  readonly repair: RepairPlan;
}

export type LossEvent =
  | { readonly kind: 'progress'; readonly step: 'chunks' | 'files'; readonly done: number }
  | { readonly kind: 'file'; readonly path: string; readonly bytes: number; readonly outlook: Exclude<Outlook, 'fine'>; readonly losses: number }
  | { readonly kind: 'result'; readonly result: LossResult };

interface World {
  readonly layout: Layout;
  readonly status: ClusterStatus;
  readonly classes: ReadonlyMap<ClassCode, ClassHolders>;
  readonly restFactor: number;
}

/** `lose`: names of nodes, and `zone=Z` for all seeders of a zone. Throws `not-found` for what is neither. */
export async function* whatIf(lose: readonly string[], deps: CheckDeps, signal: AbortSignal): AsyncGenerator<LossEvent, void, undefined> {
  const world = await readWorld(deps, signal);
  const { seeders, trackers } = whoIsMeant(lose, world);
  const gone = new Set(seeders.map(({ id }) => id));
  const files = { fine: noFiles, degraded: noFiles, lost: noFiles };
  const isHarmless = [...world.classes.values()].every((each) => isSafe(each, gone));
  if (!isHarmless) yield* lookAtFiles({ world, gone, asked: new Map() }, files, deps, signal);
  const left = world.layout.seeders.filter((each) => each.state === 'up' && !gone.has(each.id)).length;
  const repair = planRepair([...world.classes.values()], gone, { seeders: left, restFactor: world.restFactor });
  yield { kind: 'result', result: { seeders: seeders.map(({ name }) => name), trackers, voters: votersWithout(trackers, world.status), ...(isHarmless ? {} : { files }), repair } };
}

/** `unknownBytes`: of partitions that are not proved now. */
export interface LossGlance extends Pick<LossResult, 'voters' | 'repair'> {
  readonly lostBytes: number;
  readonly unknownBytes: number;
  /** Further losses that the rest would survive; absent when there is no rest. */
  readonly losses: number | undefined;
}

/** At once, from inventory alone: in bytes, and without names. */
export async function glance(lose: readonly string[], deps: CheckDeps, signal: AbortSignal): Promise<LossGlance> {
  const world = await readWorld(deps, signal);
  const { seeders, trackers } = whoIsMeant(lose, world);
  const gone = new Set(seeders.map(({ id }) => id));
  const all = [...world.classes.values()].flatMap((each) =>
    each.partitions.flatMap(({ chunks, bytes }, partition) => (chunks === 0 ? [] : [{ bytes, losses: lossesAfter(each, partition, limits.shardedBytesMin, gone) }])));
  const bytesWhere = (test: (losses: number | undefined) => boolean): number => all.reduce((sum, { bytes, losses }) => sum + (test(losses) ? bytes : 0), 0);
  const left = world.layout.seeders.filter((each) => each.state === 'up' && !gone.has(each.id)).length;
  return {
    lostBytes: bytesWhere((losses = 0) => losses < 0), unknownBytes: bytesWhere((losses) => losses === undefined),
    losses: all.map(({ losses = -1 }) => losses).filter((losses) => losses >= 0).sort((one, other) => one - other)[0],
    voters: votersWithout(trackers, world.status), repair: planRepair([...world.classes.values()], gone, { seeders: left, restFactor: world.restFactor }),
  };
}

interface Loss {
  readonly world: World;
  readonly gone: Gone;
  /** What chunks would survive that inventory cannot answer for; below 0 nobody could read them. */
  readonly asked: Map<string, number>;
}

async function* lookAtFiles(loss: Loss, files: Record<Outlook, FileCount>, deps: CheckDeps, signal: AbortSignal): AsyncGenerator<LossEvent, void, undefined> {
  yield* askSeeders(loss, deps, signal);
  let done = 0;
  for await (const file of filesBelow('/', deps.trackers, signal)) {
    const { outlook, losses } = await outlookOf(file.chunks(signal), loss);
    files[outlook] = { files: files[outlook].files + 1, bytes: files[outlook].bytes + file.node.bytes };
    done += 1;
    if (outlook !== 'fine') yield { kind: 'file', path: file.path, bytes: file.node.bytes, outlook, losses };
    if (done % limits.listPageDefault === 0) yield { kind: 'progress', step: 'files', done };
  }
}

async function readWorld(deps: CheckDeps, signal: AbortSignal): Promise<World> {
  const status = await deps.trackers.read('status', {}, clusterStatus, signal, 'lead');
  const layout = await deps.layouts.refresh(signal);
  const classes = new Map<ClassCode, ClassHolders>();
  let restFactor = 0;
  for (const { classCode, partitions: lists } of layout.classes) {
    const storageClass = fromClassCode(classCode);
    const answer = await deps.trackers.read('inventory', { class: formatStorageClass(storageClass) }, inventoryAnswer, signal, 'lead');
    restFactor = answer.restFactor;
    classes.set(classCode, { storageClass, lists, partitions: answer.partitions });
  }
  return { layout, status, classes, restFactor };
}

function whoIsMeant(lose: readonly string[], { layout, status }: World): { readonly seeders: readonly { readonly id: SeederId; readonly name: NodeName }[]; readonly trackers: readonly NodeName[] } {
  const seeders = layout.seeders.filter(({ state }) => state !== 'removed');
  const meant = new Map<SeederId, { readonly id: SeederId; readonly name: NodeName }>();
  const trackers = new Set<NodeName>();
  for (const name of lose) {
    const zone = /^zone=(.+)$/.exec(name)?.[1];
    const found = seeders.filter((each) => (zone === undefined ? each.name === name : zoneOf(each) === zone));
    const tracker = status.trackers.find((each) => each.name === name);
    if (found.length === 0 && tracker === undefined) throw new OffshoreError('not-found', { node: name }, { message: zone === undefined ? `Node ${name} does not exist` : `Zone ${zone} has no seeders` });
    for (const each of found) meant.set(each.id, each);
    if (tracker !== undefined) trackers.add(tracker.name);
  }
  return { seeders: [...meant.values()], trackers: [...trackers] };
}

/** Chunks of partitions that inventory cannot answer for: what each would survive. */
async function* askSeeders({ world: { layout, classes }, gone, asked }: Loss, deps: CheckDeps, signal: AbortSignal): AsyncGenerator<LossEvent, void, undefined> {
  const survey = new SeederSurvey({ verify: 'nothing' }, deps);
  for (const [classCode, each] of classes) {
    for (const [partition, { chunks }] of each.partitions.entries()) {
      if (chunks === 0 || lossesAfter(each, partition, 1, gone) !== undefined) continue;
      let after: ChunkId | undefined;
      do {
        const listing = await deps.trackers.read('live', { class: formatStorageClass(each.storageClass), partition, after }, liveListing, signal);
        const refs = listing.chunks.map((chunk): ChunkRef => ({ classCode, ...chunk }));
        const parts = await survey.find(refs, layout, signal);
        for (const ref of refs) {
          const left = (parts.get(ref.chunk) ?? []).filter(({ seeder }) => !gone.has(seeder));
          const { state, losses } = judgeChunk(ref, left, { layout, isAway: survey.isAway });
          asked.set(troubleKey(ref), state === 'lost' || state === 'unreadable' ? -1 : losses);
        }
        after = listing.next;
      } while (after !== undefined);
      yield { kind: 'progress', step: 'chunks', done: asked.size };
    }
  }
}

/** A file is as well off as its worst chunk. */
async function outlookOf(pages: AsyncIterable<readonly ChunkRef[]>, { world, gone, asked }: Loss): Promise<{ readonly outlook: Outlook; readonly losses: number }> {
  let worst: { readonly outlook: Outlook; readonly losses: number } = { outlook: 'fine', losses: Number.POSITIVE_INFINITY };
  for await (const refs of pages) {
    for (const ref of refs) {
      const each = mustExist(world.classes.get(ref.classCode), 'a file has a class with a layout');
      const known = lossesAfter(each, partitionOf(ref.chunk, each.partitions.length), ref.bytes, gone);
      const losses = known ?? asked.get(troubleKey(ref));
      // Written since the seeders were asked.
      if (losses === undefined || losses >= worst.losses) continue;
      worst = { outlook: toOutlook(each.storageClass, losses), losses: Math.max(-1, losses) };
    }
  }
  return worst;
}

function votersWithout(lost: readonly NodeName[], status: ClusterStatus): LossResult['voters'] {
  const voters = status.trackers.filter(({ seat }) => seat === 'voter');
  const left = voters.filter(({ name, role }) => role !== 'unreachable' && !lost.includes(name)).length;
  return { left, of: voters.length, lossesSurvived: left - (Math.floor(voters.length / 2) + 1) };
}

const noFiles: FileCount = { files: 0, bytes: 0 };

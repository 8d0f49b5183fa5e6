// verify: has every seeder read its copies of files, and tells of each copy whether it is right. What turns out damaged is missing from then on, and is
// fetched again by its seeder.

import type { NodeName, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { listsOf, seederById, type Layout } from '../../model/layout.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { fromClassCode, slotsHolding } from '../../model/storage-class.ts';
import { isWorse, judgeChunk, type ChunkRef, type ChunkStanding, type FoundPart } from '../core/chunk-standing.ts';
import { troubleKey } from '../core/check-tally.ts';
import { filesBelow } from './file-chunks.ts';
import type { CheckDeps } from './fsck.ts';
import { SeederSurvey } from './seeder-survey.ts';
import { probeWithheld, type WithheldState } from './withheld-file.ts';

/** What one seeder has of a file, in chunks or shards of them. */
export interface CopyVerdict {
  readonly seeder: NodeName;
  readonly right: number;
  readonly damaged: number;
  /** Not there, or nobody can say: the seeder does not answer. */
  readonly missing: number;
}

export interface VerifiedFile extends Pick<ChunkStanding, 'state' | 'losses'> {
  readonly path: string;
  readonly node: NodeInfo;
  /** None: the file lives at the trackers. */
  readonly chunks: number;
  readonly copies: readonly CopyVerdict[];
  /** Of a file whose chunks the trackers do not name to this user: at most one copy was read. */
  readonly withheld?: WithheldState;
}

/** Every file at and below the path, in the order of the tree. */
export async function* verify(path: string, deps: CheckDeps, signal: AbortSignal): AsyncGenerator<VerifiedFile, void, undefined> {
  const layout = await deps.layouts.refresh(signal);
  const [listing, reading] = [new SeederSurvey({ verify: 'nothing' }, deps), new SeederSurvey({ verify: 'bytes' }, deps)];
  let waiting: { readonly ref: ChunkRef; readonly file: FileUnderTest }[] = [];
  const read = async (): Promise<void> => {
    const asked = waiting;
    waiting = [];
    const refs = [...new Map(asked.map(({ ref }) => [troubleKey(ref), ref])).values()];
    const held = await listing.find(refs, layout, signal);
    const right = await reading.find(refs, layout, signal);
    for (const { ref, file } of asked) file.add(ref, { held: held.get(ref.chunk) ?? [], right: right.get(ref.chunk) ?? [] }, { layout, isAway: reading.isAway });
  };
  let files: FileUnderTest[] = [];
  for await (const found of filesBelow(path, deps.trackers, signal)) {
    const file = new FileUnderTest(found, found.isWithheld ? await probeWithheld(found.path, deps, signal) : undefined);
    files.push(file);
    for await (const refs of found.chunks(signal)) {
      for (const ref of refs) waiting.push({ ref, file });
      if (waiting.length >= limits.findChunksMax) await read();
    }
    if (waiting.length > 0 && files.length < limits.treeGroupFilesMax) continue;
    await read();
    for (const each of files) yield each.verdict;
    files = [];
  }
  await read();
  for (const each of files) yield each.verdict;
}

class FileUnderTest {
  readonly #found: { readonly path: string; readonly node: NodeInfo };
  readonly #copies = new Map<SeederId, { seeder: NodeName; right: number; damaged: number; missing: number }>();
  #worst: Pick<ChunkStanding, 'state' | 'losses'> | undefined;
  #chunks = 0;
  readonly #withheld: WithheldState | undefined;

  constructor(found: { readonly path: string; readonly node: NodeInfo }, withheld: WithheldState | undefined) {
    this.#found = found;
    this.#withheld = withheld;
  }

  add(ref: ChunkRef, parts: { readonly held: readonly FoundPart[]; readonly right: readonly FoundPart[] }, by: { readonly layout: Layout; readonly isAway: (seeder: SeederId) => boolean }): void {
    this.#chunks += 1;
    const standing = judgeChunk(ref, parts.right, by);
    if (this.#worst === undefined || isWorse(standing, this.#worst)) this.#worst = standing;
    const right = new Set(parts.right.map(({ seeder }) => seeder));
    const held = new Set(parts.held.map(({ seeder }) => seeder));
    const named = (listsOf(by.layout, ref.classCode, ref.chunk)?.now ?? []).slice(0, slotsHolding(fromClassCode(ref.classCode), ref.bytes));
    for (const seeder of new Set([...named, ...held])) {
      const copy = this.#copyAt(seeder, by.layout);
      if (right.has(seeder)) copy.right += 1;
      else if (held.has(seeder) && !by.isAway(seeder)) copy.damaged += 1;
      else copy.missing += 1;
    }
  }

  get verdict(): VerifiedFile {
    const { path, node } = this.#found;
    const { state, losses } = this.#worst ?? { state: this.#withheld === 'unreadable' ? 'unreadable' : 'full', losses: 0 };
    return { path, node, ...(this.#withheld === undefined ? {} : { withheld: this.#withheld }), chunks: this.#chunks, state, losses, copies: [...this.#copies.values()].sort((left, right) => (left.seeder < right.seeder ? -1 : 1)) };
  }

  #copyAt(id: SeederId, layout: Layout): { right: number; damaged: number; missing: number } {
    const known = this.#copies.get(id);
    if (known !== undefined) return known;
    const copy = { seeder: seederById(layout, id)?.name ?? (`#${id}` as NodeName), right: 0, damaged: 0, missing: 0 };
    this.#copies.set(id, copy);
    return copy;
  }
}

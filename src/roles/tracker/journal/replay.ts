// One attempt to replay the journal of a sealed lease: it stores ordinary chunks, commits the changes as the lease's
// user, and releases the lease. Each commit removes its records, so a later attempt resumes where this one stopped.

import { mapLimit } from '../../../async/for-each-limit.ts';
import { assert, mustExist } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { DecodeError } from '../../../base/codec.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { randomId } from '../../../base/random-id.ts';
import type { Rng } from '../../../base/rng.ts';
import { contentIdOf, encodePage, pageIdOf, toPages } from '../../../model/manifest.ts';
import type { FileContent, Operation, OperationId, Outcome, PublishedPage } from '../../../model/operation.ts';
import { applyWrites, type FlatPatch, flatten } from '../../../model/patch.ts';
import type { Logger } from '../../../observe/log.ts';
import { anyone } from '../../../storage/meta/core/access/batch-user.ts';
import { checkBatch } from '../../../storage/meta/core/check.ts';
import type { BatchCommand } from '../../../storage/meta/core/command.ts';
import { groupStream } from '../../../storage/meta/core/journal/records.ts';
import type { TreeLease } from '../../../storage/meta/core/records/records-leases.ts';
import { journaledFile, journalOf, newFileClass } from '../../../storage/meta/claims/journal.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { FileBody } from '../../../storage/meta/query-types.ts';
import type { Proposer } from '../proposer.ts';
import { readLocal } from '../tracker-raft.ts';
import { type FoldedChange, foldFile, foldGroup } from './fold.ts';
import { patchedEntries } from './patched-entries.ts';
import { ReplayChunks, type ReplayChunksDeps } from './replay-chunks.ts';

export interface ReplayDeps extends ReplayChunksDeps {
  readonly proposer: Pick<Proposer, 'one'>;
  readonly rng: Rng;
  readonly log: Logger;
}

/** Errors for a whole batch that a retry cannot fix. */
const permanentErrorCodes = ['bad-request', 'body-too-large', 'leased'] as const;

export class Replay {
  readonly #lease: TreeLease;
  readonly #deps: ReplayDeps;
  readonly #signal: AbortSignal;
  readonly #operation: OperationId;
  /** Holds the staged pages of large files. */
  #upload: string | undefined;

  constructor(lease: TreeLease, deps: ReplayDeps, signal: AbortSignal) {
    this.#lease = lease;
    this.#deps = deps;
    this.#signal = signal;
    this.#operation = randomId(deps.rng) as OperationId;
  }

  /** Throws if the replay must be retried. */
  async run(): Promise<void> {
    const { path, streams, inlineBytes } = await this.#read((view) => journalOf(view, this.#lease.top));
    // The group comes last, because it may move, replace or remove the files.
    for (const { file, records } of streams.toSorted((left, right) => right.file - left.file)) {
      try {
        if (file === groupStream) await this.#replayGroup(foldGroup(records), inlineBytes);
        else await this.#replayFile(file, records);
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
        this.#reportSkipped(messageOf(error));
      } finally {
        await this.#closeUpload();
      }
    }
    await this.releaseLease();
    this.#deps.log.info('journal.replayed', { path, user: this.#lease.user });
  }

  /** Discards the rest of the journal, and releases the tree to other clients. */
  async releaseLease(): Promise<void> {
    await this.#commit({ kind: 'drop-lease', top: this.#lease.top });
  }

  async #replayFile(ino: Ino, records: readonly Uint8Array[]): Promise<void> {
    const { mtimeMs, steps } = foldFile(records);
    const read = (): ReturnType<typeof journaledFile> =>
      this.#read((view) => journaledFile(view, { top: this.#lease.top, file: ino }));
    const file = await read();
    if (file === undefined) return;
    const { path, node, body, storageClass } = file;
    const content = await this.#store(body, flatten(steps, node.bytes), storageClass);
    // A conversion keeps the version. The stamp protects the old chunks only if the file still referenced them after it
    // was read.
    if ((await read())?.storageClass !== storageClass) throw new OffshoreError('changed', { path });
    const outcome = await this.#commit({
      kind: 'publish',
      path,
      content,
      attributes: { mtimeMs },
      parents: 'must-exist',
      expect: { kind: 'version', ino, version: node.version },
    });
    if (outcome.ok) return;
    if (outcome.code === 'precondition-failed') throw new OffshoreError(outcome.code, outcome.details);
    this.#reportSkipped(outcome.code, path);
  }

  async #replayGroup(folded: readonly FoldedChange[], inlineBytes: number): Promise<void> {
    const withContent = async ({ operation, done, content }: FoldedChange): Promise<Omit<FoldedChange, 'content'>> => {
      if (operation.kind !== 'publish') return { operation, done };
      if (content.bytes <= inlineBytes) {
        const bytes = applyWrites(new Uint8Array(content.bytes), 0, content.writes);
        return { operation: { ...operation, content: { kind: 'inline', bytes } }, done };
      }
      const storageClass = await this.#read((view) => newFileClass(view, operation.path));
      const stored = await this.#store({ kind: 'inline', bytes: emptyBytes }, content, storageClass);
      return { operation: { ...operation, content: stored }, done };
    };
    let changes = await mapLimit(folded, limits.replayConcurrency, withContent, this.#signal);
    while (changes.length > 0) {
      const operations = changes.map(({ operation }) => operation);
      const outcome = await this.#commit({ kind: 'together', operations, done: changes.map(({ done }) => done) });
      if (outcome.ok) return;
      const { refused, path } = outcome.details;
      // An earlier attempt has committed it.
      if (outcome.code === 'lease-lost' && refused === undefined) return;
      this.#reportSkipped(outcome.code, String(path ?? ''));
      changes = typeof refused === 'number' ? changes.toSpliced(refused, 1) : [];
    }
  }

  async #store(old: FileBody, patch: FlatPatch, storageClass: string): Promise<FileContent> {
    if (patch.bytes === 0) return { kind: 'inline', bytes: emptyBytes };
    const { sha256, rng } = this.#deps;
    const chunks = await ReplayChunks.open(storageClass, this.#deps, this.#signal);
    const { stamp } = chunks.target;
    const { chunkBytes, entries } = await patchedEntries(old, patch, chunks, this.#signal);
    const contentId = contentIdOf({ bytes: patch.bytes, chunkBytes, entries }, sha256);
    const content = { kind: 'chunked', bytes: patch.bytes, chunkBytes, storageClass, contentId, stamp } as const;
    if (entries.length <= limits.pageEntriesMax) return { ...content, pages: [{ kind: 'carried', entries }] };
    const storedPages = new Set(
      old.kind === 'chunked' ? old.pages.map((page) => pageIdOf(encodePage(page), sha256)) : [],
    );
    const pages: PublishedPage[] = [];
    for (const pageEntries of toPages(entries)) {
      const page = pageIdOf(encodePage(pageEntries), sha256);
      pages.push({ kind: 'staged', page });
      if (storedPages.has(page)) continue;
      storedPages.add(page);
      this.#upload ??= randomId(rng);
      const upload = this.#upload;
      const stage = { kind: 'stage', upload, storageClass, entries: pageEntries, stamp } as const;
      // If this is refused, so is the publish, with `reupload`.
      await this.#propose({ user: anyone, operations: [{ kind: 'open-upload', upload }, stage] });
    }
    return { ...content, pages };
  }

  async #closeUpload(): Promise<void> {
    const upload = this.#upload;
    this.#upload = undefined;
    if (upload !== undefined) await this.#propose({ user: anyone, operations: [{ kind: 'close-upload', upload }] });
  }

  async #commit(operation: Operation): Promise<Outcome> {
    const { user, holder } = this.#lease;
    const outcome = await this.#propose({ user, holder, operations: [operation] }).catch((error: unknown): Outcome => {
      const code = permanentErrorCodes.find((each) => isOffshoreError(error, each));
      if (code === undefined) throw error;
      return { ok: false, code, details: {} };
    });
    if (!outcome.ok && outcome.code === 'reupload') throw new OffshoreError(outcome.code, outcome.details);
    return outcome;
  }

  async #propose(part: Pick<BatchCommand, 'user' | 'holder' | 'operations'>): Promise<Outcome> {
    const batch = { kind: 'batch', operation: this.#operation, ...part } as const;
    checkBatch(batch);
    const { results } = await this.#deps.proposer.one(batch, this.#signal, 'frees');
    assert(results.kind === 'batch', 'a batch has outcomes');
    return mustExist(results.outcomes.at(-1), 'every operation has an outcome');
  }

  #read<T>(query: (view: PinnedView) => Promise<T>): Promise<T> {
    return readLocal(this.#deps.raft, (queries) => queries.pinned(query));
  }

  #reportSkipped(reason: string, path = ''): void {
    this.#deps.log.warn('journal.skipped', { path, user: this.#lease.user, reason });
  }
}

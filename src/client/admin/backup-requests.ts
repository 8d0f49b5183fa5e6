// The requests to trackers and seeders behind the port for off-site backups.

import { whileRepeating } from '../../async/while-repeating.ts';
import { concatBytes, toHex } from '../../base/bytes.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { partsOf } from '../../base/parts.ts';
import { decodeShape } from '../../base/shape.ts';
import { type ListedChunk, stateBlockPageShape } from '../../model/backup.ts';
import { type ClassCode, formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import {
  type BackupChangesAnswer,
  backupChangesShape,
  backupChunksAnswer,
  backupRoundStart,
} from '../../protocol/backup-api.ts';
import { backupAccess, backupOverview } from '../../protocol/backup-target-api.ts';
import type { RouteName } from '../../protocol/routes.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { empty } from '../../protocol/schema/values.ts';
import type { Answer } from '../../protocol/send.ts';
import type { EditContext } from '../edit/file-base.ts';
import { pagesAhead } from '../read/pages-ahead.ts';
import { sendChunk } from '../write/store-chunk.ts';
import { explainOldLeader } from './account-admin.ts';
import type { BackupAdmin, PinnedState } from './backup-admin.ts';
import { type BackupDeps, pinAtTracker, postToTracker } from './cluster-backup.ts';

export function clusterBackups(
  deps: BackupDeps & Pick<EditContext, 'reader' | 'writer' | 'layouts' | 'bandwidth'>,
): BackupAdmin {
  const { trackers, reader, writer, layouts, bandwidth } = deps;
  const classOf = (code: ClassCode): string => formatStorageClass(fromClassCode(code));
  return {
    overview: (signal) => trackers.read('backupTargets', {}, backupOverview, signal, 'lead').catch(explainOldLeader),
    change: async (request, signal) =>
      void (await trackers.ask('changeBackups', request, empty, signal).catch(explainOldLeader)),
    access: (name, signal) => trackers.ask('backupAccess', { name }, backupAccess, signal),
    withState: (base, signal, use) => withPinnedState(base, deps, signal, use),
    readChunk: ({ chunk, bytes, classCode }, signal) =>
      bandwidth.run({ bytes, direction: 'down' }, signal, () =>
        reader.read({ path: '', storageClass: classOf(classCode), chunk, bytes }, signal),
      ),
    canReadChunk: ({ chunk, bytes, classCode }, signal) =>
      bandwidth.run({ bytes, direction: 'down' }, signal, () =>
        reader.canRead({ path: '', storageClass: classOf(classCode), chunk, bytes }, signal),
      ),
    async lackingChunks(chunks, signal) {
      const lacking: ListedChunk[] = [];
      for (const code of new Set(chunks.map(({ classCode }) => classCode))) {
        const grant = await layouts.grant(classOf(code), signal, 'recent');
        for (const part of partsOf(
          chunks.filter(({ classCode }) => classCode === code),
          limits.pageEntriesMax,
        )) {
          const holders = await writer.touch(part, grant, signal);
          lacking.push(
            ...part.filter((each) => !writer.judge(each, holders.get(each.chunk) ?? new Set(), grant).enough),
          );
        }
      }
      return lacking;
    },
    async storeChunk({ chunk, classCode }, bytes, signal) {
      await sendChunk({ chunk, bytes }, await layouts.grant(classOf(classCode), signal, 'recent'), deps, signal);
    },
  };
}

async function withPinnedState<Result>(
  base: LogIndex | undefined,
  deps: BackupDeps,
  signal: AbortSignal,
  use: (state: PinnedState) => Promise<Result>,
): Promise<Result> {
  const request = { route: 'beginBackupRound', body: { base }, schema: backupRoundStart } as const;
  const { tracker, start } = await pinAtTracker(request, deps, signal);
  const post = (route: RouteName, body: object, until = signal): Promise<Answer> =>
    postToTracker(tracker.url, route, { id: start.id, ...body }, deps, until);
  const state: PinnedState = {
    ...start,
    async *changePages() {
      let page: BackupChangesAnswer = start;
      if (page.next === undefined) yield page.changes;
      while (page.next !== undefined) {
        page = decodeShape(backupChangesShape, concatBytes((await post('backupChanges', { after: page.next })).body));
        yield page.changes;
      }
    },
    async *blocks({ after: first, through }) {
      const fetchPage = async (after: string | undefined, inner: AbortSignal) => {
        const { body } = await post('backupBlocks', { after: after ?? first, through }, inner);
        const { blocks, next } = decodeShape(stateBlockPageShape, concatBytes(body));
        return { blocks, ...(next && { next: toHex(next) }) };
      };
      for await (const { blocks } of pagesAhead(fetchPage, signal)) yield* blocks;
    },
    async *chunks({ list, recheck }) {
      for (let body = { list, recheck }; ; body = { list, recheck: [] }) {
        const { chunks, isDone } = mustParse(await post('backupChunks', body), backupChunksAnswer, tracker.name);
        yield chunks;
        if (isDone) return;
      }
    },
  };
  // A slow target can hold up the reader for longer than the lease of the pin.
  const task = (inner: AbortSignal) => post('backupBlocks', { after: 'ff' }, inner);
  try {
    return await whileRepeating({ everyMs: limits.backupRenewMs, clock: deps.clock, task }, () => use(state));
  } finally {
    await post('endBackup', {}, new AbortController().signal).catch(ignoreOffshoreError);
  }
}

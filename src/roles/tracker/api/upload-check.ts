// Checks whether an upload can succeed before the client sends the bytes. Permissions are checked by a dry run of the
// publish, so they match `apply` exactly. The check changes nothing and guarantees nothing: the real publish is
// validated again.

import type { Hono } from 'hono';
import { emptyBytes } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';
import { parseStorageClass } from '../../../model/storage-class.ts';
import { type CheckUploadAnswer, checkUploadRequest } from '../../../protocol/upload-api.ts';
import { anyone } from '../../../storage/meta/core/access/batch-user.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { tightestQuota } from '../../../storage/meta/query-upload.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { uploadCapacity } from '../core/upload-capacity.ts';
import { mustLead } from '../must-lead.ts';
import type { Roster } from '../roster.ts';
import type { TrackerRaft } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { holderOf } from './holder.ts';

export interface UploadCheckApiDeps {
  readonly raft: TrackerRaft;
  readonly recalls: Pick<TreeRecalls, 'read'>;
  readonly roster: Roster;
}

export function mountUploadCheckApi(app: Hono, { raft, recalls, roster }: UploadCheckApiDeps): void {
  mount(app, 'checkUpload', async (c, signal) => {
    const { storageClass, ...target } = await readJson(c, checkUploadRequest, limits.jsonBodyBytesMax, signal);
    roster.enter(mustLead(raft));
    const { caller, wallMs } = frameOf(c);
    const content = { kind: 'inline', bytes: emptyBytes } as const;
    const operations: Operation[] = [{ kind: 'publish', ...target, content, attributes: {} }];
    const batch = { user: caller.user ?? anyone, operations, ...(caller.by === undefined ? {} : { by: caller.by }) };
    const reach = { looks: [{ path: target.path, follow: 'final-symlink', extent: 'itself' }] } as const;
    const { value } = await recalls.read({ holder: holderOf(c), reach }, signal, async (queries) => {
      const result = await queries.pinned(async (view, dryRun) => {
        const [outcome] = await dryRun(batch, Math.max(0, Math.floor(wallMs())) as WallMillis);
        if (outcome === undefined) throw new OffshoreError('permission-denied', { path: target.path });
        const quota = outcome.ok ? tightestQuota(view, target.path, caller.actor?.uid ?? 0) : undefined;
        return { outcome, ...(quota === undefined ? {} : { quota }) };
      });
      const roomBytes = await capacityFor(storageClass, queries, roster);
      return { ...result, ...(roomBytes === undefined ? {} : { roomBytes }) };
    });
    return answerJson(c, value satisfies CheckUploadAnswer);
  });
}

async function capacityFor(className: string, queries: MetaQueries, roster: Roster): Promise<number | undefined> {
  const storageClass = parseStorageClass(className);
  const seeders = (await queries.seeders()).filter(({ state }) => state !== 'removed');
  // With so few seeders, one that is absent may have left the lists, and the others then take the file alone.
  if (seeders.length <= 3 && seeders.some(({ state }) => state !== 'up')) return undefined;
  // A seeder that is down may return before the upload finishes, and one that has never reported may have any amount of
  // free space.
  const spaces = seeders.flatMap(({ id }) => roster.space(id) ?? []);
  if (storageClass === undefined || spaces.length === 0 || spaces.length < seeders.length) return undefined;
  return uploadCapacity(spaces, storageClass, (await queries.totals()).tree.bytes);
}

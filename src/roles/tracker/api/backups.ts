// Routes of a backup: a state held still, its pages, its end.

import type { Context, Hono } from 'hono';
import { fromHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { encodeShape } from '../../../base/shape.ts';
import { stateBlockPageShape } from '../../../model/backup.ts';
import { backupBlocksRequest, backupChangesRequest, backupChangesShape, backupChunksRequest, backupEndRequest, backupPageQuery, backupRoundRequest } from '../../../protocol/backup-api.ts';
import { bytesType, headerNames } from '../../../protocol/headers.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { answer, answerJson, frameOf, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { Backups } from '../backups.ts';
import type { Requester } from '../../../model/access.ts';

export function mountBackupApi(app: Hono, backups: Backups, noteDeed: (by: Requester, signal: AbortSignal) => Promise<void>): void {
  mount(app, 'beginBackup', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    const { by } = frameOf(c).caller;
    if (by !== undefined) await noteDeed(by, signal);
    return answerJson(c, await backups.begin(signal));
  });
  mount(app, 'endBackup', async (c, signal) => {
    await backups.end((await readJson(c, backupEndRequest, limits.jsonBodyBytesMax, signal)).id);
    return answerJson(c, {});
  });
  mount(app, 'beginBackupRound', async (c, signal) => {
    const { base } = await readJson(c, backupRoundRequest, limits.jsonBodyBytesMax, signal);
    return answerJson(c, await backups.beginRound(base, signal));
  });
  mount(app, 'backupChanges', async (c, signal) => {
    const { id, after } = await readJson(c, backupChangesRequest, limits.jsonBodyBytesMax, signal);
    return answerBytes(c, encodeShape(backupChangesShape, await backups.round(id).changesAfter(after)));
  });
  mount(app, 'backupBlocks', async (c, signal) => {
    const request = await readJson(c, backupBlocksRequest, limits.jsonBodyBytesMax, signal);
    const [after, through] = [request.after, request.through].map((key) => (key === undefined ? undefined : fromHex(key)));
    return answerBytes(c, encodeShape(stateBlockPageShape, await backups.round(request.id).blocks({ after, through })));
  });
  mount(app, 'backupChunks', async (c, signal) => {
    const request = await readJson(c, backupChunksRequest, limits.jsonBodyBytesMax, signal);
    return answerJson(c, await backups.round(request.id).nextChunks(request));
  });
  mount(app, 'backupPage', (c) => page(c, backups));
}

function answerBytes(c: Context, body: Uint8Array): Promise<Response> {
  return answer(c, { status: 200, headers: { [headerNames.contentType]: bytesType }, body: [body] });
}

async function page(c: Context, backups: Backups): Promise<Response> {
  const { after } = readQuery(c, backupPageQuery);
  const id = c.req.param('id');
  if (id === undefined) throw new OffshoreError('bad-request', { field: 'id' });
  const { bytes, next } = await backups.page(id, after === undefined ? undefined : fromHex(after));
  return answer(c, { status: 200, headers: { [headerNames.contentType]: bytesType, ...(next === undefined ? {} : { [headerNames.next]: next }) }, body: [bytes] });
}

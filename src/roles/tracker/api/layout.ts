// The layout route: where chunks live, and the stamp for writes. A class that nobody used before is laid out when a client wants to write to it.

import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { classCode, parseStorageClass } from '../../../model/storage-class.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { type LayoutAnswer, layoutQuery, openClassRequest } from '../../../protocol/layout-api.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { answerJson, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { Rebalancer } from '../duties/rebalance.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import { mustLead } from '../must-lead.ts';
import { readState, type TrackerRaft } from '../tracker-raft.ts';
import { offersLog } from '../logged/takes-bodies.ts';

export interface LayoutApiDeps {
  readonly raft: TrackerRaft;
  readonly rebalancer: Pick<Rebalancer, 'layOut'>;
  readonly layouts: LayoutMemo;
}

export function mountLayoutApi(app: Hono, deps: LayoutApiDeps): void {
  mount(app, 'layout', (c, signal) => layout(c, deps, signal));
  mount(app, 'openClass', async (c, signal) => {
    const asked = await readJson(c, openClassRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    await layOut(asked.class, deps, signal);
    return answerJson(c, {});
  });
}

async function layout(c: Context, deps: LayoutApiDeps, signal: AbortSignal): Promise<Response> {
  const asked = readQuery(c, layoutQuery);
  // A page can have a browser send any GET, but not this header: a link or an image must not change the layout.
  const isClient = c.req.header(headerNames.protocol) !== undefined;
  if (asked.class !== undefined && isClient) await layOut(asked.class, deps, signal);
  const { value } = await readState(deps.raft, signal, (queries) => queries.pointReads((rows) => read(rows, deps.layouts, asked.known)));
  const cluster = mustExist(deps.raft.status().cluster, 'a running tracker knows its cluster');
  return answerJson(c, { ...value, cluster, logsBodies: offersLog(deps.raft) } satisfies LayoutAnswer);
}

/** The stamp is read before the layout: a stamp that is too old costs a retry, one that is too new could lose a chunk. */
async function read(queries: MetaQueries, layouts: LayoutMemo, known: number | undefined): Promise<Omit<LayoutAnswer, 'cluster'>> {
  const index = await queries.index();
  const version = await queries.layoutVersion();
  const facts = await queries.facts();
  const level = facts === undefined ? {} : { level: facts.level };
  if (version === known) return { index, version, ...level };
  const current = await layouts.read(queries);
  return { index, version: current.version, layout: current, ...level };
}

async function layOut(text: string, deps: LayoutApiDeps, signal: AbortSignal): Promise<void> {
  const storageClass = parseStorageClass(text);
  if (storageClass === undefined) throw new OffshoreError('bad-request', { field: 'class', problem: 'must be a storage class such as copies=3 or ec=4+2' });
  const code = classCode(storageClass);
  const { value } = await readState(deps.raft, signal, (queries) => deps.layouts.read(queries));
  if (!value.classes.some((each) => each.classCode === code)) await deps.rebalancer.layOut(code, signal);
}

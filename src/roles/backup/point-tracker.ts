// Serves a client's reads from the state of a backup, in the same process. It mounts the tracker's own routes, so every
// command that only reads works as it does on a cluster.

import { mustExist } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { rootUser } from '../../model/access.ts';
import { openLog } from '../../observe/log.ts';
import { noMetrics } from '../../observe/metrics.ts';
import type { LayoutAnswer } from '../../protocol/layout-api.ts';
import { toProblemAnswer } from '../../protocol/problem.ts';
import type { Send } from '../../protocol/send.ts';
import { accessFact, userTable } from '../../storage/meta/core/access/records.ts';
import { foundedFact } from '../../storage/meta/core/records/records-facts.ts';
import type { MetaMachine } from '../../storage/meta/machine.ts';
import { createApi } from '../http/api.ts';
import { answerJson, mount } from '../http/exchange.ts';
import { partiesOf, type RouteCaller } from '../http/gate.ts';
import { listUsers } from '../tracker/access/users-api.ts';
import { Vault } from '../tracker/access/vault.ts';
import { mountFindApi } from '../tracker/api/find.ts';
import { mountHistoryApi } from '../tracker/api/history.ts';
import { mountNamespaceApi } from '../tracker/api/namespace.ts';
import { readState, type StateReader } from '../tracker/tracker-raft.ts';
import type { TreeRecalls } from '../tracker/tree-recalls.ts';

export interface PointUser {
  readonly name: string;
  readonly uid: number;
}

/** With `user`, reads are authorized by the modes, groups and grants of the point. Without, they are root's. */
export function pointTracker(machine: MetaMachine, clock: Clock, user?: PointUser): Send {
  const { index } = machine.progress();
  const cluster = mustExist(machine.rows.get(foundedFact, 'only'), 'a backup has a cluster').cluster;
  const id = machine.rows.get(accessFact, 'only')?.firstKey;
  const by = id === undefined ? {} : ({ by: { kind: 'key', id } } as const);
  const caller: RouteCaller =
    user === undefined ? { parties: partiesOf.root, user: rootUser.name, ...by } : userCaller(machine, id, user);
  const raft: StateReader = { readBarrier: async () => index, useMachine: (use) => use(machine) };
  const deps = {
    raft,
    clock,
    recalls: { read: (_, signal, query) => readState(raft, signal, query) } satisfies Pick<TreeRecalls, 'read'>,
  };
  const refuse = (): Promise<never> => Promise.reject(readOnlyError());
  const app = createApi({
    clock,
    log: openLog({ node: 'backup', level: 'error' }, { sink: () => undefined, clock }),
    metrics: noMetrics,
    cluster: () => cluster,
    gate: { isClosed: () => true, authenticate: () => caller },
    onBug: () => undefined,
  });
  mountNamespaceApi(app, { ...deps, bundled: { read: refuse, readMany: async () => new Map() } });
  mountFindApi(app, deps);
  mountHistoryApi(app, deps);
  mount(app, 'layout', (c) =>
    answerJson(c, {
      cluster,
      index,
      version: index,
      level: machine.level(),
      layout: { version: index, seeders: [], classes: [] },
    } satisfies LayoutAnswer),
  );
  mount(app, 'me', (c) => answerJson(c, {}));
  mount(app, 'users', async (c) =>
    answerJson(
      c,
      await machine.queries.pinned(async (view) => listUsers(view, undefined, new Vault({ secrets: undefined }))),
    ),
  );
  const paths = new Set(app.routes.map(({ path }) => path));

  return async ({ to, method, path, headers }) => {
    if (method !== 'GET' || !paths.has(path.split('?')[0] ?? '')) return toProblemAnswer(readOnlyError());
    const response = await app.fetch(new Request(to + path, { headers }));
    return {
      status: response.status,
      headers: Object.fromEntries(response.headers),
      body: [new Uint8Array(await response.arrayBuffer())],
    };
  };
}

/** The point lacks the user's present key, so root's first key acts for the user. The name and the uid must both match. */
function userCaller({ rows }: MetaMachine, id: string | undefined, { name, uid }: PointUser): RouteCaller {
  const row = rows.get(userTable, name);
  if (id === undefined || row?.uid !== uid || row.state !== 'on')
    throw new OffshoreError(
      'permission-denied',
      { hint: 'Select a later time, or ask root.' },
      { message: 'Your account did not exist, or was disabled, when this backup was made' },
    );
  // Bundles hold other users' files too, and only the gateway sees them.
  return { parties: partiesOf.user, user: name, by: { kind: 'key', id, as: uid }, isMediated: true };
}

function readOnlyError(): OffshoreError {
  const hint = 'Commands such as ls, find, cat, versions and get work.';
  return new OffshoreError(
    'permission-denied',
    { hint },
    { message: 'Backups and disks are read-only, and have no running nodes' },
  );
}

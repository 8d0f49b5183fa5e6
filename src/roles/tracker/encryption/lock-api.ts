// The routes that a tracker serves whether or not it is locked. Without its state, a locked tracker authenticates its
// callers by the list of nodes in trust.json.

import type { Context, Hono } from 'hono';
import { isHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { unhealthy } from '../../../observe/health.ts';
import { recoveryKeyHeader, storeKeyShareRequest, type UnlockAnswer } from '../../../protocol/encryption-api.ts';
import { keyFromHex } from '../../../storage/encryption/cipher.ts';
import { type ApiDeps, createApi } from '../../http/api.ts';
import { answerJson, frameOf, mount, readJson, servingOf } from '../../http/exchange.ts';
import type { Gate } from '../../http/gate.ts';
import { mountNodeRoutes } from '../../http/node-routes.ts';
import type { RoleDeps } from '../../role.ts';
import type { TrackerIdentity } from '../access/tracker-identity.ts';
import type { TrackerLock } from './tracker-lock.ts';

export interface LockApiDeps {
  readonly lock: TrackerLock | undefined;
  readonly identity: TrackerIdentity | undefined;
}

export function mountLockApi(app: Hono, { lock, identity }: LockApiDeps): void {
  mount(app, 'keyShares', (c) => answerJson(c, { shares: lock?.heldShares.of(listedCallerOf(c)) ?? [] }));
  mount(app, 'storeKeyShare', async (c, signal) => {
    const request = await readJson(c, storeKeyShareRequest, limits.jsonBodyBytesMax, signal);
    const owner = listedCallerOf(c);
    // A tracker's replacement has its address, but is not the intended holder.
    if (lock === undefined || request.holder !== identity?.node.key || request.holder === owner)
      throw new OffshoreError('not-found', { tracker: request.holder });
    await lock.heldShares.store(owner, request, signal);
    return answerJson(c, {});
  });
  mount(app, 'unlock', (c) => {
    const key = c.req.header(recoveryKeyHeader) ?? '';
    if (!isHex(key, 64))
      throw new OffshoreError('bad-request', { field: recoveryKeyHeader, problem: 'must be 64 hex digits' });
    const wasLocked = lock?.isLocked === true;
    if (wasLocked) lock.unlockWith(keyFromHex(key));
    return answerJson(c, { name: identity?.node.name ?? '', wasLocked } satisfies UnlockAnswer);
  });
}

/** Refuses all other routes with `starting`, and says why. */
export function lockedTrackerApp(
  deps: RoleDeps & Pick<ApiDeps, 'onBug'> & { readonly lock: TrackerLock; readonly identity: TrackerIdentity },
): Hono {
  const {
    lock,
    identity: { node },
  } = deps;
  const refusal = (): OffshoreError =>
    lock.isLocked
      ? new OffshoreError(
          'starting',
          { hint: 'To unlock it with the saved secret: offshore unlock' },
          { message: `${node.name} is locked. ${lock.reason}` },
        )
      : new OffshoreError('starting');
  const gate: Gate = {
    isClosed: () => true,
    authenticate: ({ connection: { certificate } }) => {
      const peer = certificate && node.list.peers.authenticate(certificate);
      if (peer?.standing === 'removed') throw new OffshoreError('member-removed', { name: peer.name });
      if (peer?.standing !== 'listed') throw refusal();
      return { parties: [peer.role], peer };
    },
  };
  const app = createApi({ ...deps, gate, cluster: () => undefined });
  mountNodeRoutes(app, {
    ...deps,
    name: node.name,
    role: 'tracker',
    live: [],
    ready: [{ name: 'disk-key', check: () => unhealthy(refusal().message) }],
  });
  mountLockApi(app, deps);
  return app.notFound((c) => servingOf(app).serve(c, 'none', () => Promise.reject(refusal())));
}

/** A removed tracker can issue itself a certificate with the old secret, but cannot add itself to the list. */
function listedCallerOf(c: Context): string {
  const { peer } = frameOf(c).caller;
  if (peer?.standing !== 'listed')
    throw new OffshoreError('starting', { reason: 'the caller is not on the list of nodes' });
  return peer.key;
}

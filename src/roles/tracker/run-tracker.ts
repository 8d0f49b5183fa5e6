// The story of a tracker process: real disks, sockets and chance for the tracker, one HTTP server for everybody, and how it stops.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';
import { type HttpServerOptions, startHttpServer } from '../../platform/http-server.ts';
import { Lifecycle } from '../../platform/lifecycle.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { drawIncarnation, drawSecret, sha256Of } from '../../platform/node-crypto.ts';
import { nodeRaftDial, RaftStreamServer, refuseUpgrade } from '../../platform/raft-stream.ts';
import { streamTicker } from '../../platform/stream-ticker.ts';
import { shortLivedPartitions, testSwitches } from '../../platform/test-switches.ts';
import { checkedOpen } from '../../storage/kv/check-level-files.ts';
import { openLevelKv } from '../../storage/kv/kv-level.ts';
import type { RoleDeps, RunningRole } from '../role.ts';
import { lockedTrackerApp } from './encryption/lock-api.ts';
import { TrackerLock } from './encryption/tracker-lock.ts';
import { upgradeAdvice, withCure } from './cure.ts';
import { openTracker, type Tracker, peerUrlsOf } from './tracker.ts';
import { Dialer } from '../access/dialer.ts';
import { GuardedUpgrades } from '../http/guarded-upgrades.ts';
import type { RouteCaller } from '../http/gate.ts';
import type { Hello } from '../../raft/driver/transport/stream.ts';
import { openTrackerIdentity, type TrackerIdentity } from './access/tracker-identity.ts';
import { SpaceReserve } from './recovery/space-reserve.ts';
import { Supersession } from './recovery/supersession.ts';

export async function runTracker(options: TrackerOptions, deps: RoleDeps): Promise<RunningRole> {
  const { clock, log } = deps;
  const lifecycle = new Lifecycle({ clock });
  const stopping = new AbortController();
  const reserve = new SpaceReserve(options.data, nodeFileIo());
  const { files } = reserve;
  await files.makeFolder(options.data);

  const identity = openTrackerIdentity(options, deps);
  if (identity === undefined) log.warn('access.open', { hint: 'To close the cluster: offshore secure' });
  const trackers = options.peers.map(({ url }) => url);
  const dialer = identity && lifecycle.own('connections', new Dialer({ sender: 'tracker', trackers }, { list: identity.node.list, context: identity.node.context, passes: () => undefined, plain: deps.send, clock }), (each) => each.close());

  const send = dialer?.send ?? deps.send;
  const supersession = new Supersession({ ...options, peers: () => peerUrlsOf(options, identity) }, { ...deps, files, send });
  const explain = async (error: Error): Promise<Error> => withCure(await supersession.explain(error), options);
  await supersession.mustNotHaveStopped().catch(async (error: Error) => {
    await lifecycle.stop();
    throw withCure(error, options);
  });
  await identity?.node.mustNotRunElsewhere(options.advertise);
  const lock = identity && await TrackerLock.open(options, { ...deps, files, identity, send });
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<Error>((resolve) => { fail = resolve; });
  const startMs = clock.monotonicMs();

  /** The seat: identity is drawn and durable before anybody can ask for it. */
  const open = (): Promise<Tracker> => openTracker({ ...options, layout: testSwitches.isShortLived ? { partitions: shortLivedPartitions } : {}, whenWiped: options.start === 'join' ? 'wait' : 'refuse' }, {
    ...deps, files, openKv: reserve.guard(checkedOpen(openLevelKv, files)), canSalvage: true, drawIncarnation, drawSecret, sha256: sha256Of, defer: setImmediate, dial: nodeRaftDial({ clock, secured: dialer?.stream }),
    onQuiet: (isQuiet) => (isQuiet ? streamTicker(clock).pause() : streamTicker(clock).resume()),
    identity, lock, send,
  }).catch((error: Error) => Promise.reject(upgradeAdvice(error, options.data) ?? error));

  // Trackers, seeders and clients all come to the same port. A locked tracker listens too, so that two of them can unlock each other.
  let served: Served = identity !== undefined && lock?.isLocked
    ? { app: lockedTrackerApp({ ...deps, identity, lock, onBug: fail }), onUpgrade: (_request, socket) => refuseUpgrade(socket.on('error', () => socket.destroy()), 'starting') }
    : serve(await open(), identity, deps);
  const server = await startHttpServer({
    ...options.listen, app: { fetch: (request, env) => served.app.fetch(request, env) }, onUpgrade: (...upgrade) => served.onUpgrade(...upgrade), tls: identity?.node.serverTls,
  }, { clock });
  lifecycle.own('http', server, (each) => each.close());
  log.info('role.listening', { role: 'tracker', url: server.url });

  // Raft runs until it is stopped: work is drained and leadership handed over while peers and clients still reach it.
  const run = async (): Promise<{ readonly ready: Promise<unknown> }> => {
    if (served.tracker === undefined) {
      await lock?.waitUntilUnlocked(stopping.signal);
      served = serve(await open(), identity, deps);
    }
    const tracker = mustExist(served.tracker, 'an unlocked tracker is open');
    void tracker.failed.then(fail);
    lifecycle.own('raft', tracker.raft, (each) => each.stop());
    const { started } = lifecycle.own('duties', tracker.run(stopping.signal), (each) => each.ended);
    return { ready: started.then(() => tracker.raft.readBarrier(stopping.signal)) };
  };
  const starting = run();
  const settled = starting.catch(async (error: Error) => stopping.signal.aborted || fail(await explain(error)));
  const ready = starting.then((running) => running.ready).then(
    () => log.info('role.ready', { role: 'tracker', ms: Math.round(clock.monotonicMs() - startMs) }),
    // Stopped or failed before it was ready: `failed` tells which.
    () => undefined,
  );

  return {
    name: options.id, url: options.advertise, ready, failed,
    tracker: {
      secret: () => identity?.secrets.newest,
      absentMembers: () => {
        const raft = served.tracker?.raft;
        const status = raft?.status();
        return status?.phase === 'running' ? status.members.filter(({ id }) => id !== status.id && raft?.isConnectedTo(id) !== true) : undefined;
      },
      stopIfSuperseded: async (urls) => {
        const error = await supersession.find(urls);
        if (error === undefined) return;
        served.tracker?.raft.abort(error);
        fail(await explain(error));
      },
    },
    stop: async () => {
      stopping.abort(new OffshoreError('stopping'));
      await settled;
      const failures = await lifecycle.stop();
      for (const each of failures) log.error('process.stop-failed', { resource: each.resource, error: each.reason });
    },
  };
}

/** `tracker` is absent while the disk is locked. */
interface Served extends Required<Pick<HttpServerOptions, 'app' | 'onUpgrade'>> {
  readonly tracker?: Tracker;
}

function serve(tracker: Tracker, identity: TrackerIdentity | undefined, deps: RoleDeps): Served {
  const streams = new RaftStreamServer(tracker.raft.streamOwner, deps);
  const upgrades = new GuardedUpgrades('stream', {
    ...deps, gate: tracker.gate,
    accept: (request, socket, head, caller) => {
      if (!streams.handleUpgrade(request, socket, head, (hello) => isOwn(hello, caller))) socket.destroy();
    },
  });
  identity?.node.list.onChange(() => upgrades.reauthorize());
  return { tracker, app: tracker.app, onUpgrade: upgrades.onUpgrade };
}

/** A tracker speaks for itself alone. */
function isOwn({ fromName, incarnation }: Hello, { peer }: RouteCaller): boolean {
  return peer === undefined || (peer.standing === 'listed' ? peer.incarnation === incarnation : peer.name === fromName);
}

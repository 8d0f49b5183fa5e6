// The story of a tracker process: real disks, sockets and chance for the tracker, one HTTP server for everybody, and how it stops.

import { OffshoreError } from '../../base/errors.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';
import { startHttpServer } from '../../platform/http-server.ts';
import { Lifecycle } from '../../platform/lifecycle.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { drawIncarnation, drawSecret, sha256Of } from '../../platform/node-crypto.ts';
import { nodeRaftDial, RaftStreamServer } from '../../platform/raft-stream.ts';
import { streamTicker } from '../../platform/stream-ticker.ts';
import { shortLivedPartitions, testSwitches } from '../../platform/test-switches.ts';
import { checkedOpen } from '../../storage/kv/check-level-files.ts';
import { openLevelKv } from '../../storage/kv/kv-level.ts';
import type { RoleDeps, RunningRole } from '../role.ts';
import { openTracker } from './tracker.ts';
import { Dialer } from '../access/dialer.ts';
import { GuardedUpgrades } from '../http/guarded-upgrades.ts';
import type { RouteCaller } from '../http/gate.ts';
import type { Hello } from '../../raft/driver/transport/stream.ts';
import { openTrackerIdentity } from './access/tracker-identity.ts';

export async function runTracker(options: TrackerOptions, deps: RoleDeps): Promise<RunningRole> {
  const { clock, log } = deps;
  const lifecycle = new Lifecycle({ clock });
  const stopping = new AbortController();
  const files = nodeFileIo();
  await files.makeFolder(options.data);

  const identity = openTrackerIdentity(options, deps);
  if (identity === undefined) log.warn('access.open', { hint: 'To close the cluster: offshore secure' });
  const trackers = options.peers.map(({ url }) => url);
  const dialer = identity && lifecycle.own('connections', new Dialer({ sender: 'tracker', trackers }, { list: identity.node.list, context: identity.node.context, passes: () => undefined, plain: deps.send, clock }), (each) => each.close());

  // 1. The seat: identity is drawn and durable before anybody can ask for it.
  const layout = testSwitches.isShortLived ? { partitions: shortLivedPartitions } : {};
  const tracker = await openTracker({ ...options, layout, whenWiped: options.start === 'join' ? 'wait' : 'refuse' }, {
    ...deps, files, openKv: checkedOpen(openLevelKv, files), drawIncarnation, drawSecret, sha256: sha256Of, defer: setImmediate, dial: nodeRaftDial({ clock, secured: dialer?.stream }),
    onQuiet: (isQuiet) => (isQuiet ? streamTicker(clock).pause() : streamTicker(clock).resume()),
    identity, send: dialer?.send ?? deps.send,
  });

  // 2. Trackers, seeders and clients all come to the same port.
  const streams = new RaftStreamServer(tracker.raft.streamOwner, { clock });
  const upgrades = new GuardedUpgrades('stream', {
    ...deps, gate: tracker.gate,
    accept: (request, socket, head, caller) => {
      if (!streams.handleUpgrade(request, socket, head, (hello) => isOwn(hello, caller))) socket.destroy();
    },
  });
  identity?.node.list.onChange(() => upgrades.reauthorize());
  const server = await startHttpServer({ ...options.listen, app: tracker.app, onUpgrade: upgrades.onUpgrade, tls: identity?.node.serverTls }, { clock });
  lifecycle.own('http', server, (each) => each.close());
  log.info('role.listening', { role: 'tracker', url: server.url });

  // 3. Raft runs until it is stopped: work is drained and leadership handed over while peers and clients still reach it.
  lifecycle.own('raft', tracker.raft, (each) => each.stop());
  const startMs = clock.monotonicMs();
  const running = tracker.run(stopping.signal);
  lifecycle.own('duties', running, async (each) => {
    stopping.abort(new OffshoreError('stopping'));
    await each.ended;
  });

  const ready = running.started.then(() => tracker.raft.readBarrier(stopping.signal)).then(
    () => log.info('role.ready', { role: 'tracker', ms: Math.round(clock.monotonicMs() - startMs) }),
    // Stopped or failed before it was ready: `failed` tells which.
    () => undefined,
  );
  return {
    name: options.id, url: options.advertise, ready, failed: tracker.failed,
    stop: async () => {
      const failures = await lifecycle.stop();
      for (const each of failures) log.error('process.stop-failed', { resource: each.resource, error: each.reason });
    },
  };
}

/** A tracker speaks for itself alone. */
function isOwn({ fromName, incarnation }: Hello, { peer }: RouteCaller): boolean {
  return peer === undefined || (peer.name === fromName && (peer.standing !== 'listed' || peer.incarnation === incarnation));
}

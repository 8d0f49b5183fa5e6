// The story of a gateway process: a client of the cluster, a server that strangers may talk to, and how it stops.

import { OffshoreError } from '../../base/errors.ts';
import { createServingClient } from '../../client/offshore-client.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { servingHasher } from '../../platform/hashing/node-hasher.ts';
import { httpSend } from '../../platform/http-send.ts';
import { startHttpServer } from '../../platform/http-server.ts';
import { Lifecycle } from '../../platform/lifecycle.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { Send } from '../../protocol/send.ts';
import { clientSend } from '../access/client-send.ts';
import { NodeAccess } from '../access/node-access.ts';
import { NodeIdentity } from '../access/node-identity.ts';
import type { RoleDeps, RunningRole } from '../role.ts';
import { AccessLog } from './access-log.ts';
import { AlarmMonitor } from './alarms/alarm-monitor.ts';
import { ConsoleLogins } from './console-logins.ts';
import { Gateway } from './gateway.ts';
import { ClientPool } from '../access/client-pool.ts';
import { CustomCertificate } from './custom-certificate.ts';
import { DomainCertificate } from './domain-certificate.ts';
import { limits } from '../../base/limits.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { pipelineListener, pipelineServerOptions } from '../http/pipeline-listener.ts';
import { ConsoleService } from './console-service.ts';
import { DavService } from './dav-service.ts';
import { gatewayRouter } from './gateway-router.ts';
import { LinkService } from './link-service.ts';
import { openThumbnails } from './open-thumbnails.ts';
import { Tunnels } from './tunnels.ts';
import { UserRequests } from './user-requests.ts';
import { UserAuthenticator } from './user-authenticator.ts';
import { batchRoute, type Mediation } from '../../client/shared/shared-batches.ts';

export async function runGateway(options: GatewayOptions, deps: RoleDeps): Promise<RunningRole> {
  const { clock, log, rng } = deps;
  const { trackers } = options;
  const lifecycle = new Lifecycle({ clock });
  const identity = openIdentity(options, deps);
  const access = identity && lifecycle.own('access', new NodeAccess(identity, options, deps), (each) => each.close());
  const hasher = lifecycle.own('hash pool', servingHasher(deps.localUrls), (each) => each.close());
  const cluster = new ClusterIdentity();
  const serving = { clock, rng, hasher, sha256: sha256Of, log, localUrls: deps.localUrls };
  const guests = new TrackerClient({ trackers, timeoutMs: limits.requestTimeoutMs }, { ...deps, send: access?.dialer.send ?? deps.send, identity: cluster });
  const route = batchRoute('mediatedBatches', { trackers: guests, clock });
  const clientOn = (send: Send, mediation?: Mediation): RemoteFiles => createServingClient({ trackers }, { ...serving, send, mediation, identity: cluster });
  const files = lifecycle.own('client', clientOn(access?.dialer.send ?? deps.send), (each) => each.close());
  const links = identity && lifecycle.own('link clients', new ClientPool({
    create: (token) => {
      const send = clientSend({ trackers, credential: { [headerNames.link]: token } }, { list: identity.list, context: identity.context, plain: deps.send, clock, rng });
      const client = clientOn(send, { route, credential: { header: headerNames.link, value: token } });
      return { files: client, close: () => client.close().finally(() => send.close()) };
    },
  }), (each) => each.close());
  const accessLog = options.accessLog === undefined ? undefined : lifecycle.own('access log', new AccessLog(options.accessLog), (each) => each.close());
  const gateway = new Gateway(options, { ...deps, files, gate: access });
  const clients = lifecycle.own('user clients', new ClientPool({
    create: (bearer) => {
      const hasKey = identity !== undefined && bearer.startsWith('Bearer ');
      const send = !hasKey ? httpSend({}, { clock }) : clientSend({ trackers, credential: { [headerNames.key]: bearer } }, { list: identity.list, context: identity.context, plain: deps.send, clock, rng });
      const mediation = hasKey ? { route, credential: { header: headerNames.key, value: bearer } } : undefined;
      const client: RemoteFiles = createServingClient({ trackers, hasKey }, { ...serving, send, mediation });
      return { files: client, close: () => client.close().finally(() => send.close()) };
    },
  }), (each) => each.close());
  const authenticator = new UserAuthenticator({ hasCertificate: options.certificate !== undefined }, { clock, files, identity, cluster, clients });
  const logins = new ConsoleLogins(options, { clock, files, identity, trackers: guests });
  const nodes = () => identity?.list.trust.nodes ?? [];
  const alarms = access && new AlarmMonitor({ data: options.data ?? '' }, { ...deps, files, send: access.dialer.send, nodes });
  const serviceDeps = { ...deps, thumbnails: lifecycle.own('thumbnails', openThumbnails(deps), (each) => each.close()) };
  const users = new UserRequests(options, { ...deps, authenticator });
  const services = { links: new LinkService({ ...serviceDeps, files, links, trackers: guests }), dav: new DavService({ ...deps, users }), console: new ConsoleService({ ...serviceDeps, name: options.id, users, logins, alarms, nodes }) };
  const tunnels = new Tunnels(options, { clock, trust: () => identity?.list.trust, setting: () => authenticator.setting('tunnels'), onBug: (error) => gateway.fail(error) });
  const first = pipelineListener(gatewayRouter(options.serve === 'links' ? { links: services.links } : services), { ...deps, accessLog, onBug: (error) => gateway.fail(error) });
  const custom = options.certificate && new CustomCertificate(options.certificate, { ...deps, identity });
  const domain = access && lifecycle.own('domain certificate', new DomainCertificate(options, { ...deps, access, custom }), (each) => each.close());
  const tls = domain ?? custom;
  const server = lifecycle.own('http', await startHttpServer({ ...options.listen, ...pipelineServerOptions, app: gateway.app, first: (...exchange) => first(...exchange) || tunnels.refusePlain(...exchange), onTunnel: tunnels.accept, tls }, { clock }), (each) => each.close());
  lifecycle.own('change feeds', services.console, (each) => each.stop());
  log.info('role.listening', { role: 'gateway', url: server.url });
  const startMs = clock.monotonicMs();
  const stopping = lifecycle.own('announcement', new AbortController(), (each) => each.abort());
  const membership = access?.run({ incarnation: '', url: options.advertise });
  membership?.joined.then(() => alarms?.run(stopping.signal), () => undefined).catch((error: Error) => gateway.fail(error));
  if (membership !== undefined) domain?.follow(membership.joined).catch((error: Error) => gateway.fail(error));
  const ready = Promise.resolve(membership?.joined).then(() => gateway.begin(stopping.signal)).then(() => {
    if (!stopping.signal.aborted) log.info('role.ready', { role: 'gateway', ms: Math.round(clock.monotonicMs() - startMs) });
  }, () => undefined);
  return {
    name: options.id, url: options.advertise, ready, failed: Promise.race([gateway.failed, ...(membership === undefined ? [] : [membership.failed])]),
    stop: async () => {
      const failures = await lifecycle.stop();
      for (const each of failures) log.error('process.stop-failed', { resource: each.resource, error: each.reason });
    },
  };
}

function openIdentity({ data, id, invitation }: GatewayOptions, deps: RoleDeps): NodeIdentity | undefined {
  if (data !== undefined) return NodeIdentity.open({ directory: data, role: 'gateway', name: id, invitation }, deps);
  if (invitation === undefined) return undefined;
  throw new OffshoreError('bad-option', { option: '--data' }, { message: '--data is required with an invitation: the gateway needs a directory to store its key' });
}

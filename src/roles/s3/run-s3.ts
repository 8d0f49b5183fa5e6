// Starts and stops an S3 role: its key, its cluster clients and its public HTTP server. It stores nothing but its key
// and its certificates, so any number of instances may run.

import type { IncomingMessage } from 'node:http';
import { OffshoreError } from '../../base/errors.ts';
import type { S3Options } from '../../config/core/role-options.ts';
import { healthy, unhealthy } from '../../observe/health.ts';
import { servingHasher } from '../../platform/hashing/node-hasher.ts';
import { startHttpServer } from '../../platform/http-server.ts';
import { type Route, routes } from '../../protocol/routes.ts';
import { splitAt } from '../../s3/core/request.ts';
import { S3Service } from '../../s3/s3-service.ts';
import { NodeAccess } from '../access/node-access.ts';
import { NodeIdentity } from '../access/node-identity.ts';
import { AccessLog } from '../gateway/access-log.ts';
import { CustomCertificate } from '../gateway/custom-certificate.ts';
import { DomainCertificate } from '../gateway/domain-certificate.ts';
import { createApi } from '../http/api.ts';
import { answer, mount } from '../http/exchange.ts';
import { pipelineListener, pipelineServerOptions } from '../http/pipeline-listener.ts';
import { mountNodeRoutes } from '../http/node-routes.ts';
import { Lifecycle } from '../../platform/lifecycle.ts';
import type { RoleDeps, RunningRole } from '../role.ts';
import { ClusterForS3 } from './s3-cluster.ts';
import { Md5Threads } from '../../platform/hashing/md5-threads.ts';

export async function runS3(options: S3Options, deps: RoleDeps): Promise<RunningRole> {
  const { clock, log } = deps;
  const { id: name, data, invitation, domain } = options;
  const identity = NodeIdentity.open({ directory: data, role: 's3', name, invitation }, deps);
  if (identity === undefined) {
    const hint = `As root, run \`offshore invite s3 ${name}\`. If the cluster has no users yet, run \`offshore secure\` first.`;
    throw new OffshoreError('invitation-refused', { hint }, { message: 'An S3 role requires an invitation' });
  }
  const lifecycle = new Lifecycle({ clock });
  const access = lifecycle.own('access', new NodeAccess(identity, options, deps), (each) => each.close());
  const hasher = lifecycle.own('hash pool', servingHasher(deps.localUrls), (each) => each.close());
  const cluster = lifecycle.own('clients', new ClusterForS3(options, { ...deps, access, hasher }), (each) =>
    each.close(),
  );
  const accessLog =
    options.accessLog === undefined
      ? undefined
      : lifecycle.own('access log', new AccessLog(options.accessLog), (each) => each.close());
  let fail: (error: Error) => void = () => undefined;
  const bug = new Promise<Error>((resolve) => {
    fail = resolve;
  });
  const app = createApi({ ...deps, cluster: () => undefined, gate: access, onBug: fail });
  mountNodeRoutes(app, {
    ...deps,
    name,
    role: 's3',
    live: [],
    ready: [
      {
        name: 'trackers',
        check: () => (identity.isListed ? healthy : unhealthy('this node has not joined the cluster yet')),
      },
    ],
  });
  mount(app, 'minioHealth', async (c, signal) =>
    answer(c, { status: c.req.param('probe') === 'live' || (await cluster.hasLeader(signal)) ? 200 : 503 }),
  );
  const service = new S3Service({ domain }, { ...deps, cluster, md5Threads: new Md5Threads() });
  const first = pipelineListener((incoming) => (isForNode(incoming, domain) ? undefined : service), {
    ...deps,
    accessLog,
    onBug: fail,
  });
  const custom = options.certificate && new CustomCertificate(options.certificate, { ...deps, identity });
  const tls = lifecycle.own('domain certificate', new DomainCertificate(options, { ...deps, access, custom }), (each) =>
    each.close(),
  );
  const server = lifecycle.own(
    'http',
    await startHttpServer({ ...options.listen, ...pipelineServerOptions, app, first, tls }, { clock }),
    (each) => each.close(),
  );
  log.info('role.listening', { role: 's3', url: server.url });
  const startMs = clock.monotonicMs();
  const { joined, failed } = access.run({ incarnation: '', url: options.advertise });
  tls.follow(joined).catch(fail);
  return {
    name,
    url: options.advertise,
    ready: joined.then(
      () => log.info('role.ready', { role: 's3', ms: Math.round(clock.monotonicMs() - startMs) }),
      () => undefined,
    ),
    failed: Promise.race([bug, failed]),
    stop: async () => {
      for (const each of await lifecycle.stop())
        log.error('process.stop-failed', { resource: each.resource, error: each.reason });
    },
  };
}

const nodePaths = new Set(
  Object.values<Route>(routes).flatMap(({ roles, pattern }) =>
    roles.includes('s3') ? ['live', 'ready', 'cluster'].map((probe) => pattern.replace(':probe', probe)) : [],
  ),
);

/** True for a node route such as `/readyz`. With an S3 signature, the same path means the bucket of that name. */
function isForNode(incoming: IncomingMessage, domain: string | undefined): boolean {
  const { url = '' } = incoming;
  if (!nodePaths.has(splitAt(url, '?')[0])) return false;
  const { authorization = '', host = '' } = incoming.headers;
  return !(
    authorization.startsWith('AWS') ||
    /Signature=/.test(url) ||
    (domain !== undefined && host.includes(`.${domain}`))
  );
}

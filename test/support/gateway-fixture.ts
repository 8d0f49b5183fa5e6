// A test fixture: a gateway on a loopback port that serves links to a few in-memory files.

import type { NodeName } from '../../src/base/ids.ts';
import { hour, KiB } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { Share } from '../../src/model/share.ts';
import { type LogRecord, openLog } from '../../src/observe/log.ts';
import { LogMemory } from '../../src/observe/log-memory.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { startHttpServer } from '../../src/platform/http-server.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { shareUrl } from '../../src/protocol/share-api.ts';
import { Gateway } from '../../src/roles/gateway/gateway.ts';
import { gatewayRouter } from '../../src/roles/gateway/gateway-router.ts';
import { LinkService } from '../../src/roles/gateway/link-service.ts';
import { openThumbnails } from '../../src/roles/gateway/open-thumbnails.ts';
import { pipelineListener, pipelineServerOptions } from '../../src/roles/http/pipeline-listener.ts';
import { fileOf } from './fake-client.ts';
import { MemoryRemoteFiles } from './memory-remote-files.ts';

const { signal } = new AbortController();
/** The content of every initial file. */
export const bytes = new Uint8Array(300 * KiB).map((_, i) => i * 7);

export interface GatewayFixture {
  readonly files: MemoryRemoteFiles;
  readonly gateway: Gateway;
  readonly url: string;
  readonly logged: LogRecord[];
  link(share: Share, name?: string): Promise<string>;
}

export async function withGateway(run: (fixture: GatewayFixture) => Promise<void>): Promise<void> {
  const files = new MemoryRemoteFiles();
  await files.run(
    [
      { kind: 'make-directory', path: '/d/sub', mode: 0o755, parents: 'make' },
      { kind: 'symlink', path: '/d/out', target: '/secret' },
    ],
    { signal },
  );
  for (const path of ['/d/a b.png', '/d/sub/x.html', '/secret']) await files.upload(fileOf(bytes), path, { signal });
  const logged: LogRecord[] = [];
  const log = openLog(
    { node: 'gateway-1', level: 'debug' },
    { sink: (line) => void logged.push(line), clock: nodeClock },
  );
  const deps = {
    files,
    log,
    clock: nodeClock,
    rng: seededRng(1),
    metrics: { ...noMetrics, text: async () => '', contentType: 'text/plain' },
    logs: new LogMemory(),
    program: { version: '0', revision: 'x', runtime: 'x' },
    send: () => Promise.reject(new Error('unused')),
  };
  const gateway = new Gateway({ id: 'gateway-1' as NodeName, advertise: 'http://g:1', trackers: ['http://t:1'] }, deps);
  const first = pipelineListener(
    gatewayRouter({ links: new LinkService({ ...deps, thumbnails: openThumbnails(deps) }) }),
    {
      ...deps,
      onBug: (error) => gateway.fail(error),
    },
  );
  const server = await startHttpServer(
    { host: '127.0.0.1', port: 0, ...pipelineServerOptions, app: gateway.app, first },
    { clock: nodeClock },
  );
  const link = async (share: Share, name = ''): Promise<string> =>
    shareUrl({ gateway: server.url, token: (await files.shares.make(share, hour)).token }, name);
  try {
    await run({ files, gateway, url: server.url, logged, link });
  } finally {
    await server.close();
  }
}

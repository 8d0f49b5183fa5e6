// Which part may import which: the table of docs/ARCHITECTURE.md as data. check-deps.mjs enforces it.
// Change both in one commit, with the reason.

/** What every layer above them may use. */
const ground = ['base', 'model'];

/**
 * `imports`: layers, or single files that are ports. `core` means core folders of the layer's own subsystem.
 * `node`: built-in modules that may be imported: all, none, or these. `nodeFiles`: only in these files.
 */
export const layers = {
  base: { imports: [], node: [] },
  model: { imports: ['base'], node: [] },
  core: { imports: [...ground, 'core'], node: [] },
  async: { imports: ground, node: [] },
  observe: { imports: ground, node: [] },
  protocol: { imports: ground, node: ['zlib'] },
  config: { imports: [...ground, 'core'], node: [] },
  security: { imports: ground, node: ['crypto'] },
  storage: { imports: [...ground, 'async', 'observe', 'core', 'erasure'], node: ['crypto', 'util', 'zlib'] },
  raft: {
    imports: [...ground, 'core', 'protocol', 'async', 'observe', 'src/storage/kv/', 'src/storage/file-io.ts', 'src/storage/state-machine.ts'],
    node: [],
  },
  erasure: { imports: [...ground, 'core', 'async'], node: ['zlib'] },
  rpc: { imports: [...ground, 'core', 'protocol', 'async'], node: [] },
  client: { imports: [...ground, 'core', 'protocol', 'async', 'observe', 'erasure', 'rpc'], node: [] },
  http: { imports: [...ground, 'core', 'client', 'protocol', 'async', 'observe'], node: ['crypto', 'zlib'] },
  gateway: { imports: [...ground, 'core', 'client', 'http', 'protocol', 'security', 'async', 'observe'], node: ['crypto', 'zlib'] },
  dav: { imports: [...ground, 'core', 'client', 'http', 'gateway', 'src/gateway/core/', 'async'], node: ['crypto', 'zlib'] },
  console: { imports: [...ground, 'core', 'client', 'http', 'gateway', 'src/gateway/core/', 'protocol', 'async', 'observe'], node: ['crypto', 'zlib'] },
  // It runs in browsers, and takes only types from the console's calls.
  page: { imports: [...ground, 'core', 'page', 'src/console/api/'], node: [] },
  s3: { imports: [...ground, 'core', 'client', 'http', 'protocol', 'security', 'async', 'observe'], node: ['crypto', 'zlib'] },
  backup: { imports: [...ground, 'core', 'client', 'protocol', 'security', 'async', 'src/s3/client/', 'src/s3/core/xml.ts'], node: ['crypto', 'util', 'zlib'] },
  mount: { imports: [...ground, 'core', 'client', 'protocol', 'async'], node: [] },
  sync: { imports: [...ground, 'core', 'client', 'protocol', 'async', 'src/storage/kv/kv.ts', 'src/shell/core/path-filter.ts'], node: [] },
  // It takes only types from backups and imports, which a port loads on demand.
  shell: { imports: [...ground, 'core', 'client', 'backup', 'src/s3/import/', 'protocol', 'async', 'observe'], node: ['events', 'fs', 'fs/promises', 'path', 'readline', 'stream', 'os', 'tty', 'string_decoder'] },
  // The ports it implements, and the wire's words.
  platform: {
    imports: [...ground, 'async', 'protocol', 'security', 'src/observe/log.ts', 'src/storage/file-io.ts', 'src/erasure/chunk-hasher.ts', 'src/erasure/block-crc.ts', 'src/raft/driver/transport/stream.ts', 'src/mount/device.ts', 'src/backup/target.ts', 'src/backup/store/cipher.ts', 'src/client/read/block-cache.ts'],
    node: 'all',
  },
  // Trackers and seeders serve clients; they are none. The leader copies trees for users as a client does.
  nodes: { imports: [...ground, 'core', 'async', 'observe', 'protocol', 'config', 'security', 'storage', 'raft', 'erasure', 'rpc', 'platform', 'any-core', 'src/client/history/tree-copy.ts'], node: 'all' },
  roles: { imports: [...ground, 'core', 'async', 'observe', 'protocol', 'config', 'security', 'storage', 'raft', 'erasure', 'rpc', 'client', 'http', 'gateway', 's3', 'dav', 'console', 'backup', 'shell', 'mount', 'sync', 'platform', 'any-core'], node: 'all' },
  // The second entry point. It shares the shell's search for trackers and keys.
  library: { imports: [...ground, 'async', 'erasure', 'client', 'platform', 'src/roles/shell/', 'src/shell/configuration.ts', 'src/shell/cluster/trackers.ts', 'src/shell/core/remote-path.ts'], node: 'all' },
  csi: { imports: [...ground, 'async', 'client', 'platform'], node: ['fs/promises', 'os', 'path'] },
  // The third entry point, which the program loads on demand.
  kubernetes: { imports: [...ground, 'async', 'client', 'csi', 'protocol', 'security', 'platform', 'src/library/open-client.ts', 'src/roles/access/node-identity.ts'], node: 'all' },
  main: { imports: [...ground, 'config', 'any-core', 'roles'], node: ['events'] },
  test: { imports: 'all', node: 'all' },
};

/** Each npm package has one home: a file, or a folder where it is the tool of a whole layer. Tests may use any. */
export const packageHomes = {
  level: ['src/storage/kv/kv-level.ts'],
  '@grpc/grpc-js': ['src/csi/wire/'],
  protobufjs: ['src/csi/wire/'],
  clipanion: ['src/shell/'],
  'get-east-asian-width': ['src/shell/'],
  hono: ['src/roles/', 'src/gateway/'],
  '@hono/node-server': ['src/platform/http-server.ts'],
  pino: ['src/platform/log-sink.ts'],
  'prom-client': ['src/observe/metrics.ts'],
  '@jsquash/jpeg': ['src/platform/thumbnails/worker.ts'],
  '@jsquash/png': ['src/platform/thumbnails/worker.ts'],
  '@jsquash/webp': ['src/platform/thumbnails/worker.ts'],
  'hash-wasm': ['src/s3/body/'],
  saxes: ['src/s3/read-xml.ts', 'src/dav/read-xml.ts'],
  oauth4webapi: ['src/platform/outbound/openid-client.ts', 'src/platform/outbound/openid-errors.ts'],
  'multicast-dns': ['src/platform/multicast.ts'],
  nodemailer: ['src/platform/outbound/mail.ts'],
  preact: ['src/console/page/'],
  '@preact/signals': ['src/console/page/'],
  marked: ['src/console/page/files/markdown.tsx'],
  uqr: ['src/shell/commands/access/console.ts', 'src/console/page/parts/qr-code.tsx'],
  valibot: ['src/protocol/', 'src/console/api/', 'src/roles/'],
};

/** Layer and subsystem of a file, by its path alone. */
export function layerOf(path) {
  if (path.endsWith('.test.ts') || path.startsWith('test/') || path.startsWith('bench/')) return { layer: 'test', subsystem: 'test' };
  if (path === 'src/main.ts') return { layer: 'main', subsystem: 'main' };
  if (path.startsWith('src/console/page/')) return { layer: 'page', subsystem: 'console' };
  const [, subsystem = ''] = path.split('/');
  if (path.includes('/core/')) return { layer: 'core', subsystem };
  return { layer: /^src\/roles\/(tracker|seeder)\//.test(path) ? 'nodes' : subsystem, subsystem };
}

/** Undefined when `from` may import `to`, else the sentence that says why not. */
export function whyNot(from, to) {
  const source = layerOf(from);
  const target = layerOf(to);
  const row = layers[source.layer];
  if (row === undefined) return `${from} does not belong to any layer`;
  if (row.imports === 'all') return undefined;
  if (target.layer === 'test') return 'tests must not be imported';
  if (row.imports.some((each) => each.startsWith('src/') && (each.endsWith('/') ? to.startsWith(each) : to === each))) return undefined;
  if (target.layer === 'core') {
    // The core of an interface builds on the core of the HTTP pipeline, as its edge builds on the pipeline.
    if (target.subsystem === 'http' && layers[source.subsystem]?.imports.includes('http')) return undefined;
    const own = target.subsystem === source.subsystem && row.imports.includes('core');
    return own || row.imports.includes('any-core') ? undefined : `${source.layer} may only import the core directories of its own subsystem`;
  }
  if (target.subsystem === source.subsystem && source.layer !== 'core') return undefined;
  return row.imports.includes(target.layer) ? undefined : `${source.layer} may not import ${target.layer}`;
}

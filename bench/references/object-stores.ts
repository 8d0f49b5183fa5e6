// Runs Garage, MinIO and SeaweedFS from the PATH, each with its most durable settings for one machine
// (docs/decisions/0093).

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { pause } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Groups } from '../harness/process-usage.ts';
import type { S3Endpoint } from '../harness/s3-load.ts';
import { answers, Service } from '../harness/service.ts';
import { Unavailable } from '../harness/unavailable.ts';
import { portsOfReferences } from './ports.ts';

type Place = Pick<Bench, 'folder' | 'basePort'>;

export interface ObjectStore<Needs = Bench> {
  readonly name: string;
  /** Runs the store with empty data directories. Throws `Unavailable` if it is not installed. */
  serve(bench: Needs, use: (endpoint: S3Endpoint, groups: () => Groups) => Promise<void>): Promise<void>;
}

interface Setup {
  readonly folder: string;
  readonly port: number;
  /** Starts the store's program and waits until it responds to HTTP requests on `port`. */
  start(name: string, port: number, args: readonly string[], env?: Readonly<Record<string, string>>): Promise<void>;
  /** Runs the store's program to completion and returns its output. */
  run(args: readonly string[], input?: string): string;
}

const host = '127.0.0.1';
const nodes = [1, 2, 3] as const;
const credentials = { id: `GK${randomBytes(12).toString('hex')}`, secret: randomBytes(32).toString('hex') };

export const minio = storeOf('MinIO', 'minio', (setup) => startMinio(setup, '{0...3}'));
export const singleDriveMinio = storeOf('MinIO with one drive', 'minio', (setup) => startMinio(setup, '0'));

export const otherStores: readonly ObjectStore<Place>[] = [
  storeOf('Garage', 'garage', startGarage),
  minio,
  storeOf('SeaweedFS', 'weed', startSeaweedfs),
];

/** `startNodes` returns the port of the S3 endpoint. */
function storeOf(name: string, program: string, startNodes: (setup: Setup) => Promise<number>): ObjectStore<Place> {
  const run: Setup['run'] = (args, input = '') => {
    const { status, stdout, stderr } = spawnSync(program, args, { input, encoding: 'utf8', timeout: 60_000 });
    if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
    return stdout.trim();
  };
  return {
    name,
    async serve(bench, use) {
      if (spawnSync(program, ['--help']).error !== undefined) throw new Unavailable(`${program} is not on the PATH`);
      const folder = `${bench.folder}/store`;
      for (const node of [0, ...nodes]) await mkdir(`${folder}/${node}`, { recursive: true });
      const services: Service[] = [];
      const start: Setup['start'] = async (node, port, args, env = {}) => {
        const isReady = (): Promise<boolean> => answers(`http://${host}:${port}`);
        services.push(await Service.start({ name: node, program, args, env, log: `${folder}/${node}.log`, isReady }));
      };
      try {
        const port = await startNodes({ folder, port: portsOfReferences(bench), start, run });
        const groups = new Map(services.map((service) => [service.name, service.group]));
        await use({ url: `http://${host}:${port}`, ...credentials }, () => groups);
      } finally {
        await Promise.all(services.map((service) => service.kill()));
      }
    },
  };
}

async function startGarage({ folder, port, start, run }: Setup): Promise<number> {
  const config = (node: number): readonly string[] => ['--config', `${folder}/${node}.toml`];
  for (const node of nodes) {
    const settings = {
      metadata_dir: `${folder}/${node}/meta`,
      data_dir: `${folder}/${node}/data`,
      replication_factor: nodes.length,
      metadata_fsync: true,
      data_fsync: true,
      compression_level: 'none',
      rpc_secret: credentials.secret,
      rpc_bind_addr: `${host}:${port + 10 + node}`,
      rpc_public_addr: `${host}:${port + 10 + node}`,
      's3_api.s3_region': 'us-east-1',
      's3_api.api_bind_addr': `${host}:${port + node}`,
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);
    await writeFile(`${folder}/${node}.toml`, lines);
    await start(`garage-${node}`, port + node, [...config(node), 'server'], { RUST_LOG: 'error' });
  }
  const admin = (command: string): string => run([...config(1), ...command.split(' ')]);
  for (const node of nodes) {
    const address = run([...config(node), 'node', 'id', '--quiet']);
    if (node > 1) admin(`node connect ${address}`);
    admin(`layout assign --zone zone-${node} --capacity 50G ${address.split('@')[0]}`);
  }
  admin('layout apply --version 1');
  await pause(2000);
  admin(`key import --yes ${credentials.id} ${credentials.secret}`);
  admin(`key allow --create-bucket ${credentials.id}`);
  return port + 1;
}

async function startMinio({ folder, port, start }: Setup, drives: string): Promise<number> {
  await start(
    'minio',
    port,
    ['server', `--address=${host}:${port}`, `--certs-dir=${folder}/certs`, `${folder}/${drives}`],
    {
      MINIO_ROOT_USER: credentials.id,
      MINIO_ROOT_PASSWORD: credentials.secret,
      // Lets MinIO use four directories on the root disk as drives.
      MINIO_CI_CD: '1',
      MINIO_BROWSER: 'off',
      MINIO_UPDATE: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
    },
  );
  await pause(3000);
  return port;
}

async function startSeaweedfs({ folder, port, start, run }: Setup): Promise<number> {
  const listenArgs = (at: number): readonly string[] => [`-ip=${host}`, `-ip.bind=${host}`, `-port=${at}`];
  const [master, s3Port] = [`${host}:${port}`, port + 20];
  const copies = ['-defaultReplication=002', '-volumeSizeLimitMB=1024'];
  await start('master', port, [
    'master',
    ...listenArgs(port),
    `-mdir=${folder}`,
    '-peers=none',
    '-telemetry=false',
    ...copies,
  ]);
  for (const node of nodes)
    await start(`volume-${node}`, port + node, [
      'volume',
      ...listenArgs(port + node),
      `-dir=${folder}/${node}`,
      '-max=60',
      `-mserver=${master}`,
    ]);
  const s3 = ['-s3', `-s3.ip.bind=${host}`, `-s3.port=${s3Port}`, '-s3.port.iceberg=0'];
  await start(
    'filer',
    s3Port,
    ['filer', ...listenArgs(port + 10), `-master=${master}`, `-defaultStoreDir=${folder}/0`, ...s3],
    {
      AWS_ACCESS_KEY_ID: credentials.id,
      AWS_SECRET_ACCESS_KEY: credentials.secret,
    },
  );
  await pause(3000);
  run(['shell', `-master=${master}`], 'fs.configure -locationPrefix=/buckets/ -fsync -apply\n');
  return s3Port;
}

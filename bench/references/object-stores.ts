// Runs Garage, MinIO and SeaweedFS from the PATH, each with its most durable settings (docs/decisions/0093): on
// loopback, or on three machines with HTTPS.

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { pause } from '../../test/cluster/live-cluster.ts';
import type { Bench } from '../harness/bench.ts';
import type { Groups } from '../harness/process-usage.ts';
import type { S3Endpoint } from '../harness/s3-load.ts';
import { Service } from '../harness/service.ts';
import { Unavailable } from '../harness/unavailable.ts';
import { portsOfReferences } from './ports.ts';
import type { OwnNetwork } from '../harness/own-network.ts';

type Place = Pick<Bench, 'folder' | 'basePort'> & { readonly machines?: Machines };

/** Three network namespaces, and the files of a certificate for all of their addresses. */
export interface Machines {
  readonly networks: readonly OwnNetwork[];
  readonly certificate: string;
  readonly key: string;
}

export interface ObjectStore<Needs = Bench> {
  readonly name: string;
  /** Whether its responses wait for the disk. */
  readonly durability?: string;
  /** Runs the store with empty data directories. Throws `Unavailable` if it is not installed. */
  serve(bench: Needs, use: (endpoint: S3Endpoint, groups: () => Groups) => Promise<void>): Promise<void>;
}

interface Node {
  readonly name: string;
  /** From 1. */
  readonly machine: number;
  readonly port: number;
  readonly program?: string;
  readonly env?: Readonly<Record<string, string>>;
}

interface Setup {
  readonly folder: string;
  readonly port: number;
  readonly machines: Machines | undefined;
  hostOf(machine: number): string;
  /** Starts a program, and waits until its port accepts connections. */
  start(node: Node, args: readonly string[]): Promise<void>;
  /** Runs the store's program to completion and returns its output. */
  run(args: readonly string[], input?: string): string;
}

const nodes = [1, 2, 3] as const;
const credentials = { id: `GK${randomBytes(12).toString('hex')}`, secret: randomBytes(32).toString('hex') };
const minioDurability = 'waits for the disk for a PUT, but not for a DELETE';

export const minio = storeOf('MinIO', 'minio', minioDurability, (setup) => startMinio(setup, '{0...3}'));
export const singleDriveMinio = storeOf('MinIO with one drive', 'minio', minioDurability, (setup) =>
  startMinio(setup, '0'),
);

export const otherStores: readonly ObjectStore<Place>[] = [
  storeOf('Garage', 'garage', 'waits for the disk', startGarage),
  minio,
  storeOf('SeaweedFS', 'weed', 'does not wait for the disk', startSeaweedfs),
];

/** Objects are written through the second machine, and read through the third. */
export function endpointOn({ networks, certificate }: Machines, port: number): Omit<S3Endpoint, 'id' | 'secret'> {
  const urlOf = (machine: number): string => `http://${networks[machine - 1]?.host}:${port}`;
  return { url: urlOf(2), readUrl: urlOf(3), ca: readFileSync(certificate, 'utf8') };
}

/** `startNodes` returns the port of the S3 endpoint. */
function storeOf(
  name: string,
  program: string,
  durability: string,
  startNodes: (setup: Setup) => Promise<number>,
): ObjectStore<Place> {
  const run: Setup['run'] = (args, input = '') => {
    const { status, stdout, stderr } = spawnSync(program, args, { input, encoding: 'utf8', timeout: 60_000 });
    if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
    return stdout.trim();
  };
  return {
    name,
    durability,
    async serve(bench, use) {
      if (spawnSync(program, ['--help']).error !== undefined) throw new Unavailable(`${program} is not on the PATH`);
      const [{ machines }, folder] = [bench, `${bench.folder}/store`];
      for (const node of [0, ...nodes]) await mkdir(`${folder}/${node}`, { recursive: true });
      const services: Service[] = [];
      const hostOf = (machine: number): string => machines?.networks[machine - 1]?.host ?? '127.0.0.1';
      const start: Setup['start'] = async (node, args) => {
        const command = { program: node.program ?? program, args };
        const isReady = (): Promise<boolean> => accepts(hostOf(node.machine), node.port);
        const entered = machines?.networks[node.machine - 1]?.enter(command) ?? command;
        services.push(await Service.start({ ...node, ...entered, log: `${folder}/${node.name}.log`, isReady }));
      };
      try {
        const port = await startNodes({ folder, port: portsOfReferences(bench), machines, hostOf, start, run });
        const groups = new Map(services.map((service) => [service.name, service.group]));
        const endpoint = machines === undefined ? { url: `http://127.0.0.1:${port}` } : endpointOn(machines, port);
        await use({ ...endpoint, ...credentials }, () => groups);
      } finally {
        await Promise.all(services.map((service) => service.kill()));
      }
    },
  };
}

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  await once(socket, 'connect').finally(() => socket.destroy());
  return true;
}

async function startGarage(setup: Setup): Promise<number> {
  const { folder, port, machines, hostOf, start, run } = setup;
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
      rpc_bind_addr: `${hostOf(node)}:${port + 10 + node}`,
      rpc_public_addr: `${hostOf(node)}:${port + 10 + node}`,
      's3_api.s3_region': 'us-east-1',
      's3_api.api_bind_addr': `${hostOf(node)}:${port + node}`,
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);
    await writeFile(`${folder}/${node}.toml`, lines);
    await start({ name: `garage-${node}`, machine: node, port: port + node, env: { RUST_LOG: 'error' } }, [
      ...config(node),
      'server',
    ]);
    if (machines !== undefined) await startProxy(setup, machines, node);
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
  return machines === undefined ? port + 1 : port;
}

/** Garage has no HTTPS of its own. */
async function startProxy({ folder, port, hostOf, start }: Setup, { certificate, key }: Machines, machine: number) {
  const [name, host] = [`nginx-${machine}`, hostOf(machine)];
  const forward = [
    'proxy_pass http://store',
    'proxy_http_version 1.1',
    'proxy_set_header Host $http_host',
    "proxy_set_header Connection ''",
    ...['proxy_buffering', 'proxy_request_buffering'].map((setting) => `${setting} off`),
  ];
  await writeFile(`${folder}/${name}.conf`, [
    `daemon off; master_process off; pid ${folder}/${name}.pid; events {}\n`,
    `http { access_log off; client_max_body_size 0; upstream store { server ${host}:${port + machine}; keepalive 64; }\n`,
    `server { listen ${host}:${port} ssl; ssl_certificate ${certificate}; ssl_certificate_key ${key};\n`,
    `location / { ${forward.join('; ')}; } } }\n`,
  ]);
  await start({ name, machine, port, program: 'nginx' }, ['-e', 'stderr', '-c', `${folder}/${name}.conf`]);
}

/** On three machines it has one drive on each. */
async function startMinio({ folder, port, machines, hostOf, start }: Setup, drives: string): Promise<number> {
  const env = {
    MINIO_ROOT_USER: credentials.id,
    MINIO_ROOT_PASSWORD: credentials.secret,
    // Lets MinIO use directories on the root disk as drives.
    MINIO_CI_CD: '1',
    MINIO_BROWSER: 'off',
    MINIO_UPDATE: 'off',
    MINIO_CALLHOME_ENABLE: 'off',
  };
  const certs = `${folder}/certs`;
  if (machines !== undefined) {
    for (const name of ['public.crt', 'CAs/public.crt']) await cp(machines.certificate, `${certs}/${name}`);
    await cp(machines.key, `${certs}/private.key`);
  }
  const all =
    machines === undefined
      ? [`${folder}/${drives}`]
      : nodes.map((node) => `https://${hostOf(node)}:${port}${folder}/${node}`);
  for (const machine of machines === undefined ? [1] : nodes)
    await start({ name: `minio-${machine}`, machine, port, env }, [
      'server',
      `--address=${hostOf(machine)}:${port}`,
      `--certs-dir=${certs}`,
      ...all,
    ]);
  await pause(machines === undefined ? 3000 : 10_000);
  return port;
}

/** The first machine has the only copy of the names. Its traffic between machines has no TLS. */
async function startSeaweedfs({ folder, port, machines, hostOf, start, run }: Setup): Promise<number> {
  const at = (machine: number, own: number): readonly string[] => [
    `-ip=${hostOf(machine)}`,
    `-ip.bind=${hostOf(machine)}`,
    `-port=${own}`,
  ];
  const [master, filerPort, s3Port] = [`${hostOf(1)}:${port}`, port + 10, port + 20];
  const env = { AWS_ACCESS_KEY_ID: credentials.id, AWS_SECRET_ACCESS_KEY: credentials.secret };
  const copies = ['-defaultReplication=002', '-volumeSizeLimitMB=1024'];
  await start({ name: 'master', machine: 1, port }, [
    'master',
    ...at(1, port),
    `-mdir=${folder}`,
    '-peers=none',
    '-telemetry=false',
    ...copies,
  ]);
  for (const machine of nodes)
    await start({ name: `volume-${machine}`, machine, port: port + machine }, [
      'volume',
      ...at(machine, port + machine),
      `-dir=${folder}/${machine}`,
      // Each bucket takes volumes of its own.
      '-max=600',
      `-mserver=${master}`,
    ]);
  const s3 = ['-s3', `-s3.ip.bind=${hostOf(1)}`, `-s3.port=${s3Port}`, '-s3.port.iceberg=0'];
  await start({ name: 'filer', machine: 1, port: s3Port, env }, [
    'filer',
    ...at(1, filerPort),
    `-master=${master}`,
    `-defaultStoreDir=${folder}/0`,
    ...s3,
  ]);
  for (const machine of machines === undefined ? [] : [2, 3]) {
    const tls = [`-cert.file=${machines?.certificate}`, `-key.file=${machines?.key}`];
    await start({ name: `s3-${machine}`, machine, port: s3Port, env }, [
      's3',
      `-filer=${hostOf(1)}:${filerPort}`,
      `-ip.bind=${hostOf(machine)}`,
      `-port=${s3Port}`,
      '-port.iceberg=0',
      ...tls,
    ]);
  }
  await pause(3000);
  run(['shell', `-master=${master}`], 'fs.configure -locationPrefix=/buckets/ -fsync -apply\n');
  return s3Port;
}

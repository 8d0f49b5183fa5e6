// Runs the CSI driver against a local cluster, and calls it as Kubernetes would. Each node has its own mount namespace,
// so none of its mounts can outlive the test.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { Client, credentials, status } from '@grpc/grpc-js';
import { mustExist } from '../../src/base/assert.ts';
import { decode, encode } from '../../src/csi/wire/schema.ts';
import { accessModes, services } from '../../src/csi/wire/services.ts';
import { executable, type LiveCluster, pause } from '../cluster/live-cluster.ts';

export const shared = { mount: {}, access: { mode: accessModes.manyWriters } };

/** Rejects with `STATUS: message`. */
export function call(socket: string, name: string, request: object): Promise<unknown> {
  const [service, calls] = mustExist(
    Object.entries(services).find(([, each]) => name in each),
    'the call is declared',
  );
  const [sent, received] = Reflect.get(calls, name);
  const client = new Client(`unix:${socket}`, credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
  });
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      `/${service}/${name}`,
      (value) => encode(sent, value),
      (bytes) => decode(received, bytes),
      request,
      (error, response) => {
        client.close();
        if (error) reject(new Error(`${status[error.code]}: ${error.details}`));
        else resolve(response);
      },
    );
  });
}

export async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

export class Driver {
  readonly socket: string;
  readonly #cluster: LiveCluster;
  readonly #children: ChildProcess[] = [];

  constructor(cluster: LiveCluster) {
    this.#cluster = cluster;
    this.socket = cluster.path('controller.sock');
  }

  async startController(): Promise<void> {
    await this.#start(
      [process.execPath, executable, 'csi', 'controller', `--socket=${this.socket}`],
      await this.addKey(),
    );
  }

  async addKey(...options: readonly string[]): Promise<{ OFFSHORE_KEY: string }> {
    return { OFFSHORE_KEY: (await this.#cluster.must(['key', 'add', ...options])).stdout.trim() };
  }

  createVolume(name: string, requiredBytes: number, more: object = {}) {
    return call(this.socket, 'CreateVolume', { name, range: { requiredBytes }, capabilities: [shared], ...more });
  }

  async startNode(name: string) {
    const folder = this.#cluster.path(name);
    const [socket, mount] = [`${folder}/node.sock`, `${folder}/volumes`];
    mkdirSync(mount, { recursive: true });
    const key = await this.addKey('--path=/volumes');
    const holder = await this.#start([
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount --make-rshared /; echo ready >&2; exec cat',
    ]);
    const enter = ['nsenter', `--target=${holder.pid}`, '--mount'];
    const offshore = (args: readonly string[], env?: object) =>
      this.#start([...enter, process.execPath, executable, ...args], env);
    const startMounter = () => offshore(['mount', '-o', 'root=/volumes,allow_other', mount], key);
    const startPlugin = () => offshore(['csi', 'node', `--socket=${socket}`, `--node=${name}`, `--mount=${mount}`]);
    const [mounter, plugin] = await Promise.all([startMounter(), startPlugin()]);
    const targetOf = (pod: string): string => `${folder}/${pod}/mount`;
    return {
      folder,
      socket,
      mounter,
      plugin,
      startMounter,
      startPlugin,
      targetOf,
      /** The volume appears at `POD/mount`. */
      publish(id: string, pod = id, more: object = {}) {
        mkdirSync(`${folder}/${pod}`, { recursive: true });
        writeFileSync(
          `${folder}/${pod}/vol_data.json`,
          JSON.stringify({ driverName: 'csi.offshore', volumeHandle: id }),
        );
        return call(socket, 'NodePublishVolume', { id, target: targetOf(pod), capability: shared, ...more });
      },
      /** Like the kubelet, it retries while the plugin is busy with the target, as when it binds a volume again. */
      async unpublish(id: string, pod: string): Promise<unknown> {
        for (;;) {
          try {
            return await call(socket, 'NodeUnpublishVolume', { id, target: targetOf(pod) });
          } catch (error) {
            if (!String(error).includes('ABORTED')) throw error;
            await pause(50);
          }
        }
      },
      /** Returns standard output and standard error. */
      bash: (script: string) =>
        new Promise<string>((resolve) => {
          const args = [...enter.slice(1), 'bash', '-c', `export LC_ALL=C; exec 2>&1; cd "$0"; ${script}`, folder];
          execFile('nsenter', args, { timeout: 300_000 }, (_error, stdout) => resolve(stdout.trim()));
        }),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map(kill));
  }

  #start([program = '', ...args]: readonly string[], env: object = {}): Promise<ChildProcess> {
    const child = spawn(program, args, { env: { ...process.env, ...env } });
    this.#children.push(child);
    let output = '';
    return new Promise((resolve, reject) => {
      child.stderr.on('data', (part) => {
        output += part;
        if (/^ready|Listening on|is mounted at/.test(output)) resolve(child);
      });
      child.once('close', () => reject(new Error(output)));
    });
  }
}

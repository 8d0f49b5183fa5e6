// A local GlusterFS 10 volume, replicated over three bricks. It runs without glusterd, whose directory and port are
// shared by the whole machine.

import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { basename } from 'node:path';
import type { Bench } from '../harness/bench.ts';
import type { MountOptions } from '../harness/mount.ts';
import { type GlusterOptions, stackOf } from './glusterfs-graph.ts';
import { copies, MountedReference, type ReferenceOptions } from './mounted-reference.ts';
import { portsOfReferences } from './ports.ts';

export const glusterfsPackages = ['glusterfs-server', 'glusterfs-client'] as const;

const host = '127.0.0.1';
const bricks = Array.from({ length: copies }, (_, at) => at + 1);
const socket: GlusterOptions = { 'transport-type': 'socket', 'transport.address-family': 'inet' };

export class Glusterfs extends MountedReference {
  static start(bench: Bench, options: ReferenceOptions): Promise<Glusterfs> {
    return new Glusterfs(bench, options).startOrDispose();
  }

  /** GlusterFS has no option to sync on close. One `sync -f` is enough, because all bricks are on one disk. */
  async sync(): Promise<void> {
    await this.bench.clients.run({ name: 'sync', program: 'sync', args: ['-f', this.options.folder] });
  }

  protected async startDaemons(): Promise<void> {
    for (const number of bricks) await this.#startBrick(number);
  }

  #portOf(number: number): number {
    return portsOfReferences(this.bench) + 60 + number;
  }

  async #startBrick(number: number): Promise<void> {
    const name = `brick-${number}`;
    const directory = `${this.options.folder}/${name}`;
    const indices = `${directory}/.glusterfs/indices`;
    await mkdir(indices, { recursive: true });
    const graph = stackOf([
      { name: 'posix', type: 'storage/posix', options: { directory } },
      { name: 'access-control', type: 'features/access-control' },
      { name: 'locks', type: 'features/locks' },
      { name: 'threads', type: 'performance/io-threads' },
      { name: 'index', type: 'features/index', options: { 'index-base': indices } },
      { name: 'brick', type: 'debug/io-stats' },
      {
        name: 'server',
        type: 'protocol/server',
        options: {
          ...socket,
          'transport.socket.bind-address': host,
          'transport.socket.listen-port': this.#portOf(number),
          'auth.addr.brick.allow': host,
        },
      },
    ]);
    await this.startDaemon({
      name: `glusterfs-${name}`,
      program: 'glusterfsd',
      args: await this.#argsWith({ name, graph }),
      log: `${this.options.folder}/${name}.log`,
      isReady: () => isListening(this.#portOf(number)),
    });
  }

  /** Uses the default translators of a replicated volume. */
  protected async mountOptionsFor(point: string): Promise<MountOptions> {
    const clients = bricks.map((number) => ({
      name: `client-${number}`,
      type: 'protocol/client',
      options: { ...socket, 'remote-host': host, 'remote-port': this.#portOf(number), 'remote-subvolume': 'brick' },
    }));
    const names = clients.map((client) => client.name);
    const flushBehind = this.options.closedFiles === 'stored' ? 'off' : 'on';
    const graph =
      clients.map((client) => stackOf([client])).join('') +
      stackOf(
        [
          { name: 'replicate', type: 'cluster/replicate', options: { 'afr-pending-xattr': names.join(',') } },
          { name: 'distribute', type: 'cluster/distribute' },
          { name: 'utime', type: 'features/utime' },
          { name: 'write-behind', type: 'performance/write-behind', options: { 'flush-behind': flushBehind } },
          { name: 'open-behind', type: 'performance/open-behind' },
          { name: 'quick-read', type: 'performance/quick-read' },
          { name: 'md-cache', type: 'performance/md-cache' },
        ],
        names,
      );
    return {
      name: 'glusterfs-mount',
      point,
      program: 'glusterfs',
      args: [...(await this.#argsWith({ name: basename(point), graph })), point],
      // A brick that is not connected yet would miss writes.
      isReady: (log) => log.split('attached to remote volume').length > bricks.length,
    };
  }

  async #argsWith({ name, graph }: { readonly name: string; readonly graph: string }): Promise<readonly string[]> {
    const file = `${this.options.folder}/${name}.vol`;
    await writeFile(file, graph);
    return ['--no-daemon', `--volfile=${file}`, '--log-file=-'];
  }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const attempt = connect({ host, port });
    const finish = (isConnected: boolean) => () => {
      attempt.destroy();
      resolve(isConnected);
    };
    attempt.once('connect', finish(true)).once('error', finish(false));
  });
}
